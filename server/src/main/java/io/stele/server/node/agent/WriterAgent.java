package io.stele.server.node.agent;

import io.stele.storage.page.PageStore;
import org.agrona.concurrent.Agent;

/**
 * Writes values to the page file and grows it, for the node's store and for that of an incoming snapshot. A store may
 * be closed at any time. Until {@link #wakers} is called, the node thread does this work itself.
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
