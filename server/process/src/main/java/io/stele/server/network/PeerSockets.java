package io.stele.server.network;

import io.stele.transport.peer.SocketWatcher;
import io.stele.transport.socket.LastWait;
import java.nio.channels.DatagramChannel;
import java.util.LinkedHashMap;
import java.util.Map;

/** Connects the peer link to the node thread's sleep, in whichever order the two appear. Thread-safe. */
final class PeerSockets implements SocketWatcher {
    private final boolean hasPeerThread;

    /** Sockets that have no watcher yet. */
    private final Map<DatagramChannel, Runnable> waiting = new LinkedHashMap<>();

    /** The actions that cancel the active watches. */
    private final Map<DatagramChannel, Runnable> ends = new LinkedHashMap<>();

    /** Used by the node thread only. */
    private final LastWait lastWait = new LastWait();

    /** Likewise. A platform on which the event loop cannot watch the sockets never reports one. */
    private boolean hasReported;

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
    public synchronized Runnable watch(DatagramChannel channel, Runnable onReadable) {
        Runnable report = () -> {
            hasReported = true;
            onReadable.run();
        };
        if (watcher == null) {
            waiting.put(channel, report);
        } else {
            ends.put(channel, watcher.watch(channel, report));
        }
        return () -> end(channel);
    }

    void onWaitEnded() {
        lastWait.onEnded();
    }

    @Override
    public boolean replacesPoll() {
        return hasReported && lastWait.replacesPoll();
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
        waiting.forEach((channel, report) -> ends.put(channel, newWatcher.watch(channel, report)));
        waiting.clear();
    }
}
