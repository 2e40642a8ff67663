package io.stele.transport.peer;

import io.aeron.protocol.StatusMessageFlyweight;
import io.stele.transport.platform.UdpOffload;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.DatagramChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.agrona.collections.ArrayUtil;
import org.agrona.concurrent.ManyToOneConcurrentArrayQueue;

/**
 * The state that the sockets beneath Aeron share. They batch datagrams, and with peer TLS authenticate them: see
 * {@link PeerSendEndpoint} and {@link PeerReceiveEndpoint}. The polling thread adds and removes peers and collects the
 * port-unreachable reports. The driver's thread, which may be the same one, uses the rest.
 */
final class DatagramLayer {
    private static final int ABSENCES_MAX = 64; // a report that is dropped will recur

    private final PeerLinkContext context;
    private final PeerCounters counters;
    private final RefusalLog refusalLog;
    private final PeerSessions sessions;
    private final Runnable onSetup;
    private final DatagramFilter filter;
    private final SocketReads reads = new SocketReads();
    private final List<PeerSendEndpoint> senders = new ArrayList<>();
    private final ManyToOneConcurrentArrayQueue<InetSocketAddress> absences =
            new ManyToOneConcurrentArrayQueue<>(ABSENCES_MAX);
    private volatile DatagramPeer[] peers = {};
    private final List<Watch> watches = new ArrayList<>();

    /** Null while the context's watcher has the sockets. */
    private DriverThread thread;

    private boolean hasReceived;
    private boolean hasLoggedFallback;

    /**
     * @param onSetup called for each accepted setup frame, on the driver's thread
     */
    DatagramLayer(
            PeerLinkContext context,
            PeerCounters counters,
            RefusalLog refusalLog,
            PeerSessions sessions,
            Runnable onSetup) {
        this.context = context;
        this.counters = counters;
        this.refusalLog = refusalLog;
        this.sessions = sessions;
        this.onSetup = onSetup;
        filter = new DatagramFilter(this, sessions);
    }

    void addPeer(long memberId, PeerKeys keys) {
        peers = ArrayUtil.add(peers, new DatagramPeer(memberId, keys, counters.datagrams(memberId)));
    }

    void removePeer(long memberId) {
        peers = Stream.of(peers).filter(peer -> peer.memberId() != memberId).toArray(DatagramPeer[]::new);
    }

    DatagramPeer[] peers() {
        return peers;
    }

    DatagramPeer peer(long memberId) {
        return Stream.of(peers)
                .filter(peer -> peer.memberId() == memberId)
                .findAny()
                .orElseThrow();
    }

    /** The sender of an incoming stream; null if it has been removed. */
    DatagramPeer senderOf(StreamKind streamKind, int sessionId) {
        for (DatagramPeer peer : peers) {
            if (sessions.isFrom(peer.memberId(), streamKind, sessionId)) {
                return peer;
            }
        }
        return null;
    }

    DatagramFilter filter() {
        return filter;
    }

    SocketReads reads() {
        return reads;
    }

    UdpOffload offload() {
        return context.offload;
    }

    /** Watches a socket for arrivals. Returns a task that must run before the socket is closed. */
    Runnable watch(DatagramChannel socket, SocketReads.Socket state) {
        Watch watch = new Watch(socket, state);
        watch.begin();
        watches.add(watch);
        return () -> {
            if (watches.remove(watch)) { // closing the driver closes every endpoint a second time
                watch.end.run();
            }
        };
    }

    /** Moves the sockets to a thread that is about to start, or with null back from one that has ended. */
    void watchOn(DriverThread newThread) {
        thread = newThread;
        for (Watch watch : watches) {
            watch.end.run();
            watch.begin();
        }
    }

    void add(PeerSendEndpoint sender) {
        senders.add(sender);
    }

    void remove(PeerSendEndpoint sender) {
        senders.remove(sender);
    }

    /** Whether a status message will travel with the streams to the process that has these keys. */
    boolean deferStatus(SessionKeys keys, StreamKind streamKind, DirectBuffer status) {
        for (int i = senders.size() - 1; i >= 0; i--) {
            if (senders.get(i).bundlesFor(keys)) {
                return senders.get(i).deferStatus(streamKind, status);
            }
        }
        return false;
    }

    void onBundledStatus(SessionKeys keys, StatusMessageFlyweight status) {
        for (int i = 0; i < senders.size(); i++) {
            senders.get(i).onBundledStatus(keys, status);
        }
    }

    /** Follows each duty cycle of the driver. Returns whether another one should follow at once. */
    boolean afterCycle() {
        boolean hasMoreWork = hasReceived; // the driver does not count the packets that it was handed as work
        hasReceived = false;
        for (int i = 0; i < senders.size(); i++) {
            hasMoreWork |= !senders.get(i).drain();
        }
        return hasMoreWork;
    }

    void onReceived() {
        hasReceived = true;
    }

    void onSetup() {
        onSetup.run();
    }

    void onIdleRead() {
        counters.onIdleRead();
    }

    void refuse(PeerRefusal reason, InetSocketAddress source) {
        counters.onRefused(reason);
        refusalLog.onDatagramRefused(reason, source);
    }

    void onSegmentationRefused(InetSocketAddress destination, IOException refusal) {
        if (!hasLoggedFallback) {
            hasLoggedFallback = true;
            context.log.accept("the route to " + PeerTarget.endpoint(destination) + " refuses UDP segmentation ("
                    + refusal.getMessage() + "); sending one datagram per system call, which costs more CPU."
                    + " Check that --peer-mtu is not above the route's MTU");
        }
    }

    /** A host has reported that no process listens at the address. */
    void onAbsent(InetSocketAddress address) {
        absences.offer(address);
        if (thread != null) {
            context.sockets.wake();
        }
    }

    int drainAbsences(Consumer<InetSocketAddress> consumer) {
        return absences.drain(consumer);
    }

    private final class Watch {
        private final DatagramChannel socket;
        private final SocketReads.Socket state;
        private Runnable end;

        Watch(DatagramChannel socket, SocketReads.Socket state) {
            this.socket = socket;
            this.state = state;
        }

        void begin() {
            state.onWatchBegun();
            end = thread == null
                    ? context.sockets.watch(socket, state::onArrival)
                    : thread.watch(socket, state::onReadable);
        }
    }
}
