package io.stele.server.network;

import io.stele.transport.peer.SocketWatcher;
import java.lang.invoke.VarHandle;
import java.nio.channels.DatagramChannel;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Connects the peer transport's sockets to the watcher that wakes the node thread, in whichever order they appear.
 * Thread-safe, because a transport with its own thread opens and closes sockets there.
 */
final class PeerSockets implements SocketWatcher {
    /** A shorter wait has probably found its packet waiting, and others may be queued behind that. */
    private static final long SLEEP_NS_MIN = TimeUnit.MICROSECONDS.toNanos(50);

    /** Two followers answer at about the same time: one ends the leader's sleep, and the next wait finds the other. */
    private static final int SINGLE_READS_PER_SLEEP = 2;

    /** Sockets that have no watcher yet, with their callbacks. */
    private final Map<DatagramChannel, Runnable> waiting = new LinkedHashMap<>();

    /** The actions that cancel the active watches. */
    private final Map<DatagramChannel, Runnable> ends = new LinkedHashMap<>();

    private SocketWatcher watcher;

    /** Node thread only. */
    private boolean hasWaited;

    private int singleReadsLeft;
    private boolean hasJustSlept;
    private volatile Runnable waker = () -> {};

    @Override
    public synchronized Runnable watch(DatagramChannel channel, Runnable onPacket) {
        if (watcher == null) {
            waiting.put(channel, onPacket);
        } else {
            ends.put(channel, watcher.watch(channel, onPacket));
        }
        return () -> end(channel);
    }

    void wakeWith(Runnable value) {
        waker = value;
    }

    @Override
    public void wake() {
        VarHandle.fullFence(); // Aeron publishes a frame with a release store
        waker.run();
    }

    void onWaited(long waitedNs) {
        hasWaited = true;
        singleReadsLeft = waitedNs >= SLEEP_NS_MIN ? SINGLE_READS_PER_SLEEP : Math.max(0, singleReadsLeft - 1);
        hasJustSlept = singleReadsLeft > 0;
    }

    @Override
    public boolean takeHasJustSlept() {
        boolean result = hasJustSlept;
        hasJustSlept = false;
        return result;
    }

    @Override
    public boolean takeHasWaited() {
        boolean result = hasWaited;
        hasWaited = false;
        return result;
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
        waiting.forEach((channel, onPacket) -> ends.put(channel, newWatcher.watch(channel, onPacket)));
        waiting.clear();
    }
}
