package io.stele.consensus;

/**
 * The types of Raft message. The code is the wire value and must never change its meaning.
 *
 * <p>See {@link Message} for the fields of each type.
 */
public enum MessageType {
    PRE_VOTE(1),
    PRE_VOTE_REPLY(2),
    VOTE(3),
    VOTE_REPLY(4),
    APPEND(5),
    APPEND_REPLY(6),
    HEARTBEAT(7),
    HEARTBEAT_REPLY(8),
    /** Tells the leader's own node that a member needs a snapshot. Never sent over the wire. */
    SNAPSHOT(9),
    READ(10),
    READ_REPLY(11),
    // Code 12 is reserved. No release has sent it.
    /** Asks the leader to transfer leadership. */
    TRANSFER(13),
    /** Tells the target of a leadership transfer to campaign at once. */
    CAMPAIGN_NOW(14);

    private static final MessageType[] BY_CODE = new MessageType[16];

    static {
        for (MessageType type : values()) {
            BY_CODE[type.code] = type;
        }
    }

    private final byte code;

    MessageType(int code) {
        this.code = (byte) code;
    }

    public byte code() {
        return code;
    }

    /** The type of a code from the wire; throws on an unknown one. */
    public static MessageType of(int code) {
        MessageType type = code >= 0 && code < BY_CODE.length ? BY_CODE[code] : null;
        if (type == null) {
            throw new IllegalArgumentException("unknown message type " + code);
        }
        return type;
    }
}
