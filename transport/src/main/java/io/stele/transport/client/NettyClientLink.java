package io.stele.transport.client;

import io.netty.channel.Channel;
import io.netty.channel.DefaultSelectStrategyFactory;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.ManualIoEventLoop;
import io.netty.util.concurrent.EventExecutor;
import io.stele.protocol.SendResult;
import io.stele.protocol.codec.GoodbyeReason;
import io.stele.transport.platform.EarlySocket;
import io.stele.transport.platform.SocketWatch;
import io.stele.transport.socket.FrameDescriptor;
import io.stele.transport.socket.NetworkThreads;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.channels.DatagramChannel;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The client link on Netty sockets.
 *
 * <pre>
 *   socket -> ClientConnection -> Ingress (ring, many to one) -> poll -> node
 *   socket <- ClientConnection <- ReplyQueue  (ring, one to one)  <- flush <- Egress (buffer per connection) <- send
 *   '------ network thread ---'                              '------------ node's thread -----------------------'
 * </pre>
 *
 * <p>A request is copied once, to the ring, and a reply once, to its connection's buffer. A batch of requests wakes the
 * node once. A batch of replies wakes a network thread once, or not at all if it is awake.
 *
 * <p>Everything is bounded: frames by their length before memory is allocated, incomplete frames by a budget,
 * unanswered requests by their count, and unsent replies by bytes per connection and in total. Each connection's share
 * of that total shrinks as it fills, so slow readers cannot take it all.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failed write or close is reported as a channel event
public final class NettyClientLink implements ClientLink, LocalLink {
    private static final long CLOSE_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(2);

    /** A connection with an empty queue may always queue a reply of this length. */
    private static final int SMALL_REPLY_LENGTH = 4 * 1024;

    /** A connection with more than this unsent does not borrow from the reserve. */
    private static final int BORROWING_QUEUE_BYTES_MAX = 128 * 1024;

    /** The heap for the connections of the peer ports, and of the metrics ports. Clients cannot take it. */
    private static final long OTHER_PORT_BYTES_MAX = 16 * 1024 * 1024;

    private final ClientLinkContext context;
    private final ConnectionTable table;
    private final Ingress ingress;
    private final AtomicLong answeredWriteCount = new AtomicLong();
    private final SharedPool sharedPool;
    private final PartialBudget partialBudget;
    private final NetworkThreads threads;
    private final ManualIoEventLoop drivenLoop;
    private final DrivenLoop driver;
    /** The link's own loops, then those of in-process clients. */
    private volatile NetworkLoop[] loops;

    /** One for each listen point, like {@link #ports}. */
    private final List<Channel> listeners = new CopyOnWriteArrayList<>();

    private final int[] ports;
    private volatile boolean areClientPortsOpen = true;
    private final ConnectionLimit clientLimit;
    private final ConnectionLimit peerLimit;
    private final ConnectionLimit metricsLimit;
    private final AtomicLongArray goodbyes = new AtomicLongArray(256);
    private final AtomicBoolean isSharedLimitReached = new AtomicBoolean();

    private final UnsafeBuffer view = new UnsafeBuffer(0, 0);
    private final ArrayList<Recipient> dirty = new ArrayList<>();
    /** Null without a TLS port. */
    private TlsAcceptor tlsAcceptor;

    /** Null until the node has started. */
    private volatile IoReader.Factory readers;

    private volatile long leaderId;

    private volatile boolean requiresAuthentication;

    private volatile boolean isQueueShort;
    private volatile boolean isLongReplyWaiting;
    private Runnable afterWait = () -> {};
    private long acceptedBytes;
    private boolean isOwned;
    private boolean isClosed;

    /** Starts listening. On a failure it releases everything and throws {@link UncheckedIOException}. */
    public NettyClientLink(ClientLinkContext context) {
        context.conclude();
        this.context = context;
        sharedPool = new SharedPool(
                context.queueBytesMax,
                length -> context.localAllocator.directBuffer(length, length).writerIndex(length),
                context.localWakeup);
        int peersMax = ClientLinkContext.PEER_CONNECTIONS_MAX;
        int metricsMax = ClientLinkContext.METRICS_CONNECTIONS_MAX;
        int peerPorts = listenerCount(PortUse.MEMBERS);
        int metricsPorts = listenerCount(PortUse.METRICS);
        clientLimit = new ConnectionLimit(
                Math.min(context.connectionsMax, context.socketsMax),
                context.connectionsPerAddressMax,
                context.listenPoints.size() - peerPorts - metricsPorts,
                new ClientBudget(context.clientBytesMax));
        peerLimit = new ConnectionLimit(peersMax, peersMax / 2, peerPorts, new ClientBudget(OTHER_PORT_BYTES_MAX));
        metricsLimit =
                new ConnectionLimit(metricsMax, metricsMax, metricsPorts, new ClientBudget(OTHER_PORT_BYTES_MAX));
        table = new ConnectionTable(context.connectionsMax + peersMax, context.connectionsMax);
        partialBudget = new PartialBudget(context.partial, context.frameLengthMax());
        int loopCount = Math.max(1, context.loopCount);
        threads = new NetworkThreads("stele-net", loopCount, context.useEpoll, () -> new SpinStrategy(context.spinNs));
        threads.start(); // Netty would wait forever for a bind on a thread that cannot start
        ingress = new Ingress(
                ClientLinkContext.RING_CAPACITY, ClientLinkContext.LONG_FRAME_BYTES_MAX, context.localAllocator);
        drivenLoop = context.driven ? threads.drivenLoop() : null;
        driver = context.driven ? new DrivenLoop(drivenLoop) : null;
        NetworkLoop[] own = new NetworkLoop[loopCount];
        if (isServedByPoller()) {
            own[0] = new NetworkLoop(this, drivenLoop, false);
        } else {
            int index = 0;
            for (EventExecutor executor : threads.group()) {
                own[index] = new NetworkLoop(this, (EventLoop) executor, false);
                ((SpinStrategy) threads.strategy(own[index].eventLoop())).loop(own[index]);
                index++;
            }
        }
        loops = own;
        try {
            for (ListenPoint point : context.listenPoints) {
                listeners.add(listen(point));
            }
        } catch (RuntimeException e) {
            close();
            throw e;
        }
        ports = listeners.stream()
                .mapToInt(listener -> listener.localAddress() instanceof InetSocketAddress inet ? inet.getPort() : 0)
                .toArray();
    }

    /** Refuses new connections on the client ports. Existing ones, and the peer and metrics ports, are not affected. */
    public void closeClientPorts() {
        areClientPortsOpen = false;
        for (int i = 0; i < ports.length; i++) {
            if (isClientPort(context.listenPoints.get(i))) {
                listeners.get(i).close().awaitUninterruptibly();
            }
        }
    }

    /** Listens again on the ports that {@link #closeClientPorts} closed, or throws {@link UncheckedIOException}. */
    public void reopenClientPorts() {
        for (int i = 0; i < ports.length; i++) {
            ListenPoint point = context.listenPoints.get(i);
            if (isClientPort(point) && !listeners.get(i).isOpen()) {
                listeners.set(i, listen(point.withPort(ports[i])));
            }
        }
        areClientPortsOpen = true;
    }

    @Override
    public boolean areClientPortsOpen() {
        return areClientPortsOpen;
    }

    private static boolean isClientPort(ListenPoint point) {
        return !point.isPeerPort() && point.use() != PortUse.METRICS;
    }

    private int listenerCount(PortUse use) {
        return (int) context.listenPoints.stream()
                .filter(point -> point.use() == use)
                .count();
    }

    private Channel listen(ListenPoint point) {
        if (point.security().tls() == null) {
            return Listener.bind(this, point, threads, servingLoops(), channel -> addConnection(point, channel));
        }
        if (tlsAcceptor == null) {
            tlsAcceptor = new TlsAcceptor(this);
        }
        return tlsAcceptor.listen(point, threads);
    }

    private EventLoopGroup servingLoops() {
        return isServedByPoller() ? drivenLoop : threads.group();
    }

    /** What the link's own loops call when they have work for the node. */
    Runnable nodeWakeup() {
        return isServedByPoller() ? driver::onWork : context.wakeup;
    }

    private boolean isServedByPoller() {
        return context.driven && context.loopCount <= 0;
    }

    private void addConnection(ListenPoint point, Channel channel) {
        channel.pipeline().addLast(new ClientConnection(this, loopFor(channel.eventLoop()), point, channel));
    }

    /**
     * Takes over a connection from its {@link TlsHandshake}. A client connection moves to the loop that serves
     * plaintext connections, so that a request crosses no more threads than without TLS. A peer connection stays on the
     * handshake thread, so that it works while the node is busy.
     */
    void serve(ListenPoint point, Channel channel) {
        if (point.isPeerPort()) {
            activate(point, channel);
        } else {
            channel.deregister()
                    .addListener(
                            left -> servingLoops().register(channel).addListener(arrived -> activate(point, channel)));
        }
    }

    private void activate(ListenPoint point, Channel channel) {
        if (channel.isActive()) {
            addConnection(point, channel);
            channel.pipeline().context(HeldReads.class).fireChannelActive();
            channel.config().setAutoRead(true);
        }
    }

    private NetworkLoop loopOf(EventLoop eventLoop) {
        for (NetworkLoop loop : loops) {
            if (loop.eventLoop() == eventLoop) {
                return loop;
            }
        }
        return null;
    }

    @Override
    public LocalConnection connect(EventLoop eventLoop, LocalHandler handler) {
        assert eventLoop.inEventLoop();
        LocalConnection connection = new LocalConnection(this, loopFor(eventLoop), handler);
        if (table.add(connection) == 0) {
            return null;
        }
        if (!ingress.offer(Ingress.CONNECTED, connection.id())) {
            table.remove(connection);
            return null;
        }
        connection.loop().addLocal(connection);
        return connection;
    }

    @Override
    public IoHandlerFactory ioHandlers() {
        return threads.handlers(DefaultSelectStrategyFactory.INSTANCE);
    }

    private synchronized NetworkLoop loopFor(EventLoop eventLoop) {
        NetworkLoop loop = loopOf(eventLoop);
        if (loop == null) {
            loop = new NetworkLoop(this, eventLoop, drivenLoop != eventLoop);
            NetworkLoop[] more = Arrays.copyOf(loops, loops.length + 1);
            more[loops.length] = loop;
            loops = more;
        }
        return loop;
    }

    @Override
    public int frameLengthMax() {
        return context.frameLengthMax();
    }

    /** The ports listened on, in the order of the context's addresses; 0 for a Unix domain socket. */
    public int[] ports() {
        return ports.clone();
    }

    /** The number of connections, in any state. */
    public int connectionCount() {
        return clientLimit.count() + peerLimit.count() + metricsLimit.count();
    }

    /** How many connections were closed for this reason. */
    public long goodbyeCount(GoodbyeReason reason) {
        return goodbyes.get(reason.value());
    }

    @Override
    public int poll(ClientHandler handler, int limit) {
        if (drivenLoop != null) {
            own();
            driver.poll();
        }
        int count = ingress.poll(handler, limit);
        if (ingress.mayTakeMore()) {
            for (NetworkLoop loop : loops) {
                loop.unblockIngress();
            }
        }
        return isServedByPoller() ? count + loops[0].takeReadCount() : count;
    }

    /** Driven links only: serves the sockets until the node has work, a {@link #wakeup} or the timeout. */
    public void await(long timeoutNs) {
        own();
        if (driver.await(timeoutNs)) {
            afterWait.run();
        }
    }

    /** Driven links only: sets what runs after an {@link #await} that has reported each readable watched socket. */
    public void afterWait(Runnable value) {
        afterWait = value;
    }

    /** Driven links only: ends an {@link #await}; from any thread. */
    public void wakeup() {
        driver.wake();
    }

    /**
     * Driven links only: calls back on the polling thread when a datagram arrives on a socket that another component
     * reads. That ends an {@link #await}.
     *
     * @return a task that stops watching; run it before closing the socket
     */
    public Runnable watch(DatagramChannel channel, Runnable onReadable) {
        return SocketWatch.begin(drivenLoop, channel, () -> {
            driver.onWork();
            onReadable.run();
        });
    }

    @Override
    public void readOnIoThreads(IoReader.Factory value) {
        readers = value;
    }

    @Override
    public long receivedNs() {
        return ingress.receivedNs();
    }

    @Override
    public boolean holdBack(boolean value) {
        ingress.holdBack(value);
        return true;
    }

    @Override
    public long timeoutNs() {
        return ingress.timeoutNs();
    }

    @Override
    public long spentNs() {
        return ingress.spentNs();
    }

    @Override
    public Caller caller() {
        return ingress.caller();
    }

    @Override
    public boolean isTracing() {
        return context.isTracing;
    }

    @Override
    public long leaderId() {
        return leaderId;
    }

    @Override
    public void reportLeader(long memberId) {
        if (leaderId != memberId) {
            leaderId = memberId;
        }
    }

    @Override
    public void reportAnsweredWrites(long count) {
        answeredWriteCount.lazySet(count);
    }

    long answeredWriteCount() {
        return answeredWriteCount.get();
    }

    @Override
    public boolean requiresAuthentication() {
        return requiresAuthentication;
    }

    @Override
    public void requireAuthentication(boolean value) {
        if (requiresAuthentication != value) {
            requiresAuthentication = value;
        }
    }

    @Override
    public void onAuthenticated(Caller caller) {
        clientLimit.onAuthenticated(caller.address());
    }

    @Override
    public boolean isLocal(long connectionId) {
        return table.isLocal(connectionId);
    }

    @Override
    public ClientBudget.Holder holder(long connectionId) {
        Recipient connection = table.find(connectionId);
        return connection == null ? ClientBudget.UNCHARGED : connection.holder();
    }

    @Override
    public int send(long connectionId, DirectBuffer buffer, int offset, int length) {
        return send(connectionId, buffer, offset, length, null);
    }

    @Override
    public ReplyPace pace(long connectionId, long correlationId) {
        return table.find(connectionId) instanceof LocalConnection local ? local.paceOf(correlationId) : null;
    }

    @Override
    public MemoryBudget memory() {
        return context.memory;
    }

    /** Whether unsent replies left less than half a share at the last count. Thread-safe. */
    boolean isQueueShort() {
        return isQueueShort;
    }

    /** Whether {@link #hasMemoryForLongReply} has returned false, and the memory is still lacking. Thread-safe. */
    boolean isLongReplyWaiting() {
        return isLongReplyWaiting;
    }

    @Override
    public SharedPool sharedPool() {
        return sharedPool;
    }

    @Override
    public boolean isPacing(long connectionId) {
        Recipient connection = table.find(connectionId);
        return connection != null && connection.loop().isPacing();
    }

    @Override
    public int send(long connectionId, DirectBuffer buffer, int offset, int length, SharedBytes tail) {
        Recipient connection = table.find(connectionId);
        if (connection == null) {
            return SendResult.CLOSED;
        }
        if (NetworkLoop.pacedLength(tail) > 0 && connection.loop().isPacing()) {
            return SendResult.BACK_PRESSURED;
        }
        Egress egress = connection.egress();
        int framed = length + FrameDescriptor.LENGTH_LENGTH;
        if (!hasCapacity(egress.queuedBytes(), framed)) {
            egress.refuse();
            if (egress.queuedBytes() == 0) {
                isSharedLimitReached.set(true); // the limit is taken by other connections' replies
            }
            // Capacity may have been freed before the flag was set, so check again.
            if (!hasCapacity(egress.queuedBytes(), framed)) {
                return SendResult.BACK_PRESSURED;
            }
        }
        long before = egress.acceptedBytes();
        int result = egress.append(buffer, offset, length, tail, view);
        if (result == SendResult.QUEUED) {
            acceptedBytes += egress.acceptedBytes() - before - (tail == null ? 0 : tail.length());
            if (egress.markDirty()) {
                dirty.add(connection);
            }
        } else {
            connection.loop().blockReplyQueue();
            connection.loop().wake();
        }
        return result;
    }

    @Override
    public boolean trySend(long connectionId, DirectBuffer frame, int length, LentValues values) {
        Recipient connection = table.find(connectionId);
        if (connection == null) {
            return false;
        }
        Egress egress = connection.egress();
        long before = egress.acceptedBytes();
        if (!hasCapacity(egress.queuedBytes(), length + FrameDescriptor.LENGTH_LENGTH)
                || !egress.appendLent(frame, length, values, view)) {
            return false;
        }
        acceptedBytes += egress.acceptedBytes() - before;
        if (egress.markDirty()) {
            dirty.add(connection);
        }
        return true;
    }

    /** For network threads: returns and clears whether the node waits for other connections' queues to drain. */
    boolean takeSharedLimitReached() {
        return isSharedLimitReached.get() && isSharedLimitReached.getAndSet(false);
    }

    @Override
    public boolean hasMemoryForLongReply() {
        countFreeBytes();
        if (isQueueShort) {
            isLongReplyWaiting = true;
            isSharedLimitReached.set(true);
            countFreeBytes(); // memory may have been freed before the flag was set
        }
        return !isQueueShort;
    }

    /** Dynamic threshold: a connection may queue as much as is free in total, up to its own limit. */
    private boolean hasCapacity(long queuedBytes, int framed) {
        long freeBytes = countFreeBytes();
        if (queuedBytes == 0) {
            return framed <= SMALL_REPLY_LENGTH
                    || context.unsent.bytes() == 0
                    || framed <= freeBytes + context.queueBytesMax;
        }
        long availableBytes =
                queuedBytes <= BORROWING_QUEUE_BYTES_MAX ? freeBytes : context.queueBytesMax - context.unsent.bytes();
        return queuedBytes + framed <= Math.min(context.connectionQueueBytesMax, availableBytes);
    }

    /** Brings the account of unsent replies up to date. The result is negative beyond its limit. */
    private long countFreeBytes() {
        long totalBytes = acceptedBytes;
        for (NetworkLoop loop : loops) {
            totalBytes -= loop.flushedBytes();
        }
        MemoryAccount unsent = context.unsent;
        unsent.bytes(totalBytes);
        long freeBytes = (unsent.isOverdrawn() ? unsent.shareBytes() : unsent.limitBytes()) - totalBytes;
        if (isQueueShort != freeBytes < context.queueBytesMax / 2) {
            isQueueShort = freeBytes < context.queueBytesMax / 2;
            isLongReplyWaiting = false;
        }
        return freeBytes;
    }

    @Override
    public void flush() {
        if (dirty.isEmpty()) {
            return;
        }
        int kept = 0;
        for (int i = 0; i < dirty.size(); i++) {
            Recipient connection = dirty.get(i);
            if (!connection.egress().handOver()) {
                connection.loop().blockReplyQueue();
                dirty.set(kept++, connection);
            }
            wake(connection.loop());
        }
        while (dirty.size() > kept) {
            dirty.remove(dirty.size() - 1);
        }
    }

    private void wake(NetworkLoop loop) {
        if (loop.eventLoop() != drivenLoop) {
            loop.wake();
        } else {
            loop.run();
        }
    }

    @Override
    public long queuedBytes(long connectionId) {
        Recipient connection = table.find(connectionId);
        return connection == null ? 0 : connection.egress().queuedBytes();
    }

    @Override
    public void wakeWhenTaken(long connectionId) {
        Recipient connection = table.find(connectionId);
        if (connection != null) {
            connection.egress().refuse();
        }
    }

    @Override
    public int frameLengthMax(long connectionId) {
        Recipient connection = table.find(connectionId);
        return connection == null ? 0 : connection.clientFrameLengthMax();
    }

    @Override
    public void close(long connectionId, int reasonCode, String reason) {
        Recipient connection = table.find(connectionId);
        if (connection != null) {
            flush();
            connection.loop().eventLoop().execute(() -> {
                connection.loop().run();
                connection.goodbye(GoodbyeReason.get((short) reasonCode), reason);
            });
        }
    }

    /** Stops accepting connections, and tells connected clients to move to another member. Thread-safe. */
    public void announceEnd(String text) {
        for (Channel listener : listeners) {
            listener.close();
        }
        for (NetworkLoop loop : loops) {
            if (!loop.isForeign()) { // the owners of foreign loops notify their clients, and may have ended
                loop.eventLoop().execute(() -> loop.announceEnd(text));
            }
        }
    }

    /** The number of connections that can send requests. Thread-safe. */
    public int openCount() {
        return table.count();
    }

    @Override
    public void close() {
        if (isClosed) {
            return;
        }
        isClosed = true;
        for (Channel listener : listeners) {
            listener.close().awaitUninterruptibly();
        }
        if (tlsAcceptor != null) {
            tlsAcceptor.abortHandshakes();
        }
        flush();
        for (NetworkLoop loop : loops) {
            if (!loop.eventLoop().isShuttingDown()) {
                loop.eventLoop().execute(() -> loop.closeAll("server stopped"));
            }
        }
        long deadlineNs = System.nanoTime() + CLOSE_TIMEOUT_NS;
        while (connectionCount() > 0 && System.nanoTime() < deadlineNs) {
            pump();
        }
        CloseHelper.close(tlsAcceptor);
        if (drivenLoop != null) {
            own();
            drivenLoop.shutdownGracefully(0, 0, TimeUnit.NANOSECONDS);
            while (!drivenLoop.isTerminated()) {
                drivenLoop.run(TimeUnit.MILLISECONDS.toNanos(1));
            }
        }
        threads.close();
        for (NetworkLoop loop : loops) {
            loop.replyQueue().release();
        }
        dirty.forEach(connection -> connection.egress().release());
        sharedPool.clear();
        ingress.free();
    }

    private void pump() {
        if (drivenLoop == null) {
            Thread.onSpinWait();
            java.util.concurrent.locks.LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
        } else {
            own();
            drivenLoop.run(TimeUnit.MILLISECONDS.toNanos(1));
        }
    }

    private void own() {
        if (!isOwned) {
            isOwned = true;
            drivenLoop.setOwningThread(Thread.currentThread());
        }
    }

    // ---- for connections, on network threads

    ClientLinkContext context() {
        return context;
    }

    IoReader.Factory readers() {
        return readers;
    }

    PartialBudget partialBudget() {
        return partialBudget;
    }

    ConnectionTable table() {
        return table;
    }

    Ingress ingress() {
        return ingress;
    }

    /** Null unless the address has a socket that is waiting to be taken over. */
    EarlySocket earlySocket(ListenPoint point) {
        return context.earlySockets.remove(point.address());
    }

    ConnectionLimit limit(ListenPoint point) {
        return switch (point.use()) {
            case MEMBERS -> peerLimit;
            case METRICS -> metricsLimit;
            case CLIENTS, CLIENTS_WITHOUT_HTTP, HTTP -> clientLimit;
        };
    }

    void goodbye(GoodbyeReason reason, Channel channel, String text) {
        goodbyes.incrementAndGet(reason.value());
        context.goodbyes.onGoodbye(reason, channel.remoteAddress(), text);
    }
}
