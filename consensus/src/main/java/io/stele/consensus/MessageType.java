package io.stele.consensus;

/** The types of Raft message. See {@link Message} for the fields of each type. */
public enum MessageType {
    PRE_VOTE,
    PRE_VOTE_REPLY,
    VOTE,
    VOTE_REPLY,
    APPEND,
    APPEND_REPLY,
    HEARTBEAT,
    HEARTBEAT_REPLY,
    /** Tells the leader's own node that a member needs a snapshot. Never sent over the wire. */
    SNAPSHOT,
    READ,
    READ_REPLY,
    /** Asks the leader to transfer leadership. */
    TRANSFER,
    /** Tells the target of a leadership transfer to campaign at once. */
    CAMPAIGN_NOW
}
