package io.stele.node.state;

import io.stele.node.platform.Wakeable;
import io.stele.storage.page.PageStore;
import org.agrona.concurrent.Agent;

/**
 * Writes values and appended leaves to the page file and grows it, for the node's store and for that of an incoming
 * snapshot. A store may be closed at any time. Until {@link #wakers} is called, the node thread does this work itself.
 *
 * <ul>
 *   <li>An entry is applied once the buffers and the file have room for it. The node serves other requests meanwhile.
 *       It writes or grows by itself only on a nearly full disk, or for more than an entry's length suggests, such as a
 *       large delete.
 *   <li>Writes keep their order, so a hole can be reused at once. A checkpoint or read view finishes the writes queued
 *       before it.
 *   <li>A failed write is not retried. The member stops, or is fenced if a shared block is unreadable. No root is
 *       published over it.
 *   <li>A restore, an import or an incoming snapshot is synced while it loads, whole regions at a time and without
 *       rests. A restore reads its snapshot once, and computes the SHA-256 on another thread.
 * </ul>
 */
public final class WriterAgent implements Agent {
    private Wakeable node = Wakeable.NEVER_ASLEEP;
    /** Null while nothing runs this agent. */
    private Wakeable self;

    private volatile PageStore current;
    private volatile PageStore incoming;
    private volatile boolean isAwaited;

    /** Sets how the node's thread and this agent's thread are woken; call before the threads start. */
    public void wakers(Wakeable ofNode, Wakeable ofSelf) {
        node = ofNode;
        self = ofSelf;
        attach(current);
    }

    /** Node thread: sets the node's store. */
    public void current(PageStore store) {
        current = attach(store);
    }

    /** Node thread: sets the store of an incoming snapshot; null for none. */
    public void incoming(PageStore store) {
        incoming = attach(store);
    }

    private PageStore attach(PageStore store) {
        if (store != null && self != null) {
            store.useWriterThread(self::wake);
        }
        return store;
    }

    /** Node thread: see {@link PageStore#isReadyFor}. After a false result, this agent wakes the node to ask again. */
    public boolean isReady(PageStore store, int bytes) {
        if (self == null || store.isReadyFor(bytes)) {
            return true;
        }
        isAwaited = true;
        self.wake();
        return false;
    }

    /** Node thread: wakes this agent if the store should grow. */
    public void wakeFor(PageStore store) {
        if (self != null && store.wantsBackgroundWork()) {
            self.wake();
        }
    }

    @Override
    public int doWork() {
        boolean wasAwaited = isAwaited;
        if (wasAwaited) {
            isAwaited = false;
            node.wake(); // the previous pass may have made room already
        }
        int workCount = work(current) + work(incoming);
        if (wasAwaited) {
            node.wake();
        }
        return workCount;
    }

    private static int work(PageStore store) {
        return store == null ? 0 : (store.writeValues() ? 1 : 0) + (store.doBackgroundWork() ? 1 : 0);
    }

    @Override
    public String roleName() {
        return "stele-writer";
    }
}
