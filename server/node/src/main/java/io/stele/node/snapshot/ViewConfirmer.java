package io.stele.node.snapshot;

import io.stele.backup.agent.BackupProgress;
import io.stele.backup.agent.Confirmation;
import io.stele.consensus.Proposer;

/**
 * Numbers the views that the backup takes of the node, and follows each with a read index. One request is open at a
 * time, and the views that are taken meanwhile share the next one.
 */
final class ViewConfirmer {
    private final Proposer raft;
    private final BackupProgress progress;
    private final long requestId;
    private long lastView;
    private long requestedView;
    private boolean isOpen;

    /** {@code requestId}: one that no other read of this process has. */
    ViewConfirmer(Proposer raft, BackupProgress progress, long requestId) {
        this.raft = raft;
        this.progress = progress;
        this.requestId = requestId;
    }

    /** Returns the number of a new view. A sole voter is its own quorum, so its view is confirmed at once. */
    long onView() {
        lastView++;
        if (!isOpen && raft.hasCommittedInTerm() && raft.membership().isSoleVoter(raft.memberId())) {
            requestedView = lastView;
            onConfirmed(raft.commitIndex());
        }
        return lastView;
    }

    int doWork() {
        if (isOpen || requestedView == lastView) {
            return 0;
        }
        isOpen = true;
        requestedView = lastView;
        raft.requestRead(requestId);
        return 1;
    }

    boolean hasIssued(long id) {
        return id == requestId;
    }

    void onConfirmed(long readIndex) {
        progress.confirmation = new Confirmation(requestedView, readIndex);
        onAnswered();
    }

    /** Raft has confirmed or dropped the request. */
    void onAnswered() {
        isOpen = false;
        progress.answeredView = requestedView;
    }
}
