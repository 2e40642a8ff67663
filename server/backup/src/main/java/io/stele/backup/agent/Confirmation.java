package io.stele.backup.agent;

/**
 * A read index that was requested after a {@link NodeView}. A quorum has confirmed the term of the member's leader
 * since that view, so no entry after {@code readIndex} was committed before it.
 */
public record Confirmation(long viewNumber, long readIndex) {
    /** Precedes the first view. */
    public static final Confirmation NONE = new Confirmation(0, 0);

    boolean follows(long number) {
        return viewNumber >= number;
    }
}
