package io.stele.node.diagnostics;

import io.stele.consensus.log.Entry;
import io.stele.machine.follow.FollowState;
import io.stele.machine.request.RequestType;
import io.stele.node.log.NodeConfig;
import io.stele.node.log.ReplicatedLog;
import io.stele.node.peer.PeerRegistry;
import io.stele.node.peer.Peers;
import io.stele.node.platform.ThreadUsage;
import io.stele.node.queue.Accounts;
import io.stele.node.queue.Envelope;
import io.stele.node.queue.Origin;
import io.stele.node.queue.PeerConnections;
import io.stele.node.queue.RequestObserver;
import io.stele.node.queue.Responder;
import io.stele.node.state.StateView;
import io.stele.node.watch.WatchHub;
import io.stele.protocol.codec.ErrorCode;
import io.stele.storage.wal.EntryView;
import io.stele.transport.metrics.GrpcCodes;
import io.stele.transport.metrics.MetricsWriter;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Observes the node for logs, metrics and the status page. It decides nothing. */
public final class Diagnostics {
    private static final Logger LOG = LoggerFactory.getLogger(Diagnostics.class);
    private static final long PEER_CHECK_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private final NodeConfig config;
    private final ReplicatedLog log;
    private final StateView state;
    private final Peers peers;
    private final LongFunction<BackupStatus> backup;
    private final NodeCounters counters = new NodeCounters();
    private final RequestStats stats = new RequestStats();
    private final LeadershipLog leadership;
    private final SlowRequestLog slowRequests;
    private final PhaseTimes phases = new PhaseTimes();
    private final StallLog stalls;
    private final PeerMonitor peerMonitor;
    private final CommitProgress progress;
    private final QuorumMonitor quorum;
    private final OutageAdvice advice;

    /** Null if tracing is off. */
    private final RequestTraces traces;

    private long nextPeerCheckNs;
    private long lastTickNs;
    private boolean followsEtcd;

    public Diagnostics(
            NodeConfig config,
            ReplicatedLog log,
            StateView state,
            PeerRegistry peers,
            LongFunction<BackupStatus> backup,
            Supplier<ThreadUsage> threadUsage,
            RequestTraces traces,
            long nowNs) {
        this.backup = backup;
        this.traces = traces;
        lastTickNs = nowNs;
        this.config = config;
        this.log = log;
        this.state = state;
        this.peers = peers;
        leadership = new LeadershipLog(log.status(), peers, counters, config.electionTimeoutNs(), nowNs);
        slowRequests = new SlowRequestLog(peers, config, nowNs);
        stalls = new StallLog(log, phases, new StallCause(threadUsage, nowNs), config.tickNs(), nowNs);
        peerMonitor = new PeerMonitor(log.status(), peers, leadership);
        progress = new CommitProgress(log.status(), config, nowNs);
        quorum = new QuorumMonitor(log.status(), peers, peerMonitor, progress);
        advice = new OutageAdvice(log, state, peers, config.leaderlessNs(), nowNs);
        nextPeerCheckNs = nowNs;
        followsEtcd = state.machine().followsEtcd();
    }

    public NodeCounters counters() {
        return counters;
    }

    public PhaseTimes phases() {
        return phases;
    }

    public LeadershipLog leadership() {
        return leadership;
    }

    public boolean cannotCommit() {
        return quorum.hasProblem();
    }

    /** See {@link CommitProgress#onHeartbeat}. */
    public void onHeartbeat(boolean leaderCannotCommit) {
        progress.onHeartbeat(leaderCannotCommit);
    }

    public PeerMonitor peerMonitor() {
        return peerMonitor;
    }

    /** A request has arrived from a client or a follower. */
    public void onArrival(Envelope request) {
        if (traces != null) {
            traces.onArrival(request);
        }
    }

    /** Any thread. */
    public HitStats newHitStats() {
        return new HitStats(slowRequests.thresholds, traces == null ? caller -> false : traces.newSampler());
    }

    /** Adds an I/O thread's hits to the metrics, the slow request log and the traces, and empties its record. */
    public void takeHits(HitStats hits, PeerConnections connections) {
        counters.onReadsOnIoThread(hits.ranges.count, hits.txns.count);
        stats.takeHits(hits);
        for (int i = 0; i < hits.singles.size(); i++) {
            HitStats.Single single = hits.singles.get(i);
            Envelope request = single.open();
            long repliedNs = single.receivedNs() + request.totalNs();
            slowRequests.onCompleted(request, ErrorCode.OK, connections, repliedNs);
            if (single.isSampled()) {
                traces.onSampled(request);
                traces.onCompleted(request, ErrorCode.OK, repliedNs);
            }
        }
        hits.clear();
    }

    public RequestObserver requestObserver(PeerConnections connections) {
        return (request, outcome, nowNs) -> onCompleted(request, outcome, connections, nowNs);
    }

    public Reports reports(Responder responder, WatchHub watches, IntSupplier pendingCount, BooleanSupplier isBehind) {
        NodeMetricsWriter metrics = new NodeMetricsWriter(
                config,
                log,
                state,
                peers,
                counters,
                page -> writeMetrics(page, isBehind.getAsBoolean()),
                pendingCount,
                watches);
        Reports.Monitors monitors = new Reports.Monitors(quorum, advice);
        return new Reports(config, log, state, responder, monitors, metrics, this::statusPageJson, isBehind);
    }

    /** A duty cycle begins, {@code gapNs} after the previous one, or {@code awakeGapNs} without planned sleep. */
    public void onCycle(long gapNs, long awakeGapNs, long nowNs) {
        counters.onCycle(gapNs);
        if (stalls.onCycle(awakeGapNs, nowNs)) {
            peerMonitor.onPause(awakeGapNs);
            progress.onPause(quorum.hasProblem() ? 0 : awakeGapNs);
        }
        phases.onCycle(nowNs);
    }

    /** See {@link QuorumMonitor#onTick} for the first three. */
    public void onTick(String diskStall, boolean isDiskHung, String diskSlowness, long fsyncWaitNs, long nowNs) {
        lastTickNs = nowNs;
        stalls.onTick(state.areFilesLost() ? 0 : fsyncWaitNs, nowNs);
        if (state.lostReason() == null) { // it has no quorum by intent
            quorum.onTick(state.lostFilesProblem(), diskStall, isDiskHung, diskSlowness, nowNs);
        }
        advice.onTick(nowNs);
        stats.window().onTick(nowNs);
        if (nowNs - nextPeerCheckNs >= 0) {
            nextPeerCheckNs = nowNs + PEER_CHECK_INTERVAL_NS;
            peerMonitor.check(nowNs);
        }
    }

    public void onApplied(long logIndex, EntryView entry, boolean isAwaited, long tookNs, long nowNs) {
        stalls.onBusy(tookNs);
        if (entry.type() != Entry.NOOP && entry.type() != Entry.MEMBERSHIP) {
            RequestType type = RequestType.of(entry.buffer(), entry.offset());
            stats.onApplied(type, tookNs);
            slowRequests.onApplied(logIndex, type, entry, isAwaited, tookNs, nowNs);
            if (type == RequestType.FOLLOW) {
                logTakeOver();
            }
        }
    }

    private void logTakeOver() {
        if (followsEtcd && !state.machine().followsEtcd()) {
            LOG.info(
                    "the cluster has taken over from etcd at revision {}",
                    state.machine().revision());
        }
        followsEtcd = state.machine().followsEtcd();
    }

    /** A forwarded request is logged on both members, and counted on the one that its client is connected to. */
    private void onCompleted(Envelope request, ErrorCode outcome, PeerConnections connections, long nowNs) {
        if (request.type() == null || request.origin() == Origin.INTERNAL) {
            return;
        }
        ErrorCode code = outcome.value() < GrpcCodes.COUNT && outcome.value() >= 0 ? outcome : ErrorCode.UNKNOWN;
        slowRequests.onCompleted(request, code, connections, nowNs);
        if (request.span() != null) {
            traces.onCompleted(request, code, nowNs);
        }
        if (request.origin() != Origin.CLIENT || request.caller().isProbe()) {
            return;
        }
        stats.onCompleted(request, code, !connections.isLocal(request.connectionId()));
        if ((code == ErrorCode.UNAVAILABLE || code == ErrorCode.DEADLINE_EXCEEDED)
                && RequestStats.isWrite(request.type())) {
            counters.onProposalFailed();
            if (request.isExpired(nowNs)) {
                progress.onWriteTimedOut(nowNs);
            }
        } else if (code == ErrorCode.OK && RequestStats.isWrite(request.type())) {
            progress.onWriteSucceeded(nowNs);
        }
    }

    private void writeMetrics(MetricsWriter page, boolean isBehind) {
        stats.write(page);
        page.counter(
                "stele_io_thread_reads_total",
                "Reads that I/O threads have answered from the key index.",
                counters.ioThreadReadCount());
        slowRequests.write(page);
        page.counter(
                "stele_tracing_exported_requests_total",
                "Sampled requests that the collector has taken.",
                traces == null ? 0 : traces.sink().exportedCount());
        page.counter(
                "stele_tracing_dropped_requests_total",
                "Sampled requests that were not exported.",
                traces == null ? 0 : traces.sink().droppedCount());
        phases.write(page);
        stalls.write(page);
        SnapshotReport.write(page, counters.snapshots());
        BackupReport.write(page, backup.apply(lastTickNs));
        page.gauge("stele_commit_stalled", "1 while writes cannot be committed.", quorum.hasProblem() ? 1 : 0);
        page.gauge("stele_replica_behind", "1 while this read replica is behind or cut off.", isBehind ? 1 : 0);
        FollowState follow = state.machine().followState();
        page.gauge(
                "stele_follows_etcd",
                "1 while the cluster follows etcd.",
                state.machine().followsEtcd() ? 1 : 0);
        page.gauge("stele_follow_lag_revisions", "Revisions of etcd that this member lacks.", follow.lag());
        page.gauge(
                "stele_follow_report_timestamp_seconds",
                "When etcd's revision was last reported.",
                follow.reportTimeMs() / 1000);
    }

    private String statusPageJson(Accounts accounts, long nowNs) {
        return new StatusPageData(log, state, peers, peerMonitor, stats, leadership, slowRequests)
                .json(counters.snapshots(), backup.apply(nowNs), accounts, nowNs);
    }
}
