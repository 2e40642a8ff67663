package io.stele.protocol;

/** The results of a send: positive if queued, negative if refused. A refusal is a value, not an exception. */
public final class SendResult {
    public static final int QUEUED = 1;
    /** The queue is full. The same call may succeed later. */
    public static final int BACK_PRESSURED = -1;
    /** Not connected yet. */
    public static final int NOT_CONNECTED = -2;
    /** Closed permanently. */
    public static final int CLOSED = -3;

    private SendResult() {}
}
