package io.stele.server.node.agent;

import io.stele.server.node.metadata.MemberMetadata;
import io.stele.storage.page.PageStore;
import io.stele.storage.wal.Wal;
import org.agrona.concurrent.Agent;

/**
 * Preallocates space, so that the node thread never waits for zeros to reach the disk: prepares WAL segments, extends
 * the page file and measures the free disk space. It also saves the superblock's staged updates. It has its own thread
 * because a checkpoint takes long, and a busy node needs space meanwhile.
 */
public final class SpaceAgent implements Agent {
    private final MemberMetadata metadata;
    private final Wal wal;
    private final SpaceGuard space;
    private Wakeable node = Wakeable.NEVER_ASLEEP;
    private Wakeable self = Wakeable.NEVER_ASLEEP;
    private volatile PageStore store;
    private volatile boolean holdWanted;
    private volatile boolean held;

    public SpaceAgent(MemberMetadata metadata, Wal wal, PageStore store, SpaceGuard space) {
        this.metadata = metadata;
        this.wal = wal;
        this.store = store;
        this.space = space;
    }

    /** Sets how the node's thread and this agent's thread are woken; call before the threads start. */
    public void wakers(Wakeable ofNode, Wakeable ofSelf) {
        node = ofNode;
        self = ofSelf;
    }

    /** Node thread: there is work for this agent. */
    public void wake() {
        self.wake();
    }

    /** Any thread: whether there is work that the node thread would otherwise have to do itself. */
    public boolean isWanted() {
        return wal.wantsWork() || store.wantsBackgroundWork() || metadata.hasStaged();
    }

    /** Node thread: asks this agent not to touch the store, or allows it again. */
    public void hold(boolean wanted) {
        holdWanted = wanted;
    }

    /** Node thread: whether the store is about to be replaced by a snapshot. */
    public boolean isHoldWanted() {
        return holdWanted;
    }

    /** Node thread: whether this agent has stopped using the store. */
    public boolean isHeld() {
        return held;
    }

    /** Node thread, while this agent is held: from now on it works on another store. */
    public void exchange(PageStore newStore) {
        assert held;
        store = newStore;
        holdWanted = false;
    }

    @Override
    public int doWork() {
        boolean wanted = holdWanted;
        if (wanted != held) {
            held = wanted;
            node.wake();
        }
        int workCount = wal.doWork() + (!wanted && store.doBackgroundWork() ? 1 : 0);
        if (space.measure()) {
            node.wake();
        }
        workCount += metadata.saveStaged() ? 1 : 0;
        return workCount;
    }

    @Override
    public String roleName() {
        return "stele-space";
    }
}
