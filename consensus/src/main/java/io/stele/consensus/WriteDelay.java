package io.stele.consensus;

/**
 * The scale of the number that each member reports: the ticks that a write would wait if that member led. A member that
 * cannot take a write reports more than any measured time, so one comparison covers every cause.
 */
public final class WriteDelay {
    /** Added to the delay of a member whose disk is full. As the leader it would still serve reads and deletions. */
    public static final long NO_SPACE = 1L << 40;

    /** A leader's value for a voter that lacks committed entries, and so cannot take over yet. */
    public static final long BEHIND = 1L << 45;

    /** The member would serve nothing. */
    public static final long UNBOUNDED = 1L << 50;

    private WriteDelay() {}

    public static boolean isBounded(long delay) {
        return delay < NO_SPACE;
    }

    static boolean isOutOfSpace(long delay) {
        return delay >= NO_SPACE && delay < BEHIND;
    }
}
