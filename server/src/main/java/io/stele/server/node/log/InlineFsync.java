package io.stele.server.node.log;

import io.stele.consensus.RaftStatus;
import io.stele.server.node.agent.SyncAgent;
import java.util.concurrent.TimeUnit;

/**
 * Lets the node's thread fsync the WAL itself while a single client writes one entry at a time. Handing the work to the
 * {@link SyncAgent} and being woken by it would cost a third of such a write.
 *
 * <p>Only a sole voter does so: other members must handle heartbeats whatever the disk does. After a slow fsync, or one
 * during which another request arrived, the agent syncs the next {@link #WRITES_APART} writes.
 */
public final class InlineFsync {
    private static final int WRITES_APART = 256;
    private static final long FSYNC_NS_MAX = TimeUnit.MILLISECONDS.toNanos(20);

    private final RaftStatus raft;
    private final SyncAgent sync;
    private final boolean enabled;
    private int writesApart;
    private boolean isDue;

    InlineFsync(RaftStatus raft, SyncAgent sync, boolean enabled) {
        this.raft = raft;
        this.sync = sync;
        this.enabled = enabled;
    }

    /** Whether the node thread will sync the entries just appended, so that the agent need not be woken. */
    boolean takes(int entryCount, int pendingCount) {
        if (!enabled || entryCount != 1 || pendingCount != 1) {
            return false;
        }
        if (writesApart > 0) {
            writesApart--;
            return false;
        }
        isDue = raft.membership().isSoleVoter(raft.memberId());
        return isDue;
    }

    /** Whether there is something to {@link #fsync}. */
    public boolean isDue() {
        return isDue;
    }

    /** Syncs the appended entries on this thread; call after {@link #takes} returned true. */
    public void fsync() {
        isDue = false;
        long takenNs = sync.syncInline();
        if (takenNs == SyncAgent.AT_IT_ALREADY) {
            sync.wake(); // it may have started before the entry was written
            return;
        }
        if (takenNs > FSYNC_NS_MAX) {
            writesApart = WRITES_APART;
        }
    }

    /** Reports the number of requests that arrived during the fsync. */
    public void onRequestsMeanwhile(int count) {
        if (count > 0) {
            writesApart = WRITES_APART;
        }
    }
}
