package io.stele.transport.peer;

import io.aeron.protocol.StatusMessageFlyweight;
import io.stele.transport.platform.UdpOffload;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.agrona.collections.ArrayUtil;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.ManyToOneConcurrentArrayQueue;

/**
 * The state that the sockets beneath Aeron share. They batch datagrams, and with peer TLS encrypt them: see
 * {@link PeerSendEndpoint} and {@link PeerReceiveEndpoint}. The polling thread adds and removes peers and collects the
 * port-unreachable reports. The driver's thread, which may be the same one, uses the rest.
 */
final class DatagramLayer {
    private static final int ABSENCES_MAX = 64; // a report that is dropped will recur

    /**
     * Aeron does not expose when its timers are due. The shortest timer that matters is the wait of a {@link
     * DatagramBundle}.
     */
    private static final long SLEEP_NS_MAX = DatagramBundle.WAIT_NS_MAX;

    /** A full socket is tried again after this time. */
    private static final long FULL_SOCKET_RETRY_NS = TimeUnit.MILLISECONDS.toNanos(1);

    /** Bounds how long the polling thread's other work waits. */
    private static final int CYCLES_PER_RUN_MAX = 64;

    private final PeerLinkContext context;
    private final PeerCounters counters;
    private final RefusalLog refusalLog;
    private final PeerSessions sessions;
    private final Runnable onSetup;
    private final DatagramFilter filter;
    private final List<PeerSendEndpoint> senders = new ArrayList<>();
    private final List<PeerReceiveEndpoint> listeners = new ArrayList<>();
    private final NakTimer nakTimer = new NakTimer();
    private final ManyToOneConcurrentArrayQueue<InetSocketAddress> absences =
            new ManyToOneConcurrentArrayQueue<>(ABSENCES_MAX);
    private volatile DatagramPeer[] peers = {};
    private DriverSockets sockets;
    private long dueNs;
    private long cycleNs;
    private boolean hasNews;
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

    UdpOffload offload() {
        return context.offload;
    }

    /** The sockets of the current driver. */
    DriverSockets sockets() {
        return sockets;
    }

    /** Call before each launch of a driver. */
    void sockets(DriverSockets value) {
        sockets = value;
        dueNs = System.nanoTime();
    }

    void add(PeerSendEndpoint sender) {
        senders.add(sender);
    }

    void add(PeerReceiveEndpoint listener) {
        listeners.add(listener);
    }

    void remove(PeerSendEndpoint sender) {
        senders.remove(sender);
    }

    void remove(PeerReceiveEndpoint listener) {
        listeners.remove(listener);
    }

    NakTimer nakTimer() {
        return nakTimer;
    }

    /** Oldest first. */
    List<PeerSendEndpoint> senders() {
        return senders;
    }

    /** This member does not know to which of its sockets the peer sends, so each one punches a hole. */
    void punchHole(InetSocketAddress destination, DatagramCounts counts) {
        for (PeerReceiveEndpoint listener : listeners) {
            counts.onSendCall(HolePunch.send(listener.receiveDatagramChannel(), destination) ? 1 : 0);
        }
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

    /** Runs the driver until it is idle, or for a bounded time. */
    void run(AgentInvoker driver) {
        int cycles = 1;
        while (runCycle(driver) && cycles < CYCLES_PER_RUN_MAX) {
            cycles++;
        }
    }

    /** Runs one duty cycle of the driver. Returns whether another one is due at once. */
    boolean runCycle(AgentInvoker driver) {
        cycleNs = System.nanoTime();
        dueNs = cycleNs + SLEEP_NS_MAX;
        boolean isBusy = driver.invoke() > 0 || hasReceived; // Aeron does not count the packets that it was handed
        hasReceived = false;
        for (int i = 0; i < listeners.size(); i++) {
            listeners.get(i).sendEchoes();
        }
        long nakDelayNs = nakTimer.endCycle(cycleNs);
        runWithin(nakDelayNs);
        isBusy |= nakDelayNs == 0;
        for (int i = 0; i < senders.size(); i++) {
            isBusy |= !senders.get(i).drain();
        }
        if (isBusy) {
            runWithin(0);
        }
        return isBusy;
    }

    /**
     * Sets a deadline for the next duty cycle. Each cycle clears the deadline, so a caller that still waits must set it
     * again.
     */
    void runWithin(long delayNs) {
        dueNs = cycleNs + Math.min(dueNs - cycleNs, delayNs);
    }

    /** The time until the driver's earliest deadline. */
    long sleepNs() {
        return dueNs - System.nanoTime();
    }

    void onSocketFull() {
        runWithin(FULL_SOCKET_RETRY_NS);
    }

    /** The polling thread has something to take: a frame, or a report of a closed port. */
    void onNews() {
        hasNews = true;
    }

    boolean takeHasNews() {
        boolean result = hasNews;
        hasNews = false;
        return result;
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
        onNews();
    }

    int drainAbsences(Consumer<InetSocketAddress> consumer) {
        return absences.drain(consumer);
    }
}
