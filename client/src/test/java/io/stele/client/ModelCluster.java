package io.stele.client;

import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.client.internal.Network;
import io.stele.client.internal.Scheduler;
import io.stele.protocol.ApiError;
import io.stele.protocol.HeapBuffer;
import io.stele.protocol.ReplySplitter;
import io.stele.protocol.RequestFrame;
import io.stele.protocol.TimelineMark;
import io.stele.protocol.codec.ErrorReplyEncoder;
import io.stele.protocol.codec.KeyValueEncoder;
import io.stele.protocol.codec.LeaseKeepAliveReplyEncoder;
import io.stele.protocol.codec.LeaseKeepAliveRequestDecoder;
import io.stele.protocol.codec.LeaseTimeToLiveReplyEncoder;
import io.stele.protocol.codec.LeaseTimeToLiveRequestDecoder;
import io.stele.protocol.codec.MemberListRequestDecoder;
import io.stele.protocol.codec.MessageHeaderDecoder;
import io.stele.protocol.codec.MessageHeaderEncoder;
import io.stele.protocol.codec.PingReplyEncoder;
import io.stele.protocol.codec.PingRequestDecoder;
import io.stele.protocol.codec.ProbeReplyEncoder;
import io.stele.protocol.codec.ProbeRequestDecoder;
import io.stele.protocol.codec.PutReplyEncoder;
import io.stele.protocol.codec.PutRequestDecoder;
import io.stele.protocol.codec.RangeReplyDecoder;
import io.stele.protocol.codec.RangeReplyEncoder;
import io.stele.protocol.codec.RangeRequestDecoder;
import io.stele.protocol.codec.WatchCancelRequestDecoder;
import io.stele.protocol.codec.WatchCanceledReplyEncoder;
import io.stele.protocol.codec.WatchCreateRequestDecoder;
import io.stele.protocol.codec.WatchCreatedReplyEncoder;
import io.stele.protocol.codec.WatchEventEncoder;
import io.stele.protocol.codec.WatchEventsEncoder;
import io.stele.protocol.codec.WatchProgressReplyEncoder;
import io.stele.protocol.codec.WatchProgressRequestDecoder;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Members in virtual time, which have only a term and a revision. A read returns its revision, and one value. Every
 * watch gets one event for each revision.
 */
final class ModelCluster implements Scheduler {
    static final long MS = 1_000_000;

    /** A long frame arrives in pieces of this length. */
    private static final int PIECE_LENGTH = 16 * 1024;

    private record Event(long atNs, long order, Runnable task) {}

    /** One member. Its ID is its port. */
    static final class Node {
        final int id;
        long term = 1;
        long revision = 100;
        long clusterId = 7;
        TimelineMark timeline = new TimelineMark(1, 0, 0, false);

        // One way, to the client and to the leader:
        long delayNs = 10 * MS;
        long peerDelayNs = 10 * MS;

        int leaderId = 1;
        boolean lags;
        boolean isMute;
        boolean dropsReads;

        /** Only its I/O threads answer: probes, and the reads that need no read index. */
        boolean hangs;

        boolean deniesReads;
        boolean isOverloaded;
        boolean isDown;
        boolean isCutOff;
        boolean isLearner;
        boolean isReplica;
        boolean isRemoved;

        /** How much longer than a round trip a handshake takes. */
        long handshakeNs;

        /** Until then, requests wait in its sockets. */
        long pausedUntilNs;

        int putCount;
        int dialCount;
        int probeCount;
        int readCount;

        Node(int id) {
            this.id = id;
        }
    }

    final List<Node> nodes = new ArrayList<>();
    final SplittableRandom random;
    Node leader;
    boolean hasQuorum = true;

    /** The linearizable reads that a member had to confirm itself. */
    int readIndexCount;

    /** The requests without data for a read index. */
    int confirmationCount;

    int valueLength;

    /** Of every lease, in seconds. */
    int ttl = 15;

    /** The lengths of the puts, in the order in which they have reached the leader. */
    final List<Integer> putLengths = new ArrayList<>();

    /** The values that members have sent. */
    int valueCount;

    /** What each connection carries to the client; 0 for no limit. */
    long bytesPerSecond;

    private final PriorityQueue<Event> events =
            new PriorityQueue<>(Comparator.comparingLong(Event::atNs).thenComparingLong(Event::order));
    private final List<Wire> wires = new ArrayList<>();
    private long nowNs;
    private long eventCount;

    ModelCluster(int size, long seed) {
        random = new SplittableRandom(seed);
        for (int id = 1; id <= size; id++) {
            nodes.add(new Node(id));
        }
        leader = nodes.get(0);
    }

    ClientContext context() {
        return lightContext().followLeader(true);
    }

    /** With the default routing. */
    ClientContext lightContext() {
        ClientContext context = new ClientContext()
                .endpoints("127.0.0.1:1,127.0.0.1:2")
                .connectLazily(true)
                .directCallbacks(true)
                .exactlyOnce(false);
        context.settings.scheduler = this;
        context.settings.threads = this;
        context.settings.networks = Sockets::new;
        return context;
    }

    /** Commits a write. The members that lag, or are in an earlier term, do not learn of it. */
    void write() {
        leader.revision++;
        nodes.stream()
                .filter(node -> !node.lags && node.term == leader.term)
                .forEach(node -> node.revision = leader.revision);
        wires.forEach(Wire::sendEvents);
    }

    /** A bare quorum elects this member. The others, which may include the old leader, do not learn of it. */
    void elect(int index) {
        long term = leader.term + 1;
        nodes.get(index).revision = leader.revision;
        leader = nodes.get(index);
        for (int i = 0; i <= nodes.size() / 2; i++) {
            nodes.get((index + i) % nodes.size()).term = term;
            nodes.get((index + i) % nodes.size()).leaderId = leader.id;
        }
    }

    void heal(Node node) {
        node.term = leader.term;
        node.leaderId = leader.id;
        node.revision = leader.revision;
        node.lags = false;
        node.isMute = false;
        node.dropsReads = false;
        node.hangs = false;
        node.deniesReads = false;
        node.isDown = false;
        node.isCutOff = false;
    }

    /** The round trip from the leader to the follower that completes its quorum. */
    long quorumNs() {
        return 2
                * nodes.stream()
                        .filter(node -> node != leader)
                        .mapToLong(node -> node.peerDelayNs)
                        .sorted()
                        .toArray()[nodes.size() / 2 - 1];
    }

    long connectionCount(Node node) {
        return wires.stream().filter(wire -> wire.node == node).count();
    }

    /** The watches that the members have. */
    int watchCount() {
        return wires.stream().mapToInt(wire -> wire.watches.size()).sum();
    }

    /** The member has no leader, and ends its watches. */
    void cutOff(Node node) {
        node.isCutOff = true;
        wires.stream().filter(wire -> wire.node == node).forEach(Wire::endWatches);
    }

    /** The connections stay open, but carry nothing any more. */
    void forgetConnections() {
        wires.forEach(wire -> wire.isForgotten = true);
    }

    void sendBusy(Node node) {
        List.copyOf(wires).stream().filter(wire -> wire.node == node).forEach(wire -> wire.receiver.onBusy());
    }

    int timerCount() {
        return events.size();
    }

    void disconnect(Node node) {
        List.copyOf(wires).stream().filter(wire -> wire.node == node).forEach(Wire::close);
    }

    @Override
    public long nanoTime() {
        return nowNs;
    }

    @Override
    public long random(long origin, long bound) {
        return random.nextLong(origin, bound);
    }

    @Override
    public void execute(Runnable task) {
        after(0, task);
    }

    @Override
    public Runnable schedule(Runnable task, long delayNs) {
        Event event = new Event(nowNs + delayNs, eventCount++, task);
        events.add(event);
        return () -> events.remove(event);
    }

    @Override
    public void park(long durationNs) {
        await(delay(durationNs));
    }

    @Override
    public void await(CompletableFuture<?> future) {
        long limitNs = nowNs + 600_000 * MS;
        while (!future.isDone()) {
            Event event = events.remove();
            nowNs = event.atNs;
            assertTrue(nowNs < limitNs, "a request never ends");
            event.task.run();
        }
    }

    @Override
    public <T> T join(CompletableFuture<T> future) {
        await(future);
        return BlockingClient.await(future);
    }

    private final class Sockets implements Network {
        private final List<Wire> own = new ArrayList<>();

        @Override
        public void open(String host, int port, boolean isTls, Receiver receiver) {
            Node node = nodes.get(port - 1);
            if (node.isDown) {
                after(2 * node.delayNs, () -> receiver.onClosed("connection refused"));
                return;
            }
            node.dialCount++;
            after(2 * node.delayNs + node.handshakeNs, () -> {
                Wire wire = new Wire(node, receiver);
                wires.add(wire);
                own.add(wire);
                receiver.onOpen(wire, wire.identity());
            });
        }

        @Override
        public void execute(Runnable task) {
            after(0, task);
        }

        @Override
        public void schedule(Runnable task, long delayNs) {
            after(delayNs, task);
        }

        @Override
        public boolean inNetworkThread() {
            return true;
        }

        @Override
        public void close() {
            own.forEach(Wire::close);
        }
    }

    private final class Wire implements Network.Link {
        private final Node node;
        private final Network.Receiver receiver;
        private final MessageHeaderEncoder header = new MessageHeaderEncoder();

        /** The next revision of each watch. */
        private final Map<Long, Long> watches = new TreeMap<>();

        private long requestNs;
        private long replyNs;
        private long busyNs;
        private boolean needsQuorum;
        private boolean isForgotten;
        private TimelineMark told;

        Wire(Node node, Network.Receiver receiver) {
            this.node = node;
            this.receiver = receiver;
        }

        Network.Server identity() {
            told = node.timeline;
            return new Network.Server(node.clusterId, node.id, 1 << 20, told);
        }

        @Override
        public void send(byte[] frame) {
            requestNs = Math.max(Math.max(requestNs, node.pausedUntilNs), nowNs + node.delayNs);
            after(requestNs - nowNs, () -> serve(new HeapBuffer(frame)));
        }

        private void serve(HeapBuffer request) {
            HeapBuffer reply = new HeapBuffer();
            needsQuorum = false;
            int length = answer(request, reply);
            boolean needsNode =
                    needsQuorum || RequestFrame.templateId(request, 0) == MemberListRequestDecoder.TEMPLATE_ID;
            if (length == 0 || isForgotten || node.isMute || (node.hangs && needsNode)) {
                return;
            }
            new PutReplyEncoder()
                    .wrap(reply, MessageHeaderEncoder.ENCODED_LENGTH)
                    .correlationId(ReplySplitter.correlationId(request, 0))
                    .revision(node.revision)
                    .raftTerm(node.term);
            if (needsQuorum) {
                after(quorumNs(), () -> transmit(reply, length));
            } else {
                transmit(reply, length);
            }
        }

        private void transmit(HeapBuffer reply, int length) {
            Network.Server news = node.timeline.equals(told) || node.timeline.isPending() ? null : identity();
            valueCount += RequestFrame.templateId(reply, 0) == RangeReplyDecoder.TEMPLATE_ID ? 1 : 0;
            for (int left = length; left > 0; left -= PIECE_LENGTH) {
                boolean isLast = left <= PIECE_LENGTH;
                busyNs = Math.max(busyNs, nowNs)
                        + (bytesPerSecond == 0 ? 0 : Math.min(left, PIECE_LENGTH) * MS * 1000 / bytesPerSecond);
                replyNs = Math.max(replyNs, busyNs + node.delayNs);
                after(replyNs - nowNs, () -> {
                    if (wires.contains(this) && isLast && news != null) {
                        receiver.onTimeline(news);
                    }
                    if (wires.contains(this) && isLast) {
                        receiver.onReply(reply, 0, length);
                    } else if (wires.contains(this)) {
                        receiver.onReceiving(-1);
                    }
                });
            }
        }

        private int overloaded(HeapBuffer reply) {
            ErrorReplyEncoder error = new ErrorReplyEncoder().wrapAndApplyHeader(reply, 0, header);
            error.code(ApiError.OVERLOADED.code())
                    .flags()
                    .clear()
                    .notApplied(true)
                    .more(true);
            return error.text("any words").limit();
        }

        private int answer(HeapBuffer request, HeapBuffer reply) {
            return switch (RequestFrame.templateId(request, 0)) {
                case ProbeRequestDecoder.TEMPLATE_ID -> probe(reply);
                case RangeRequestDecoder.TEMPLATE_ID -> read(request, reply);
                case MemberListRequestDecoder.TEMPLATE_ID -> {
                    FakeCluster list = new FakeCluster();
                    nodes.stream()
                            .filter(member -> !member.isRemoved)
                            .forEach(member -> list.add(member.id, "127.0.0.1:" + member.id));
                    nodes.stream().filter(member -> member.isReplica).forEach(member -> list.markReplica(member.id));
                    list.leader(node.leaderId);
                    yield list.list(reply, 0, hasQuorum && !node.isCutOff);
                }
                case PingRequestDecoder.TEMPLATE_ID ->
                    new PingReplyEncoder().wrapAndApplyHeader(reply, 0, header).limit();
                case LeaseKeepAliveRequestDecoder.TEMPLATE_ID ->
                    confirmed(
                            reply,
                            new LeaseKeepAliveReplyEncoder()
                                    .wrapAndApplyHeader(reply, 0, header)
                                    .ttl(ttl)
                                    .limit());
                case PutRequestDecoder.TEMPLATE_ID -> {
                    node.putCount++;
                    if (node.isOverloaded) {
                        yield overloaded(reply);
                    }
                    after(node == leader ? 0 : node.peerDelayNs, () -> putLengths.add(request.capacity()));
                    if (!node.hangs) {
                        write();
                    }
                    yield confirmed(
                            reply,
                            new PutReplyEncoder()
                                    .wrapAndApplyHeader(reply, 0, header)
                                    .limit());
                }
                case LeaseTimeToLiveRequestDecoder.TEMPLATE_ID -> {
                    confirmationCount++;
                    yield confirmed(
                            reply,
                            new LeaseTimeToLiveReplyEncoder()
                                    .wrapAndApplyHeader(reply, 0, header)
                                    .limit());
                }
                case WatchCreateRequestDecoder.TEMPLATE_ID -> createWatch(request, reply);
                case WatchCancelRequestDecoder.TEMPLATE_ID -> {
                    long watchId = new WatchCancelRequestDecoder()
                            .wrapAndApplyHeader(request, 0, new MessageHeaderDecoder())
                            .watchId();
                    watches.remove(watchId);
                    yield canceled(reply, watchId, "");
                }
                case WatchProgressRequestDecoder.TEMPLATE_ID -> {
                    sendEvents();
                    yield new WatchProgressReplyEncoder()
                            .wrapAndApplyHeader(reply, 0, header)
                            .synced((short) 1)
                            .limit();
                }
                default -> throw new AssertionError("unexpected request");
            };
        }

        private int createWatch(HeapBuffer request, HeapBuffer reply) {
            if (node.isCutOff) {
                return error(reply, ApiError.NO_LEADER);
            }
            var create = new WatchCreateRequestDecoder().wrapAndApplyHeader(request, 0, new MessageHeaderDecoder());
            long first = create.startRevision() == 0 ? node.revision + 1 : create.startRevision();
            assertNull(watches.put(create.watchId(), first), "the watch ID is in use");
            after(0, this::sendEvents);
            return new WatchCreatedReplyEncoder()
                    .wrapAndApplyHeader(reply, 0, header)
                    .watchId(create.watchId())
                    .limit();
        }

        private int canceled(HeapBuffer reply, long watchId, String reason) {
            return new WatchCanceledReplyEncoder()
                    .wrapAndApplyHeader(reply, 0, header)
                    .watchId(watchId)
                    .reason(reason)
                    .limit();
        }

        void endWatches() {
            for (long watchId : watches.keySet()) {
                HeapBuffer frame = new HeapBuffer();
                transmit(frame, canceled(frame, watchId, ApiError.NO_LEADER.text()));
            }
            watches.clear();
        }

        /** Watches at the same revision share a frame. */
        void sendEvents() {
            while (!watches.isEmpty() && !isForgotten && !node.isMute) {
                long revision = Collections.min(watches.values());
                if (revision > node.revision) {
                    return;
                }
                ByteBuffer ids =
                        ByteBuffer.allocate(Long.BYTES * watches.size()).order(ByteOrder.LITTLE_ENDIAN);
                watches.forEach((watchId, next) -> {
                    if (next == revision) {
                        ids.putLong(watchId);
                    }
                });
                watches.replaceAll((watchId, next) -> Math.max(next, revision + 1));
                HeapBuffer frame = new HeapBuffer();
                int offset = new WatchEventsEncoder()
                        .wrapAndApplyHeader(frame, 0, header)
                        .revision(revision)
                        .eventCount(1)
                        .putWatchIds(ids.array(), 0, ids.position())
                        .limit();
                int length = new WatchEventEncoder()
                        .wrapAndApplyHeader(frame, offset, header)
                        .modRevision(revision)
                        .putKey(new byte[1], 0, 1)
                        .putValue(new byte[valueLength], 0, valueLength)
                        .limit();
                transmit(frame, length);
            }
        }

        private int probe(HeapBuffer reply) {
            node.probeCount++;
            ByteBuffer voters = ByteBuffer.allocate(Long.BYTES * nodes.size()).order(ByteOrder.LITTLE_ENDIAN);
            if (node.leaderId == node.id && hasQuorum) {
                nodes.forEach(voter -> voters.putLong(voter.id));
            }
            return new ProbeReplyEncoder()
                    .wrapAndApplyHeader(reply, 0, header)
                    .memberId(node.id)
                    .commitIndex(node.revision)
                    .confirms((short) 1)
                    .putVoters(voters.array(), 0, voters.position())
                    .limit();
        }

        private int read(HeapBuffer request, HeapBuffer reply) {
            node.readCount++;
            if (node.dropsReads || node.deniesReads) {
                return node.dropsReads ? 0 : error(reply, ApiError.PERMISSION_DENIED);
            }
            int offset = new RangeReplyEncoder()
                    .wrapAndApplyHeader(reply, 0, header)
                    .kvCount(1)
                    .count(1)
                    .limit();
            int length = new KeyValueEncoder()
                    .wrapAndApplyHeader(reply, offset, header)
                    .putKey(new byte[1], 0, 1)
                    .putValue(new byte[valueLength], 0, valueLength)
                    .limit();
            if (new RangeRequestDecoder()
                    .wrapAndApplyHeader(request, 0, new MessageHeaderDecoder())
                    .flags()
                    .serializable()) {
                return length;
            }
            readIndexCount++;
            return confirmed(reply, length);
        }

        private int confirmed(HeapBuffer reply, int length) {
            needsQuorum = true;
            if (node.isLearner) {
                return error(reply, ApiError.NOT_FOR_LEARNER);
            }
            if (node.isReplica && node.isCutOff) {
                return error(reply, ApiError.REPLICA_BEHIND);
            }
            if (!hasQuorum || node.isCutOff || node.term != leader.term) {
                if (hasQuorum && !node.hangs && node.leaderId == node.id) { // its heartbeats meet the later term
                    heal(node);
                }
                return error(reply, ApiError.NO_LEADER);
            }
            node.revision = leader.revision;
            return length;
        }

        private int error(HeapBuffer reply, ApiError error) {
            ErrorReplyEncoder encoder = new ErrorReplyEncoder().wrapAndApplyHeader(reply, 0, header);
            encoder.flags().clear().learner(error == ApiError.REPLICA_BEHIND);
            return encoder.code(error.code()).text(error.text()).limit();
        }

        @Override
        public void credentials(String token) {
            throw new AssertionError("the model has no users");
        }

        @Override
        public void close() {
            if (wires.remove(this)) {
                receiver.onClosed("closed");
            }
        }
    }
}
