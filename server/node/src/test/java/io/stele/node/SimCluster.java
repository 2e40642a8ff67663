package io.stele.node;

import io.stele.consensus.RaftConfig;
import io.stele.consensus.RaftTrace;
import io.stele.consensus.Role;
import io.stele.index.KeyIndex;
import io.stele.machine.FeatureLevel;
import io.stele.machine.StateMachine;
import io.stele.machine.model.Reply;
import io.stele.machine.model.ReplyCodec;
import io.stele.machine.model.Request;
import io.stele.machine.model.RequestCodec;
import io.stele.machine.record.MachineLimits;
import io.stele.machine.record.MemberRecord;
import io.stele.node.diagnostics.RequestTraces;
import io.stele.node.log.NodeIdentity;
import io.stele.node.peer.Joining;
import io.stele.node.platform.BackgroundBudget.Task;
import io.stele.node.recovery.rules.KeptMember;
import io.stele.node.recovery.rules.TimelineQuery;
import io.stele.node.sim.SimHost;
import io.stele.node.sim.SimThread;
import io.stele.node.sim.Testbed;
import io.stele.node.sim.Wiring;
import io.stele.node.snapshot.BackupContext;
import io.stele.protocol.codec.ErrorReplyDecoder;
import io.stele.protocol.codec.MemberOperation;
import io.stele.protocol.codec.MessageHeaderDecoder;
import io.stele.protocol.codec.MessageHeaderEncoder;
import io.stele.protocol.codec.MetricsReplyDecoder;
import io.stele.protocol.codec.MetricsRequestEncoder;
import io.stele.protocol.codec.RangeReplyDecoder;
import io.stele.protocol.codec.StatusReplyDecoder;
import io.stele.settings.AutoCompaction;
import io.stele.settings.ClusterConfig;
import io.stele.settings.InitialMember;
import io.stele.settings.ListenUrl;
import io.stele.settings.MemberRules;
import io.stele.settings.ServerConfig;
import io.stele.storage.file.sim.DiskFault;
import io.stele.storage.file.sim.FaultPlan;
import io.stele.storage.file.sim.SimCrash;
import io.stele.storage.file.sim.SimDisk;
import io.stele.transport.peer.PeerAddress;
import io.stele.transport.peer.PeerLink;
import io.stele.transport.peer.PeerLinkContext;
import io.stele.transport.peer.sim.SimPeerFaults;
import io.stele.transport.peer.sim.SimPeerNetwork;
import io.stele.transport.server.port.Caller;
import io.stele.transport.server.sim.SimClient;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Drives a {@link Testbed} from a script: in rounds of 1 ms, with one client at each member. */
public final class SimCluster implements AutoCloseable {
    private static final long ROUND_NS = 1_000_000;
    private static final int ROUNDS_MAX = 20_000;

    /** One member, across its restarts. */
    public final class Member {
        public final String name;
        public final SimHost host;
        public final SimDisk disk;

        /** The process that this driver steps; null while there is none. */
        public Node node;

        public RequestTraces traces;
        private SimClient client;
        private int incarnation;

        /** Added to its seeds, so that it does not repeat the boot IDs of a member of another cluster. */
        long seedOffset;

        /** The duration of an fsync. */
        public long fsyncNs;

        /** The feature level of the member's release, from its next start. */
        public int featureLevel = FeatureLevel.CURRENT;

        /** Its --feature-level-max, from its next start. */
        public int featureLevelMax = FeatureLevel.CURRENT;

        public int walSegmentBytes = 64 * 1024;

        /** Changes its state machine's limits, from its next start. */
        UnaryOperator<MachineLimits> limits = UnaryOperator.identity();

        long leaseCheckpointMs = new NodeContext().leaseCheckpointMs;

        /** Its --leader-priority, from its next start. */
        public int leaderPriority = RaftConfig.LEADER_PRIORITY_DEFAULT;

        /** False for the host of a plain replica, from its next start. */
        boolean hasClusterKeys = true;

        private long nextFsyncNs;

        /** Simulated time per key removal, during which the other members keep running. */
        public long removalNs;

        /** Runs within the apply that deletes a key. */
        Runnable duringRemoval = () -> {};

        /** Runs within a read that looks up a key. */
        public Runnable duringLookup = () -> {};

        /** The peer addresses that this member has configured. */
        public final Map<Long, PeerAddress> addresses = new HashMap<>();

        /** The peers that are about to tell this member that they reach another process with its ID. */
        public final Queue<Long> duplicateReports = new ArrayDeque<>();

        /** Simulated time per applied put. */
        public long updateNs;

        /** Simulated time per key lookup. */
        public long lookupNs;

        /** How long each step of a checkpoint takes until its root is durable. */
        public long checkpointStepNs;

        private long nextCheckpointStepNs;

        /** The process is paused. */
        public long pausedUntilNs;

        /** CPU time of the node's thread. */
        public long cpuNs;

        /** How much of the WAL's end is read without verification. */
        int walFreshBytes = 1024;

        /** Its backup directory does not answer. */
        public boolean isBackupHanging;

        /** The host of its advertised peer URL, from its next start. */
        public String peerHost;

        /** Whether the node runs only at its own deadlines, as an idle one does. No input wakes it. */
        public boolean sleepsAsPlanned;

        /** Unless null, its starts follow a request of {@code stele recover} that keeps these members. */
        List<KeptMember> keptMembers;

        /** Whether the sweep has always used up its share of the time. That share applies unless the node is idle. */
        boolean isSweepShareSpent;

        private long wakeNs;

        Member(SimHost host) {
            this.host = host;
            name = host.name();
            disk = host.disk();
            peerHost = name;
        }

        public void start() {
            node = host.start(nextContext(), new Wiring() {
                @Override
                public KeyIndex index(KeyIndex index) {
                    return new SlowIndex(index, Member.this::onLookup, () -> nowNs += updateNs, Member.this::onRemoval);
                }

                @Override
                public PeerLink peers(PeerLink link) {
                    return new GarblingPeers(
                            link,
                            addresses,
                            frame -> garbler.accept(frame),
                            peer -> peerHost.equals(name) || networkFaults.isConnected(peer, host.memberId()),
                            duplicateReports);
                }
            });
            client = host.connect();
        }

        /** Returns whether the start was cut off at that change of the disk. */
        public boolean startUntilStep(int step) {
            int[] remaining = {step};
            disk.plan((call, operation, name) -> remaining[0]-- == 0 ? DiskFault.CRASH_INSIDE : DiskFault.NONE);
            try {
                start();
                return false;
            } catch (SimCrash e) {
                return true;
            } finally {
                disk.plan(FaultPlan.NONE);
            }
        }

        /** A start that ends before the member has met a peer. */
        public void failStart() {
            host.failStart(nextContext(), Wiring.DIRECT);
        }

        private NodeContext nextContext() {
            incarnation++;
            return new NodeContext()
                    .config(config(name, peerHost, host.flags(forcesNew)).withFeatureLevelMax(featureLevelMax))
                    .featureLevel(featureLevel)
                    .recovers(keptMembers != null)
                    .keptMembers(keptMembers == null ? List.of() : keptMembers)
                    .machine(limits)
                    .leaseCheckpointMs(leaseCheckpointMs)
                    .hasClusterKeys(hasClusterKeys)
                    .leaderPriority(leaderPriority)
                    .timelineQuery(timelineQuery)
                    .trace(trace)
                    .requestTraces(traces)
                    .backup(backups.apply(name))
                    .clock(() -> nowNs)
                    .cpuClock(() -> cpuNs)
                    .seed(seedOffset + 1000L * incarnation + name.hashCode())
                    .log(log -> log.segmentLength(walSegmentBytes)
                            .headerCount(256)
                            .spareSegmentMax(1)
                            .freshBytes(walFreshBytes))
                    .pages(pages -> pages.regionBytes(1024 * 1024))
                    .checkpointBytes(256 * 1024)
                    .reserveBytes(reserveBytes)
                    .ballastBytes(ballastBytes)
                    .walRetainedBytes(walRetainedBytes);
        }

        void round() {
            if (node != null && nowNs >= pausedUntilNs) {
                if (isSweepShareSpent) {
                    node.state().storageFigures().budget().charge(Task.SWEEP, nowNs, nowNs + ROUND_NS);
                }
                if (!sleepsAsPlanned || nowNs >= wakeNs) {
                    host.step(SimThread.NODE);
                    wakeNs = nowNs + node.nodeAgent().sleepNs();
                }
                if (nowNs >= nextFsyncNs && host.step(SimThread.SYNC) > 0) {
                    nextFsyncNs = nowNs + fsyncNs;
                }
                host.step(SimThread.SPACE);
                host.step(SimThread.WRITER);
                if (!isBackupHanging) {
                    host.step(SimThread.BACKUP);
                }
                if (nowNs >= nextCheckpointStepNs && host.step(SimThread.CHECKPOINT) > 0) {
                    boolean isWriting = node.checkpointAgent().progress() < 1;
                    nextCheckpointStepNs = nowNs + (isWriting ? checkpointStepNs : 0);
                }
            }
        }

        /** Stalls the sync agent for this long. */
        public void pauseFsync(long ns) {
            nextFsyncNs = nowNs + ns;
        }

        private void onLookup() {
            nowNs += lookupNs;
            duringLookup.run();
        }

        private void onRemoval() {
            duringRemoval.run();
            if (removalNs > 0) {
                nowNs += removalNs;
                members.stream().filter(member -> member != this).forEach(Member::round);
            }
        }

        /** Kills the process. */
        public void kill() {
            host.kill();
            node = null;
        }

        /** Stops the process cleanly. */
        public void stop() {
            host.stop();
            node = null;
        }

        /** Stops the process cleanly and starts it again. */
        public void restart() {
            stop();
            start();
        }

        /** Restarts as after {@code stele recover}, which has compared the logs of these running members. */
        public void recover(List<Member> kept, Member... promoted) {
            if (node != null) {
                stop();
            }
            keptMembers = kept.stream()
                    .map(each -> each.host.compare(List.of(promoted).contains(each)))
                    .toList();
            start();
            keptMembers = null;
        }

        /** Waits until a recovery has kept this member, and restarts it as its process does. */
        public void follow() {
            until(name + " is kept", () -> node.isKept() && node.status().removed());
            restart();
        }

        /** The lines of its status, as /health asks. A member that may have lost a change of access refuses others. */
        public String errors() {
            SimClient probe = connect();
            probe.caller(Caller.PROBE);
            probe.send(requests.buffer(), 0, requests.status().withId(++lastCorrelationId));
            StatusReplyDecoder reply =
                    new StatusReplyDecoder().wrapAndApplyHeader(next(probe), 0, new MessageHeaderDecoder());
            reply.skipServerVersion();
            reply.skipStorageVersion();
            return reply.errors();
        }

        /** Kills the process and starts it again. */
        public void killAndStart() {
            kill();
            start();
        }

        /** Drops the member's client without a disconnect. */
        public void cut() {
            client.cut();
        }

        public void callAs(Caller caller) {
            client.caller(caller);
        }

        /** Connects another client. */
        public SimClient connect() {
            return host.connect();
        }

        public boolean isLeader() {
            return node != null
                    && node.raft().role() == Role.LEADER
                    && node.raft().hasCommittedInTerm();
        }

        public StateMachine machine() {
            return node.machine();
        }

        public long id() {
            return node.identity().memberId();
        }

        /** The ID of the member at a host, according to this member's list. */
        public long idOf(String host) {
            return node.machine().members().members().stream()
                    .filter(member -> member.peerUrls().get(0).contains(host + ":"))
                    .mapToLong(MemberRecord::memberId)
                    .findFirst()
                    .orElseThrow();
        }

        public void put(long correlationId, String key, String value) {
            send(requests.buffer(), requests.encode(Request.put(key, value), correlationId));
        }

        public void get(long correlationId, String key, boolean serializable) {
            Request get = new Request.Range(key, "", 0, 0, 0, 0, 0, 0, 0, 0, false, false, serializable);
            send(requests.buffer(), requests.encode(get, correlationId));
        }

        /** Requests a membership change; the result is {@code ok} or an error. */
        public String change(MemberOperation operation, long memberId, String peerUrls) {
            sendChange(++lastCorrelationId, operation, memberId, peerUrls);
            return answer();
        }

        void sendChange(long correlationId, MemberOperation operation, long memberId, String peerUrls) {
            requests.memberChange(operation, memberId, List.of(peerUrls), List.of());
            send(requests.buffer(), requests.withId(correlationId));
        }

        public String moveLeader(long target) {
            return sendNow(requests.buffer(), requests.moveLeader(target).withId(++lastCorrelationId));
        }

        /** Sends a request and waits for the complete reply. */
        public Reply ask(Request request) {
            send(requests.buffer(), requests.encode(request, ++lastCorrelationId));
            return awaitReply();
        }

        public Reply awaitReply() {
            DirectBuffer answer = answerFrame();
            return new ReplyCodec().decode(answer, 0, answer.capacity());
        }

        /** Sends a request as it is. */
        public void send(DirectBuffer request, int length) {
            client.send(request, 0, length);
        }

        /** Sends a request as it is, and waits for the answer. */
        public String sendNow(DirectBuffer request, int length) {
            send(request, length);
            return answer();
        }

        public String sendNow(DirectBuffer request) {
            return sendNow(request, request.capacity());
        }

        /** The next reply as it is, null if there is none. */
        public byte[] receiveFrame() {
            return client.receive();
        }

        /** The next reply, null if there is none: {@code ok}, the value got, or an error's text. */
        public String receive() {
            byte[] frame = client.receive();
            return frame == null ? null : describe(new UnsafeBuffer(frame));
        }

        /** Puts a key and returns the result. */
        /** The node's part of the metrics page. */
        public String metrics() {
            MetricsRequestEncoder request = new MetricsRequestEncoder()
                    .wrapAndApplyHeader(new ExpandableArrayBuffer(), 0, new MessageHeaderEncoder());
            SimClient scraper = connect();
            scraper.send(request.buffer(), 0, request.limit());
            rounds(2);
            return new MetricsReplyDecoder()
                    .wrapAndApplyHeader(new UnsafeBuffer(scraper.receive()), 0, new MessageHeaderDecoder())
                    .page();
        }

        /** The value of a metric without labels. */
        public long metric(String name) {
            return metrics()
                    .lines()
                    .filter(line -> line.startsWith(name + " "))
                    .mapToLong(line -> Long.parseLong(line.substring(name.length() + 1)))
                    .findFirst()
                    .orElseThrow();
        }

        public String putNow(String key, String value) {
            put(++lastCorrelationId, key, value);
            return answer();
        }

        public String getNow(String key, boolean serializable) {
            get(++lastCorrelationId, key, serializable);
            return answer();
        }

        /** Waits for the next reply. */
        public String answer() {
            return describe(answerFrame());
        }

        UnsafeBuffer answerFrame() {
            return next(client);
        }
    }

    private final SimPeerFaults networkFaults;
    public final List<Member> members = new ArrayList<>();
    final SimPeerNetwork network;
    private final Testbed testbed;
    private final RequestCodec requests = new RequestCodec();
    private final Function<String, BackupContext> backups;
    private long lastCorrelationId = 1_000_000;
    private long falseAlarms;

    /** Whether members may be fenced; otherwise a fenced member fails the test. */
    public boolean expectsFences;

    public long nowNs;

    /** Alters peer frames before they are sent. */
    public Consumer<UnsafeBuffer> garbler = frame -> {};

    /** Called from inside Raft, from a member's next start. */
    RaftTrace trace = RaftTrace.NONE;

    /** This and the following settings apply from a member's next start. */
    AutoCompaction autoCompaction = AutoCompaction.OFF;

    public TimelineQuery timelineQuery;

    public MemberRules rules = MemberRules.DEFAULT;

    int maxRequestBytes = 64 * 1024;

    public int electionTimeoutMs = 50;

    /** WAL retained for lagging followers. */
    public long walRetainedBytes = 1024 * 1024;

    /** The members' --moved-members. */
    public String movedMembers = "";

    /** Whether members start with --force-new-cluster. */
    public boolean forcesNew;

    /** Free bytes below which a disk counts as full. */
    long reserveBytes;

    /** Space reserved for writes in progress on a full disk; -1 for the default. */
    long ballastBytes = -1;

    /** The space quota; 0 for no limit. */
    long quotaBytes;

    /** A cluster on a network without faults. */
    public SimCluster(int count) {
        this(count, SimPeerFaults.FAIR);
    }

    public SimCluster(int count, SimPeerFaults networkFaults) {
        this(count, networkFaults, 0);
    }

    public SimCluster(int count, SimPeerFaults networkFaults, long quotaBytes) {
        this(count, networkFaults, quotaBytes, member -> {});
    }

    /** {@code setUp} configures each member before its first start. */
    public SimCluster(int count, SimPeerFaults networkFaults, long quotaBytes, Consumer<Member> setUp) {
        this(count, networkFaults, quotaBytes, setUp, name -> null);
    }

    /** {@code backups} gives the continuous backup of a member, by its name, at each of its starts. */
    public SimCluster(
            int count,
            SimPeerFaults networkFaults,
            long quotaBytes,
            Consumer<Member> setUp,
            Function<String, BackupContext> backups) {
        this.backups = backups;
        this.networkFaults = networkFaults;
        this.quotaBytes = quotaBytes;
        testbed = new Testbed(count, () -> nowNs, networkFaults);
        network = testbed.network();
        timelineQuery = testbed::query;
        testbed.initialHosts().forEach(host -> members.add(new Member(host)));
        members.forEach(setUp);
        members.forEach(Member::start);
    }

    private ServerConfig config(String name, String peerHost, ClusterConfig flags) {
        List<ListenUrl> peer = List.of(new ListenUrl(peerHost, 2380));
        ClusterConfig cluster = new ClusterConfig(
                flags.token(),
                peer,
                true,
                peer,
                flags.members(),
                flags.existing(),
                rules,
                flags.forcesNew(),
                PeerLinkContext.PATH_MTU_DEFAULT,
                false,
                !peerHost.equals(name),
                InitialMember.parseList("--moved-members", movedMembers),
                ClusterConfig.REVISION_BUMP_DEFAULT);
        var config = new ServerConfig.Builder(name, Path.of(name), cluster);
        config.heartbeatIntervalMs = electionTimeoutMs / 5;
        config.electionTimeoutMs = electionTimeoutMs;
        config.maxRequestBytes = maxRequestBytes;
        config.quotaBackendBytes = quotaBytes;
        config.autoCompaction = autoCompaction;
        return config.build();
    }

    /** Starts a member that was added to the cluster before. */
    public Member join(String name, long memberId) {
        return join(name, memberId, FeatureLevel.CURRENT);
    }

    /** Likewise, with the release of that feature level. */
    public Member join(String name, long memberId, int featureLevel) {
        Node leader = leader().node;
        Joining joining = new Joining(
                new NodeIdentity(leader.identity().clusterId(), memberId),
                leader.machine().members().members());
        Member member = new Member(testbed.addHost(name, joining));
        member.featureLevel = featureLevel;
        for (Member former : members) {
            // With the seed of a former host of that name, it would draw that host's timeline ID.
            member.incarnation += former.name.equals(name) ? former.incarnation : 0;
        }
        members.add(member);
        member.start();
        return member;
    }

    /** Members exchange keys and encrypt their frames, from their next start. */
    public void encryptPeerFrames() {
        network.sealed(true);
    }

    public void round() {
        nowNs += ROUND_NS;
        members.forEach(Member::round);
    }

    public void rounds(int count) {
        for (int i = 0; i < count; i++) {
            round();
        }
    }

    public void until(String what, BooleanSupplier condition) {
        for (int i = 0; !condition.getAsBoolean(); i++) {
            if (i == ROUNDS_MAX) {
                throw new AssertionError("not after " + ROUNDS_MAX + " rounds: " + what);
            }
            round();
        }
    }

    public void untilReady(Member member) {
        until(member.name + " is ready", () -> member.node.status().ready());
    }

    /** Waits until one member has applied as many entries as another. */
    public void untilCaughtUp(Member member, Member other) {
        until(
                member.name + " has caught up",
                () -> member.machine().appliedIndex() == other.machine().appliedIndex());
    }

    /** Waits for a client's next frame. */
    public UnsafeBuffer next(SimClient client) {
        byte[][] frame = new byte[1][];
        until("a reply", () -> (frame[0] = client.receive()) != null);
        return new UnsafeBuffer(frame[0]);
    }

    public Member leader() {
        until("somebody leads", () -> members.stream().anyMatch(Member::isLeader));
        return members.stream().filter(Member::isLeader).findFirst().orElseThrow();
    }

    public Member follower() {
        Member leader = leader();
        return members.stream()
                .filter(member -> member != leader && member.node != null)
                .findFirst()
                .orElseThrow();
    }

    public List<Member> others(Member one) {
        return members.stream().filter(member -> member != one).toList();
    }

    /** The member of three that is neither of these two. */
    public Member beside(Member one, Member another) {
        return members.stream()
                .filter(member -> member != one && member != another)
                .findFirst()
                .orElseThrow();
    }

    private static String describe(DirectBuffer frame) {
        MessageHeaderDecoder head = new MessageHeaderDecoder().wrap(frame, 0);
        if (head.templateId() == ErrorReplyDecoder.TEMPLATE_ID) {
            return new ErrorReplyDecoder().wrapAndApplyHeader(frame, 0, head).text();
        }
        if (head.templateId() != RangeReplyDecoder.TEMPLATE_ID) {
            return "ok";
        }
        Reply.Range range = (Reply.Range) new ReplyCodec().decode(frame, 0, frame.capacity());
        return range.pairs().isEmpty() ? "none" : range.pairs().get(0).value();
    }

    @Override
    public void close() {
        for (Member member : members) {
            if (member.node != null) {
                falseAlarms += member.node.fencedCount() + (member.node.isClusterCorrupt() ? 1 : 0);
                member.host.exit();
            }
        }
        if (falseAlarms > 0 && !expectsFences) {
            throw new AssertionError("members were fenced");
        }
    }
}
