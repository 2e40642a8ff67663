package io.stele.machine.request;

/** How the {@link Route} of a request follows from its content. */
public enum RouteRule {
    LOCAL,
    READ_INDEX,
    LEADER_READ_INDEX,
    PROPOSE,
    RECONFIGURE,
    /** Local if serializable, otherwise after a read index. */
    BY_RANGE_FLAGS,
    /** The same for a label query. */
    BY_SELECT_FLAGS,
    /** Read-only transactions are routed like their strictest range; all others are proposed. */
    BY_TXN_OPERATIONS,
    /** Local, but after a read index if this member has no label index for it: one may have just been created. */
    BY_LABEL_INDEX,
    /** After a read index if linearizable, otherwise local. */
    BY_MEMBER_LIST_FLAG,
    /** Listing alarms is a linearizable read; activating and disarming are proposed. */
    BY_ALARM_ACTION,
    /** Validation is a linearizable read; enabling and cancelling are proposed. */
    BY_DOWNGRADE_ACTION
}
