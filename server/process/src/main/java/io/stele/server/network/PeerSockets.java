package io.stele.server.network;

import io.stele.transport.peer.SocketWatcher;
import java.nio.channels.DatagramChannel;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/** Connects the peer link to the node thread's sleep, in whichever order the two appear. Thread-safe. */
final class PeerSockets implements SocketWatcher {
    private final boolean hasPeerThread;

    /** Sockets that have no watcher yet. */
    private final Set<DatagramChannel> waiting = new LinkedHashSet<>();

    /** The actions that cancel the active watches. */
    private final Map<DatagramChannel, Runnable> ends = new LinkedHashMap<>();

    private SocketWatcher watcher;
    private volatile Runnable waker = () -> {};

    PeerSockets(boolean hasPeerThread) {
        this.hasPeerThread = hasPeerThread;
    }

    /** If so, the link has no socket watched, and calls {@link #wake} instead. */
    boolean hasPeerThread() {
        return hasPeerThread;
    }

    @Override
    public synchronized Runnable watch(DatagramChannel channel) {
        if (watcher == null) {
            waiting.add(channel);
        } else {
            ends.put(channel, watcher.watch(channel));
        }
        return () -> end(channel);
    }

    void wakeWith(Runnable value) {
        waker = value;
    }

    @Override
    public void wake() {
        waker.run();
    }

    private synchronized void end(DatagramChannel channel) {
        waiting.remove(channel);
        Runnable end = ends.remove(channel);
        if (end != null) {
            end.run();
        }
    }

    synchronized void watchWith(SocketWatcher newWatcher) {
        watcher = newWatcher;
        waiting.forEach(channel -> ends.put(channel, newWatcher.watch(channel)));
        waiting.clear();
    }
}
