package io.stele.transport.server.connection;

import io.netty.buffer.ByteBufAllocator;
import io.stele.protocol.ReaderTimeouts;
import io.stele.transport.platform.DirectMemory;
import io.stele.transport.platform.EarlySocket;
import io.stele.transport.server.limit.ClientBudget;
import io.stele.transport.server.limit.MemoryAccount;
import io.stele.transport.server.limit.MemoryBudget;
import io.stele.transport.server.port.Caller;
import io.stele.transport.server.port.ListenPoint;
import io.stele.transport.server.port.PortProtocol;
import io.stele.transport.server.port.PortSecurity;
import io.stele.transport.server.port.PortUse;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;

/** The settings of a {@link NettyClientLink}, which {@link #conclude} validates. */
public final class ClientLinkContext {
    public static final int CONNECTIONS_MAX_DEFAULT = 10_000;

    /** The highest {@link #connectionsMax}, with which only descriptors and the heap limit the connections. */
    public static final int CONNECTIONS_MAX = ConnectionTable.CAPACITY_MAX;

    private static final int FRAME_SLACK_BYTES = 512 * 1024 - 64;
    /** The peer ports have a limit of their own, so that clients cannot lock members out. */
    static final int PEER_CONNECTIONS_MAX = 128;

    /** The metrics ports have their own limit too, because they need no credentials. */
    static final int METRICS_CONNECTIONS_MAX = 128;

    /**
     * The ring for requests to the node, which is always resident. It holds requests of up to an eighth of this length.
     */
    static final int RING_CAPACITY = 2 * 1024 * 1024;

    /** The limit on the bytes of longer requests, which wait for the node outside the ring. */
    static final int LONG_FRAME_BYTES_MAX = 14 * 1024 * 1024;

    /** How long a connection may be without input and without pending requests. */
    static final long IDLE_TIMEOUT_NS = TimeUnit.HOURS.toNanos(2);

    final Map<SocketAddress, EarlySocket> earlySockets = new HashMap<>();
    final List<ListenPoint> listenPoints = new ArrayList<>();
    final List<PortProtocol> protocols = new ArrayList<>();
    Runnable wakeup = () -> {};
    Runnable localWakeup = () -> {};
    ByteBufAllocator localAllocator = ByteBufAllocator.DEFAULT;
    MemoryBudget memory = new MemoryBudget(DirectMemory.limit());
    long clusterId;
    long memberId;
    String memberName = "default";
    String serverVersion = "0.1.0";
    int loopCount;
    boolean useEpoll = true;
    boolean driven;
    int requestBytesMax = 1536 * 1024;
    GoodbyeListener goodbyes = (reason, remote, text) -> {};
    boolean isTracing;
    int connectionsMax = CONNECTIONS_MAX_DEFAULT;
    int socketsMax = Integer.MAX_VALUE;
    int connectionsPerAddressMax;
    long clientBytesMax = Runtime.getRuntime().maxMemory() / 8 * 5;
    int inFlightMax = 1_000;
    int connectionQueueBytesMax = 4 * 1024 * 1024;
    long queueBytesMax = 64L * 1024 * 1024;
    MemoryAccount unsent = new MemoryAccount(queueBytesMax);
    MemoryAccount partial = memory.account(MemoryBudget.Use.PARTIAL_FRAMES);
    long handshakeTimeoutNs = TimeUnit.SECONDS.toNanos(5);
    long tlsTimeoutNs = TimeUnit.SECONDS.toNanos(10);
    long frameTimeoutNs = TimeUnit.SECONDS.toNanos(10);
    long writeStallTimeoutNs = ReaderTimeouts.BLOCKING_NS;
    long readerPauseNs = ReaderTimeouts.STALLED_NS;

    /** How long a connection beyond a limit has to show its protocol, so that it is refused in that protocol. */
    long refusalWaitNs = TimeUnit.SECONDS.toNanos(1);

    /** Listens on this address for all protocols. Port 0 picks a free one: see {@link NettyClientLink#ports}. */
    public ClientLinkContext address(InetSocketAddress value) {
        listenPoints.add(new ListenPoint(value, PortUse.CLIENTS, protocols, PortSecurity.PLAINTEXT));
        return this;
    }

    /** Listens on this address for the given use and protocols. */
    public ClientLinkContext address(InetSocketAddress value, PortUse use, List<PortProtocol> served) {
        return address(value, use, served, PortSecurity.PLAINTEXT);
    }

    /** Listens with or without TLS, on TCP or on a {@link UnixDomainSocketAddress}. */
    public ClientLinkContext address(
            SocketAddress value, PortUse use, List<PortProtocol> served, PortSecurity security) {
        listenPoints.add(new ListenPoint(value, use, List.copyOf(served), security));
        return this;
    }

    /**
     * Begins to listen on a TCP address before the link exists, which then takes the socket over with the connections
     * that wait there. Call {@link #closeEarlySockets} if no link is made.
     */
    public void listenEarly(InetSocketAddress address) {
        earlySockets.computeIfAbsent(address, key -> EarlySocket.listen(address, Listener.BACKLOG));
    }

    /** Closes the sockets of {@link #listenEarly} that no link has taken over. */
    public void closeEarlySockets() {
        CloseHelper.closeAll(earlySockets.values());
    }

    /** Adds a protocol for the addresses that were given without protocols. */
    public ClientLinkContext protocol(PortProtocol value) {
        protocols.add(value);
        return this;
    }

    /**
     * Called by network threads after they have queued a batch of events, and when a back-pressured connection has
     * capacity again. It must be cheap, especially while the node is awake.
     */
    public ClientLinkContext wakeup(Runnable value) {
        wakeup = value;
        return this;
    }

    /** The wake-up hook for in-process connections, which call it from their own threads even if the link is driven. */
    public ClientLinkContext localWakeup(Runnable value) {
        localWakeup = value;
        return this;
    }

    /** The server's identity, which every client gets in the handshake. */
    public ClientLinkContext identity(long cluster, long member, String name, String version) {
        clusterId = cluster;
        memberId = member;
        memberName = name;
        serverVersion = version;
        return this;
    }

    /** The number of network threads. With 0, the polling thread of a {@link #driven} link, else one. */
    public ClientLinkContext loopCount(int value) {
        loopCount = value;
        return this;
    }

    /** False selects the JDK's selector even where epoll is available. */
    public ClientLinkContext useEpoll(boolean value) {
        useEpoll = value;
        return this;
    }

    /**
     * If true, the polling thread has an event loop, which it runs inside {@code poll}, and in which it waits in {@link
     * NettyClientLink#await} when idle. Without a {@link #loopCount}, that loop also serves the clients.
     */
    public ClientLinkContext driven(boolean value) {
        driven = value;
        return this;
    }

    /** The request limit. Frames may be 512 KiB longer, so that an oversized request gets an error reply. */
    public ClientLinkContext requestBytesMax(int value) {
        requestBytesMax = value;
        return this;
    }

    /** The limit of socket connections, and separately of in-process connections. */
    public ClientLinkContext connectionsMax(int value) {
        connectionsMax = value;
        return this;
    }

    /** A lower limit for socket connections, which take a file descriptor each. */
    public ClientLinkContext socketsMax(int value) {
        socketsMax = value;
        return this;
    }

    /** The limit per address, or per IPv6 /64 prefix. With 0, an address may take what others do not need. */
    public ClientLinkContext connectionsPerAddressMax(int value) {
        connectionsPerAddressMax = value;
        return this;
    }

    /**
     * The size of the {@link ClientBudget}. The default is five eighths of the heap limit, which is what the member's
     * other queues leave. Its lasting part then fits into the serial collector's old generation of two thirds.
     */
    public ClientLinkContext clientBytesMax(long value) {
        clientBytesMax = value;
        return this;
    }

    /** The listener for connections that the server closes. */
    public ClientLinkContext goodbyes(GoodbyeListener value) {
        goodbyes = value;
        return this;
    }

    /** Whether {@link Caller#trace} is filled in. Otherwise the trace contexts that clients send are ignored. */
    public ClientLinkContext tracing(boolean value) {
        isTracing = value;
        return this;
    }

    /** A connection is not read while it has this many unanswered requests. */
    public ClientLinkContext inFlightMax(int value) {
        inFlightMax = value;
        return this;
    }

    /** The limit of one connection's unsent replies. An empty queue always accepts one reply. */
    public ClientLinkContext connectionQueueBytesMax(int value) {
        connectionQueueBytesMax = value;
        return this;
    }

    /** The account of unsent replies over all connections. It may borrow from the member's reserve. */
    public ClientLinkContext unsent(MemoryAccount value) {
        unsent = value;
        queueBytesMax = value.shareBytes();
        return this;
    }

    /** From accept to a complete ClientHello. */
    public ClientLinkContext handshakeTimeoutNs(long value) {
        handshakeTimeoutNs = value;
        return this;
    }

    /** From accept to the first byte, and from the start of the TLS handshake to its end. */
    public ClientLinkContext tlsTimeoutNs(long value) {
        tlsTimeoutNs = value;
        return this;
    }

    /** From the first byte of a frame to its last. */
    public ClientLinkContext frameTimeoutNs(long value) {
        frameTimeoutNs = value;
        return this;
    }

    /** How long replies may wait without the socket taking any bytes, whether or not others need their memory. */
    public ClientLinkContext writeStallTimeoutNs(long value) {
        writeStallTimeoutNs = value;
        readerPauseNs = value;
        return this;
    }

    /** The member's memory budget. */
    public MemoryBudget memory() {
        return memory;
    }

    /** How long a client may read nothing: see {@link ReaderTimeouts}. */
    long stallNs(boolean isQueueShort) {
        return isQueueShort ? writeStallTimeoutNs : readerPauseNs;
    }

    void conclude() {
        require(!listenPoints.isEmpty(), "no address to listen on");
        require(requestBytesMax > 0 && requestBytesMax <= 128 * 1024 * 1024, "requestBytesMax not in 1 B .. 128 MiB");
        require(connectionsMax > 0 && connectionsMax <= ConnectionTable.CAPACITY_MAX, "connectionsMax out of range");
        require(connectionsPerAddressMax >= 0, "connectionsPerAddressMax must not be negative");
        if (connectionsPerAddressMax == 0) {
            connectionsPerAddressMax = Integer.MAX_VALUE;
        }
        require(inFlightMax > 0, "inFlightMax must be positive");
        require(connectionQueueBytesMax > 0 && queueBytesMax > 0, "limits must be positive");
    }

    int frameLengthMax() {
        return requestBytesMax + FRAME_SLACK_BYTES;
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new IllegalArgumentException(message);
        }
    }
}
