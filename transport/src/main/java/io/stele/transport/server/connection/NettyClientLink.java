package io.stele.transport.server.connection;

import io.netty.channel.Channel;
import io.netty.channel.DefaultSelectStrategyFactory;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.ManualIoEventLoop;
import io.netty.util.concurrent.EventExecutor;
import io.stele.protocol.SendResult;
import io.stele.protocol.TimelineMark;
import io.stele.protocol.codec.GoodbyeReason;
import io.stele.transport.platform.SocketWatch;
import io.stele.transport.server.ClientHandler;
import io.stele.transport.server.ClientLink;
import io.stele.transport.server.IoReader;
import io.stele.transport.server.LentValues;
import io.stele.transport.server.LocalHandler;
import io.stele.transport.server.ReplyPace;
import io.stele.transport.server.SharedBytes;
import io.stele.transport.server.SharedPool;
import io.stele.transport.server.limit.ClientBudget;
import io.stele.transport.server.limit.HeldWriters;
import io.stele.transport.server.limit.MemoryBudget;
import io.stele.transport.server.limit.PartialBudget;
import io.stele.transport.server.port.Caller;
import io.stele.transport.server.port.ListenPoint;
import io.stele.transport.socket.NetworkThreads;
import java.io.UncheckedIOException;
import java.nio.channels.DatagramChannel;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.agrona.DirectBuffer;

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
 * unanswered requests by their count, and {@link UnsentReplies} by their bytes.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failed write or close is reported as a channel event
public final class NettyClientLink implements ClientLink, LocalLink {
    private static final long CLOSE_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(2);

    private final ClientLinkContext context;
    private final ConnectionTable table;
    private final Ingress ingress;
    final UnsentReplies replies;
    final ListenPorts ports;
    private final AtomicLong answeredWriteCount = new AtomicLong();
    private final SharedPool sharedPool;
    private final PartialBudget partialBudget;
    final NetworkThreads threads;
    private final ManualIoEventLoop drivenLoop;
    private final DrivenLoop driver;
    /** The link's own loops, then those of in-process clients. */
    private volatile NetworkLoop[] loops;

    /** Null until the node has started. */
    private volatile IoReader.Factory readers;

    private volatile long leaderId;
    private volatile TimelineMark timeline = TimelineMark.PENDING;

    private volatile boolean requiresAuthentication;

    private Runnable afterWait = () -> {};
    private boolean isClosed;

    /** Starts listening. On a failure it releases everything and throws {@link UncheckedIOException}. */
    public NettyClientLink(ClientLinkContext context) {
        context.conclude();
        this.context = context;
        sharedPool = new SharedPool(
                context.queueBytesMax,
                length -> context.localAllocator.directBuffer(length, length).writerIndex(length),
                context.localWakeup);
        replies = new UnsentReplies(this);
        ports = new ListenPorts(this);
        table = new ConnectionTable(
                context.connectionsMax + ClientLinkContext.PEER_CONNECTIONS_MAX, context.connectionsMax);
        partialBudget = new PartialBudget(context.partial, context.frameLengthMax());
        int loopCount = Math.max(1, context.loopCount);
        threads = new NetworkThreads("stele-net", loopCount, context.useEpoll);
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
                own[index++] = new NetworkLoop(this, (EventLoop) executor, false);
            }
        }
        loops = own;
        try {
            ports.open();
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    public ListenPorts listenPorts() {
        return ports;
    }

    @Override
    public boolean areClientPortsOpen() {
        return ports.areClientPortsOpen();
    }

    EventLoopGroup servingLoops() {
        return isServedByPoller() ? drivenLoop : threads.group();
    }

    /** What the link's own loops call when they have work for the node. */
    Runnable nodeWakeup() {
        return isServedByPoller() ? driver::onWork : context.wakeup;
    }

    private boolean isServedByPoller() {
        return context.driven && context.loopCount <= 0;
    }

    void addConnection(ListenPoint point, Channel channel) {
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
        return ports.numbers();
    }

    @Override
    public int poll(ClientHandler handler, int limit) {
        if (drivenLoop != null) {
            driver.poll();
        }
        int count = ingress.poll(handler, limit);
        long retryCount = ingress.retryCount();
        for (NetworkLoop loop : loops) {
            loop.unblockIngress(retryCount);
        }
        return isServedByPoller() ? count + loops[0].takeReadCount() : count;
    }

    /** Driven links only: serves the sockets until the node has work, a {@link #wakeup} or the timeout. */
    public void await(long timeoutNs) {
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
    public void holdBack(HeldWriters writers) {
        ingress.holdBack(writers);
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
    public void reportTimeline(TimelineMark value) {
        timeline = value;
    }

    TimelineMark timeline() {
        return timeline;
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
        ports.onAuthenticated(caller);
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
        return connection == null ? SendResult.CLOSED : replies.send(connection, buffer, offset, length, tail);
    }

    @Override
    public boolean trySend(long connectionId, DirectBuffer frame, int length, LentValues values) {
        Recipient connection = table.find(connectionId);
        return connection != null && replies.trySend(connection, frame, length, values);
    }

    @Override
    public boolean hasMemoryForLongReply() {
        return replies.hasMemoryForLongReply();
    }

    @Override
    public void flush() {
        replies.flush();
    }

    void wake(NetworkLoop loop) {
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
        ports.stopAccepting();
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
        ports.abort();
        flush();
        for (NetworkLoop loop : loops) {
            if (!loop.eventLoop().isShuttingDown()) {
                loop.eventLoop().execute(() -> loop.closeAll("server stopped"));
            }
        }
        long deadlineNs = System.nanoTime() + CLOSE_TIMEOUT_NS;
        while (ports.connectionCount() > 0 && System.nanoTime() < deadlineNs) {
            pump();
        }
        ports.close();
        if (drivenLoop != null) {
            driver.close();
        }
        threads.close();
        for (NetworkLoop loop : loops) {
            loop.replyQueue().release();
        }
        replies.release();
        sharedPool.clear();
        ingress.free();
    }

    private void pump() {
        if (drivenLoop == null) {
            Thread.onSpinWait();
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
        } else {
            driver.runBriefly();
        }
    }

    // ---- for connections, on network threads

    ClientLinkContext context() {
        return context;
    }

    NetworkLoop[] loops() {
        return loops;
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

    void goodbye(GoodbyeReason reason, Channel channel, String text) {
        context.goodbyes.onGoodbye(reason, channel.remoteAddress(), text);
    }
}
