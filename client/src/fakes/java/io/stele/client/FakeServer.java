package io.stele.client;

import io.stele.protocol.ApiError;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.ReplySplitter;
import io.stele.protocol.RequestFrame;
import io.stele.protocol.SendResult;
import io.stele.protocol.TimelineMark;
import io.stele.protocol.TraceParent;
import io.stele.protocol.codec.CloseSessionRequestDecoder;
import io.stele.protocol.codec.DeleteRangeReplyEncoder;
import io.stele.protocol.codec.DeleteRangeRequestDecoder;
import io.stele.protocol.codec.ErrorCode;
import io.stele.protocol.codec.ErrorReplyEncoder;
import io.stele.protocol.codec.KeyValueEncoder;
import io.stele.protocol.codec.LeaseGrantReplyEncoder;
import io.stele.protocol.codec.LeaseGrantRequestDecoder;
import io.stele.protocol.codec.LeaseKeepAliveReplyEncoder;
import io.stele.protocol.codec.LeaseKeepAliveRequestDecoder;
import io.stele.protocol.codec.LeaseRevokeRequestDecoder;
import io.stele.protocol.codec.LeaseTimeToLiveReplyEncoder;
import io.stele.protocol.codec.LeaseTimeToLiveRequestDecoder;
import io.stele.protocol.codec.MemberListRequestDecoder;
import io.stele.protocol.codec.MessageHeaderEncoder;
import io.stele.protocol.codec.OpenSessionRequestDecoder;
import io.stele.protocol.codec.ProbeRequestDecoder;
import io.stele.protocol.codec.PutReplyEncoder;
import io.stele.protocol.codec.PutRequestDecoder;
import io.stele.protocol.codec.RangeReplyEncoder;
import io.stele.protocol.codec.RangeRequestDecoder;
import io.stele.protocol.codec.StatusReplyEncoder;
import io.stele.protocol.codec.StatusRequestDecoder;
import io.stele.protocol.codec.TxnReplyEncoder;
import io.stele.protocol.codec.TxnRequestDecoder;
import io.stele.protocol.codec.WatchCancelRequestDecoder;
import io.stele.protocol.codec.WatchCreateRequestDecoder;
import io.stele.protocol.codec.WatchProgressRequestDecoder;
import io.stele.transport.server.ClientHandler;
import io.stele.transport.server.connection.ClientLinkContext;
import io.stele.transport.server.connection.NettyClientLink;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A minimal server: a sorted map behind a real client link. It has no history, and every comparison holds. Tests inject
 * faults through its public fields.
 */
public final class FakeServer implements ClientHandler, AutoCloseable {
    static final int RANGE_CHUNK = 100;

    /** Stops reading, so that the socket buffers fill up. */
    volatile boolean isFrozen;
    /** Reads requests but never replies. */
    volatile boolean isMute;
    /** Connections whose requests are dropped, as if their network path had failed. */
    private final Set<Long> lost = ConcurrentHashMap.newKeySet();

    private final Set<Long> connected = ConcurrentHashMap.newKeySet();

    /** The number of requests that are executed and then close their connection instead of being answered. */
    final AtomicInteger hangUps = new AtomicInteger();
    /** Whether the server refuses all requests after a hang-up, as a learner does. */
    volatile boolean isDemoted;

    volatile ApiError refusalOnReturn = ApiError.NOT_FOR_LEARNER;

    /** Acts as a partitioned member: lists the members without a leader, and refuses all other requests. */
    volatile boolean isCutOff;

    /** The number of requests to refuse without executing them. */
    final AtomicInteger refusals = new AtomicInteger();

    /** The number of reads and keep-alives to drop without a reply. */
    final AtomicInteger swallows = new AtomicInteger();

    /** Counts the reads served. */
    final AtomicInteger reads = new AtomicInteger();

    /** Counts the member list requests. */
    final AtomicInteger lists = new AtomicInteger();

    /** The number of writes to apply and then fail as if their reply were too long. */
    final AtomicInteger overflows = new AtomicInteger();

    /** Counts the requests dropped while mute. */
    final AtomicInteger unanswered = new AtomicInteger();

    final AtomicInteger puts = new AtomicInteger();

    /** The trace contexts that have arrived. */
    final List<TraceParent> traces = new CopyOnWriteArrayList<>();

    final AtomicInteger renewals = new AtomicInteger();

    /** Counts the watch requests. No events are ever sent. */
    final AtomicInteger watches = new AtomicInteger();

    private final NavigableMap<Bytes, Bytes> store;
    private final FakeCluster cluster;
    /** Of the last get or put: the caller's whole timeout, and the part of it that had passed. */
    volatile long callerTimeoutNs;

    volatile long callerSpentNs;

    private final NettyClientLink link;
    private final Thread thread;
    private volatile boolean isClosed;
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final MessageSequence sequence = new MessageSequence();
    private final ReplySplitter splitter = new ReplySplitter();
    private final ArrayDeque<Object[]> backlog = new ArrayDeque<>();

    /** The last chunks of reads, which are delayed while {@link #isReading}. */
    private final ArrayDeque<Runnable> ends = new ArrayDeque<>();

    private volatile boolean isReading;
    private ApiError refusal = ApiError.NO_LEADER;
    private long revision = 1;
    private int end;

    FakeServer(int port, NavigableMap<Bytes, Bytes> store) {
        this(port, store, new FakeCluster(), 5);
    }

    /** A member of a cluster. All members share one store, without replication lag. */
    FakeServer(int port, NavigableMap<Bytes, Bytes> store, FakeCluster cluster, long memberId) {
        this.store = store;
        this.cluster = cluster;
        thread = new Thread(this::run, "fake-server");
        link = new NettyClientLink(new ClientLinkContext()
                .address(new InetSocketAddress(InetAddress.getLoopbackAddress(), port))
                .identity(cluster.id(), memberId, "fake", "0.0.1")
                .tracing(true)
                .wakeup(() -> LockSupport.unpark(thread)));
        link.reportTimeline(TimelineMark.UNKNOWN);
        thread.start();
        cluster.add(memberId, endpoint());
    }

    public FakeServer() {
        this(0, new TreeMap<>());
    }

    int port() {
        return link.ports()[0];
    }

    /** For a client of this server, which a stall of the host does not keep from connecting. */
    public ClientContext context() {
        return new ClientContext().endpoints(endpoint()).connectTimeout(Duration.ofMinutes(1));
    }

    public String endpoint() {
        return "127.0.0.1:" + port();
    }

    int acceptedCount() {
        return connected.size();
    }

    public int sessionCount() {
        return cluster.sessionCount();
    }

    /** The next write is applied but its reply is lost, and a retry learns only that it was applied. */
    public void forgetAnswer() {
        cluster.loseReplies();
        hangUps.set(1);
    }

    NavigableMap<Bytes, Bytes> store() {
        return store;
    }

    private void run() {
        while (!isClosed) {
            if (isFrozen) {
                LockSupport.park();
                continue;
            }
            int work = link.poll(this, 100);
            work += sendBacklog();
            while (!isReading && !ends.isEmpty()) {
                ends.poll().run();
                work++;
            }
            link.flush();
            if (work == 0) {
                LockSupport.park();
            }
        }
        link.close();
    }

    /** Delays the last chunk of each read until {@link #endReads}. */
    void readSlowly() {
        isReading = true;
    }

    void endReads() {
        isReading = false;
        LockSupport.unpark(thread);
    }

    /** Announces a shutdown, as a stopping server does. */
    void announceEnd() {
        link.announceEnd("fake server stopped");
    }

    @Override
    public void close() {
        isClosed = true;
        LockSupport.unpark(thread);
        try {
            thread.join();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    /** The number of connections ever opened. */
    int connectionCount() {
        return connected.size();
    }

    /** Drops all further requests on the current connections. New connections work. */
    void loseConnections() {
        lost.addAll(connected);
    }

    @Override
    public void onConnected(long connectionId) {
        connected.add(connectionId);
    }

    @Override
    public void onDisconnected(long connectionId) {}

    @Override
    public void onRequest(long connectionId, DirectBuffer frame, int offset, int length) {
        if (RequestFrame.templateId(frame, offset) == RangeRequestDecoder.TEMPLATE_ID
                || RequestFrame.templateId(frame, offset) == PutRequestDecoder.TEMPLATE_ID) {
            callerTimeoutNs = link.timeoutNs() + link.spentNs();
            callerSpentNs = link.spentNs();
        }
        if (link.caller().trace() != null) {
            traces.add(link.caller().trace());
        }
        if (isMute || lost.contains(connectionId)) {
            unanswered.incrementAndGet();
            return;
        }
        long correlationId = ReplySplitter.correlationId(frame, offset);
        if (RequestFrame.templateId(frame, offset) == LeaseTimeToLiveRequestDecoder.TEMPLATE_ID) {
            timeToLive(connectionId, correlationId);
            return;
        }
        if (RequestFrame.templateId(frame, offset) == ProbeRequestDecoder.TEMPLATE_ID) {
            error(connectionId, correlationId, ErrorCode.UNIMPLEMENTED, "a fake member confirms no reads", true);
            return;
        }
        boolean isRefused = isCutOff && RequestFrame.templateId(frame, offset) != MemberListRequestDecoder.TEMPLATE_ID;
        if (isRefused || refusals.get() > 0) {
            refusals.updateAndGet(count -> Math.max(0, count - 1));
            error(connectionId, correlationId, refusal.code(), refusal.text(), true);
            return;
        }
        serve(connectionId, correlationId, frame, offset, length);
    }

    private void serve(long connectionId, long correlationId, DirectBuffer frame, int offset, int length) {
        end = 0;
        sequence.wrap(frame, offset, length);
        sequence.next();
        switch (sequence.templateId()) {
            case RangeRequestDecoder.TEMPLATE_ID -> {
                if (swallows.get() > 0) {
                    swallows.decrementAndGet();
                } else {
                    reads.incrementAndGet();
                    rangeInChunks(connectionId, correlationId, select(), 0);
                }
                return;
            }
            case StatusRequestDecoder.TEMPLATE_ID -> status(correlationId);
            case MemberListRequestDecoder.TEMPLATE_ID -> {
                lists.incrementAndGet();
                send(connectionId, 0, cluster.list(buffer, correlationId, !isCutOff));
                return;
            }
            case LeaseKeepAliveRequestDecoder.TEMPLATE_ID -> {
                if (swallows.get() > 0) {
                    swallows.decrementAndGet();
                    return;
                }
                renewals.incrementAndGet();
                keepAlive(correlationId);
            }
            case OpenSessionRequestDecoder.TEMPLATE_ID ->
                end = cluster.openSession(
                        buffer,
                        correlationId,
                        sequence.decode(new OpenSessionRequestDecoder()).nonce());
            case LeaseRevokeRequestDecoder.TEMPLATE_ID -> {
                error(connectionId, correlationId, ErrorCode.NOT_FOUND, ApiError.LEASE_NOT_FOUND.text(), true);
                return;
            }
            case WatchCreateRequestDecoder.TEMPLATE_ID -> {
                watches.incrementAndGet();
                return;
            }
            case WatchCancelRequestDecoder.TEMPLATE_ID,
                    WatchProgressRequestDecoder.TEMPLATE_ID,
                    CloseSessionRequestDecoder.TEMPLATE_ID -> {
                return; // the client does not wait for a reply
            }
            default -> {
                synchronized (cluster) { // a retry may reach another member at the same time
                    end = cluster.recall(frame, offset, buffer);
                    if (end == 0) {
                        operation(correlationId);
                        cluster.remember(frame, offset, buffer, end);
                    }
                }
                buffer.putLong(MessageHeaderEncoder.ENCODED_LENGTH, correlationId);
                if (RequestFrame.templateId(buffer, 0) == ErrorReplyEncoder.TEMPLATE_ID) {
                    send(connectionId, 0, end);
                    return;
                }
            }
        }
        reply(connectionId, correlationId);
    }

    private void reply(long connectionId, long correlationId) {
        if (hangUps.get() > 0) {
            hangUps.decrementAndGet();
            if (isDemoted) {
                refusal = refusalOnReturn;
                refusals.set(Integer.MAX_VALUE);
            }
            link.close(connectionId, 0, "hung up");
            return;
        }
        if (overflows.get() > 0) {
            overflows.decrementAndGet();
            error(connectionId, correlationId, ErrorCode.RESOURCE_EXHAUSTED, "the reply is too long", false);
            return;
        }
        splitter.wrap(buffer, 0, end, 64 * 1024);
        while (splitter.next()) {
            send(connectionId, splitter.frameOffset(), splitter.frameLength());
        }
    }

    private void operation(long correlationId) {
        switch (sequence.templateId()) {
            case PutRequestDecoder.TEMPLATE_ID -> put(correlationId);
            case DeleteRangeRequestDecoder.TEMPLATE_ID -> delete(correlationId);
            case RangeRequestDecoder.TEMPLATE_ID -> {
                List<Map.Entry<Bytes, Bytes>> found = select();
                rangeReply(correlationId, found.size(), found.size(), false);
                found.forEach(this::pair);
            }
            case TxnRequestDecoder.TEMPLATE_ID -> txn(correlationId);
            case LeaseGrantRequestDecoder.TEMPLATE_ID -> grant(correlationId);
            default -> throw new IllegalStateException("message " + sequence.templateId());
        }
    }

    private void put(long correlationId) {
        puts.incrementAndGet();
        PutRequestDecoder request = new PutRequestDecoder();
        request.wrap(sequence.buffer(), sequence.bodyOffset(), sequence.blockLength(), sequence.version());
        boolean wantsPrevious = request.flags().previous();
        UnsafeBuffer view = new UnsafeBuffer(0, 0);
        request.wrapKey(view);
        Bytes key = bytes(view);
        request.wrapValue(view);
        Bytes previous = store.put(key, bytes(view));
        PutReplyEncoder reply = new PutReplyEncoder().wrapAndApplyHeader(buffer, end, header);
        reply.correlationId(correlationId).revision(++revision).raftTerm(cluster.term());
        reply.flags().clear().previous(wantsPrevious && previous != null);
        end = reply.limit();
        if (wantsPrevious && previous != null) {
            pair(Map.entry(key, previous));
        }
    }

    private void delete(long correlationId) {
        DeleteRangeRequestDecoder request = new DeleteRangeRequestDecoder();
        request.wrap(sequence.buffer(), sequence.bodyOffset(), sequence.blockLength(), sequence.version());
        boolean wantsPrevious = request.flags().previous();
        UnsafeBuffer view = new UnsafeBuffer(0, 0);
        request.wrapKey(view);
        Bytes key = bytes(view);
        request.wrapRangeEnd(view);
        List<Map.Entry<Bytes, Bytes>> found = select(key, bytes(view));
        found.forEach(entry -> store.remove(entry.getKey()));
        DeleteRangeReplyEncoder reply = new DeleteRangeReplyEncoder().wrapAndApplyHeader(buffer, end, header);
        reply.correlationId(correlationId).revision(++revision).raftTerm(2).deleted(found.size());
        reply.kvCount(wantsPrevious ? found.size() : 0);
        reply.flags().clear();
        end = reply.limit();
        if (wantsPrevious) {
            found.forEach(this::pair);
        }
    }

    private void txn(long correlationId) {
        TxnRequestDecoder request = new TxnRequestDecoder();
        request.wrap(sequence.buffer(), sequence.bodyOffset(), sequence.blockLength(), sequence.version());
        long compares = request.compareCount();
        long successes = request.successCount();
        long failures = request.failureCount();
        TxnReplyEncoder reply = new TxnReplyEncoder().wrapAndApplyHeader(buffer, end, header);
        reply.correlationId(correlationId).revision(revision + 1).raftTerm(2).replyCount(successes);
        reply.flags().clear().succeeded(true);
        end = reply.limit();
        for (long i = 0; i < compares; i++) {
            sequence.next();
        }
        for (long i = 0; i < successes; i++) {
            sequence.next();
            operation(0);
        }
        for (long i = 0; i < failures; i++) {
            sequence.next();
            sequence.skipParts();
        }
    }

    private void grant(long correlationId) {
        LeaseGrantRequestDecoder request = new LeaseGrantRequestDecoder();
        request.wrap(sequence.buffer(), sequence.bodyOffset(), sequence.blockLength(), sequence.version());
        LeaseGrantReplyEncoder reply = new LeaseGrantReplyEncoder().wrapAndApplyHeader(buffer, end, header);
        reply.correlationId(correlationId).revision(revision).raftTerm(2);
        reply.flags().clear();
        reply.leaseId(request.ttl()).ttl(request.ttl());
        end = reply.limit();
    }

    /** A lease's TTL in seconds equals its ID. */
    private void keepAlive(long correlationId) {
        LeaseKeepAliveRequestDecoder request = new LeaseKeepAliveRequestDecoder();
        request.wrap(sequence.buffer(), sequence.bodyOffset(), sequence.blockLength(), sequence.version());
        LeaseKeepAliveReplyEncoder reply = new LeaseKeepAliveReplyEncoder().wrapAndApplyHeader(buffer, end, header);
        reply.correlationId(correlationId).revision(revision).raftTerm(2);
        reply.flags().clear();
        reply.leaseId(request.leaseId()).ttl(request.leaseId());
        end = reply.limit();
    }

    /** Answers the client's check for a restore. Fake members share no revision, so it reports none. */
    private void timeToLive(long connectionId, long correlationId) {
        LeaseTimeToLiveReplyEncoder reply = new LeaseTimeToLiveReplyEncoder().wrapAndApplyHeader(buffer, 0, header);
        buffer.setMemory(MessageHeaderEncoder.ENCODED_LENGTH, LeaseTimeToLiveReplyEncoder.BLOCK_LENGTH, (byte) 0);
        reply.correlationId(correlationId).ttl(-1);
        send(connectionId, 0, reply.limit());
    }

    private void status(long correlationId) {
        StatusReplyEncoder reply = new StatusReplyEncoder().wrapAndApplyHeader(buffer, end, header);
        reply.correlationId(correlationId).revision(revision).raftTerm(2);
        reply.flags().clear();
        reply.leaderId(5)
                .raftIndex(9)
                .raftAppliedIndex(8)
                .dbLength(4096)
                .dbLengthInUse(1024)
                .dbQuota(0);
        reply.compactRevision(-1).keyCount(store.size());
        reply.serverVersion("0.0.1").storageVersion("1").errors("etcdserver: no leader\nNOSPACE");
        end = reply.limit();
    }

    private void rangeInChunks(long connectionId, long correlationId, List<Map.Entry<Bytes, Bytes>> found, int first) {
        int last = Math.min(found.size(), first + RANGE_CHUNK);
        boolean isPartial = last < found.size();
        if (isReading && !isPartial) {
            ends.add(() -> rangeInChunks(connectionId, correlationId, found, first));
            return;
        }
        end = 0;
        rangeReply(correlationId, last - first, found.size(), isPartial);
        found.subList(first, last).forEach(this::pair);
        send(connectionId, 0, end);
        if (isPartial) {
            rangeInChunks(connectionId, correlationId, found, last);
        }
    }

    private void rangeReply(long correlationId, int pairs, int count, boolean isPartial) {
        RangeReplyEncoder reply = new RangeReplyEncoder().wrapAndApplyHeader(buffer, end, header);
        reply.correlationId(correlationId).revision(revision).raftTerm(2).kvCount(pairs);
        reply.count(isPartial ? 0 : count);
        reply.flags().clear().partial(isPartial);
        end = reply.limit();
    }

    private List<Map.Entry<Bytes, Bytes>> select() {
        RangeRequestDecoder request = new RangeRequestDecoder();
        request.wrap(sequence.buffer(), sequence.bodyOffset(), sequence.blockLength(), sequence.version());
        UnsafeBuffer view = new UnsafeBuffer(0, 0);
        request.wrapKey(view);
        Bytes key = bytes(view);
        request.wrapRangeEnd(view);
        return select(key, bytes(view));
    }

    private List<Map.Entry<Bytes, Bytes>> select(Bytes key, Bytes rangeEnd) {
        if (rangeEnd.isEmpty()) {
            Bytes value = store.get(key);
            return value == null ? List.of() : List.of(Map.entry(key, value));
        }
        if (rangeEnd.equals(Bytes.ZERO)) {
            return new ArrayList<>(store.tailMap(key).entrySet());
        }
        return new ArrayList<>(store.subMap(key, rangeEnd).entrySet());
    }

    private void pair(Map.Entry<Bytes, Bytes> entry) {
        KeyValueEncoder pair = new KeyValueEncoder().wrapAndApplyHeader(buffer, end, header);
        pair.createRevision(2).modRevision(3).version(4).lease(0);
        byte[] key = entry.getKey().array();
        byte[] value = entry.getValue().array();
        pair.putKey(key, 0, key.length).putValue(value, 0, value.length);
        end = pair.limit();
    }

    private void error(long connectionId, long correlationId, ErrorCode code, String text, boolean notApplied) {
        ErrorReplyEncoder reply = new ErrorReplyEncoder().wrapAndApplyHeader(buffer, 0, header);
        reply.correlationId(correlationId).revision(revision).raftTerm(2);
        reply.flags().clear().notApplied(notApplied).applied(!notApplied);
        reply.code(code).text(text);
        send(connectionId, 0, reply.limit());
    }

    void refuseOnce(ApiError error) {
        refusal = error;
        refusals.set(1);
    }

    void refuseAll(ErrorCode code) {
        assert code == ErrorCode.UNAVAILABLE;
        refusals.set(Integer.MAX_VALUE);
    }

    private void send(long connectionId, int offset, int length) {
        if (!backlog.isEmpty() || link.send(connectionId, buffer, offset, length) == SendResult.BACK_PRESSURED) {
            byte[] copy = new byte[length];
            buffer.getBytes(offset, copy);
            backlog.add(new Object[] {connectionId, new UnsafeBuffer(copy)});
        }
    }

    private int sendBacklog() {
        int count = 0;
        while (!backlog.isEmpty()) {
            DirectBuffer reply = (DirectBuffer) backlog.peek()[1];
            if (link.send((Long) backlog.peek()[0], reply, 0, reply.capacity()) == SendResult.BACK_PRESSURED) {
                break;
            }
            backlog.poll();
            count++;
        }
        return count;
    }

    private static Bytes bytes(DirectBuffer view) {
        byte[] copy = new byte[view.capacity()];
        view.getBytes(0, copy);
        return Bytes.of(copy);
    }
}
