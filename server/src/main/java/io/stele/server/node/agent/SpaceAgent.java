package io.stele.server.node.agent;

import io.stele.storage.page.PageStore;
import io.stele.storage.wal.Superblock;
import io.stele.storage.wal.Wal;
import org.agrona.concurrent.Agent;

/**
 * Makes room before it is needed, so that the node's thread never waits for zeros to reach the disk: prepares log
 * segments, extends the page file, looks at how much space the disk has left. Not the checkpoint's thread, because a
 * checkpoint takes long, and the busier the node is then the more room it needs. It also saves what the superblock is
 * to remember soon.
 */
public final class SpaceAgent implements Agent {
    private final Superblock superblock;
    private final Wal wal;
    private final SpaceGuard space;
    private Wakeable node = Wakeable.NEVER_ASLEEP;
    private Wakeable self = Wakeable.NEVER_ASLEEP;
    private volatile PageStore store;
    private volatile boolean holdWanted;
    private volatile boolean held;

    public SpaceAgent(Superblock superblock, Wal wal, PageStore store, SpaceGuard space) {
        this.superblock = superblock;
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

    /** Any thread: whether there is something to do now, lest the node's thread must do it itself. */
    public boolean isWanted() {
        return wal.wantsWork() || store.wantsBackgroundWork() || superblock.hasNotes();
    }

    /** Node thread: asks this agent not to touch the store, or allows it again. */
    public void hold(boolean wanted) {
        holdWanted = wanted;
    }

    /** Node thread: whether the store is about to be exchanged. */
    public boolean isHoldWanted() {
        return holdWanted;
    }

    /** Node thread: whether this agent does not touch the store. */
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
        workCount += superblock.saveNotes() ? 1 : 0;
        return workCount;
    }

    @Override
    public String roleName() {
        return "stele-space";
    }
}
