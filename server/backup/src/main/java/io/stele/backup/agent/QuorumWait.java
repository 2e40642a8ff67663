package io.stele.backup.agent;

/** Like {@link Wait}, but ends with a {@link Confirmation} and not after a time. */
final class QuorumWait {
    private boolean isWaiting;
    private long sinceView;

    /** The condition holds at this view. Returns whether a quorum has confirmed the leader since it first did. */
    boolean isConfirmed(NodeView view) {
        if (!isWaiting) {
            isWaiting = true;
            sinceView = view.number();
        }
        return view.confirmation().follows(sinceView);
    }

    void reset() {
        isWaiting = false;
    }
}
