package io.stele.machine.request;

/** Which requests of a type get a line in the audit log. A denied one always does. */
public enum AuditRule {
    DENIALS,
    /** All, as logins. */
    LOGIN,
    /** All, as administrative calls. */
    ADMIN,
    /** Those that change something. */
    IF_PROPOSED,
    /** Those that copy users and roles from etcd, or end the following. Writes of keys have no line anywhere. */
    BY_FOLLOW_ACTION
}
