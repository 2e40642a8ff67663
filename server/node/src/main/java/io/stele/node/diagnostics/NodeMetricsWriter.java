package io.stele.node.diagnostics;

import io.stele.consensus.RaftStatus;
import io.stele.machine.cluster.AlarmTable;
import io.stele.machine.kv.CountsView;
import io.stele.membership.Membership;
import io.stele.node.log.NodeConfig;
import io.stele.node.log.ReplicatedLog;
import io.stele.node.peer.Peers;
import io.stele.node.peer.RoundTrips;
import io.stele.node.platform.Durations;
import io.stele.node.state.HistoryBudget;
import io.stele.node.state.StateView;
import io.stele.node.watch.WatchHub;
import io.stele.transport.metrics.MetricType;
import io.stele.transport.metrics.MetricsWriter;
import io.stele.transport.peer.PeerCounters;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.LongUnaryOperator;
import org.HdrHistogram.Histogram;

/** The node's metrics, under etcd's names where etcd has the same measure. See {@code docs/metrics.md}. */
final class NodeMetricsWriter {
    private static final double[] QUANTILES = {0.5, 0.9, 0.99, 0.999};

    private final NodeConfig config;
    private final ReplicatedLog log;
    private final StateView state;
    private final Peers peers;
    private final NodeCounters counters;
    private final Consumer<MetricsWriter> monitors;
    private final IntSupplier pendingCount;
    private final RaftStatus raft;
    private final WatchHub watches;
    private final MetricsWriter page = new MetricsWriter();

    NodeMetricsWriter(
            NodeConfig config,
            ReplicatedLog log,
            StateView state,
            Peers peers,
            NodeCounters counters,
            Consumer<MetricsWriter> monitors,
            IntSupplier pendingCount,
            WatchHub watches) {
        this.config = config;
        this.log = log;
        this.state = state;
        this.peers = peers;
        this.counters = counters;
        this.monitors = monitors;
        this.pendingCount = pendingCount;
        raft = log.status();
        this.watches = watches;
    }

    String text() {
        page.clear();
        server();
        store();
        requests();
        leases();
        IndexMetrics.write(page, state.machine().indexes(), watches);
        network();
        latencies();
        monitors.accept(page);
        return page.text();
    }

    private void server() {
        long memberId = raft.memberId();
        page.gauge("etcd_server_has_leader", "Whether a leader is known: 1 or 0.", raft.leaderId() == 0 ? 0 : 1);
        page.gauge("etcd_server_is_leader", "Whether this member leads.", raft.isLeader() ? 1 : 0);
        boolean isLearner = raft.membership().isLearner(memberId);
        page.gauge("etcd_server_is_learner", "Whether this member is a learner.", isLearner ? 1 : 0);
        page.gauge("stele_is_replica", "Whether this member is a read replica.", isReplica(memberId) ? 1 : 0);
        page.family("etcd_server_id", "Which member this is.", MetricType.GAUGE);
        page.hexLabel("server_id", memberId).value(1);
        page.gauge("stele_fenced", "1 while this member waits for a snapshot to repair it.", state.isFenced() ? 1 : 0);
        page.gauge(
                "stele_member_feature_level",
                "Highest feature level that this member offers.",
                log.level().offered());
        page.gauge(
                "stele_cluster_feature_level",
                "Feature level of the cluster.",
                state.machine().featureLevel());

        page.counter("etcd_server_leader_changes_seen_total", "Leader changes seen.", counters.leaderChangeCount());
        page.gauge("etcd_server_proposals_committed_total", "Log index committed.", raft.commitIndex());
        page.gauge(
                "etcd_server_proposals_applied_total",
                "Log index applied.",
                state.machine().appliedIndex());
        page.gauge("etcd_server_proposals_pending", "Proposals not applied yet.", pendingCount.getAsInt());
        page.counter(
                "etcd_server_proposals_failed_total",
                "Writes that timed out or found no leader.",
                counters.failedProposalCount());
        page.counter(
                "etcd_server_read_indexes_failed_total",
                "Linearizable reads that got no read index.",
                counters.failedReadIndexCount());
        page.gauge(
                "etcd_server_quota_backend_bytes",
                "The quota, or without one the page file plus the free disk space.",
                quotaBytes());
        page.gauge(
                "stele_max_request_bytes",
                "The value of --max-request-bytes.",
                config.server().maxRequestBytes());
        page.gauge(
                "stele_max_txn_ops",
                "The value of --max-txn-ops.",
                config.server().maxTxnOps());
        page.family("etcd_debugging_server_alarms", "Alarms that are raised: 1 for each.", MetricType.GAUGE);
        for (AlarmTable.Alarm alarm : state.machine().alarms().alarms()) {
            String type = alarm.alarm() == AlarmTable.NO_SPACE ? "NOSPACE" : "CORRUPT";
            page.hexLabel("server_id", alarm.memberId())
                    .label("alarm_type", type)
                    .value(1);
        }
    }

    private void store() {
        page.gauge("etcd_mvcc_db_total_size_in_bytes", "Bytes of the page file.", state.fileLength());
        page.gauge("etcd_mvcc_db_total_size_in_use_in_bytes", "Bytes of the page file in use.", state.spaceUsed());
        page.gauge("etcd_debugging_mvcc_keys_total", "Keys.", state.machine().keyCount());
        page.gauge(
                "etcd_debugging_mvcc_current_revision",
                "Newest revision.",
                state.machine().revision());
        page.gauge(
                "etcd_debugging_mvcc_compact_revision",
                "Revision compacted last.",
                state.machine().compactRevision());
        page.gauge(
                "stele_history_budget_bytes",
                "Bytes in use beyond which the oldest history is compacted; 0 without a budget.",
                HistoryBudget.bytes(config.server(), state.machine()));
        page.gauge(
                "etcd_disk_wal_write_bytes_total", "Bytes appended to the log since the start.", log.appendedBytes());
        histogram("etcd_disk_wal_fsync_duration_seconds", "WAL fsyncs.", log.fsyncDurations());
        histogram(
                "etcd_disk_backend_commit_duration_seconds",
                "Single writes and syncs of the page file.",
                state.commitDurations());
        histogram("stele_checkpoint_duration_seconds", "Whole checkpoints, with their pauses.", counters.checkpoints());
        page.gauge("stele_disk_free_bytes", "Free bytes on the data disk.", state.diskFreeBytes());
        page.gauge(
                "stele_disk_reserve_bytes",
                "Free bytes below which the data disk counts as full; label indexes need more.",
                config.server().diskReserveBytes());
        page.gauge(
                "stele_repair_needed_bytes",
                "Free bytes that this member needs to receive a snapshot; 0 without other members.",
                repairBytes());
        page.counter("stele_scrub_bytes_total", "Bytes of the page file verified by the scrub.", state.scrubbedBytes());
        page.counter("stele_scrub_passes_total", "Completed scrubs of the page file.", state.scrubPassCount());
        StorageMetrics.write(page, state.storageFigures());
    }

    /** All members have about the same state, unless this one is behind and has learned the leader's size. */
    private long repairBytes() {
        long awaitedBytes = counters.snapshots().awaitedBytes();
        if (awaitedBytes > 0) {
            return state.freeBytesToReceive(awaitedBytes);
        }
        return raft.membership().memberIds().length > 1 ? state.freeBytesToReceive(state.snapshotBytes()) : 0;
    }

    private void requests() {
        CountsView counts = state.machine().counts();
        page.counter("etcd_mvcc_put_total", "Puts applied.", counts.puts());
        page.counter("etcd_mvcc_delete_total", "Keys deleted.", counts.deletes());
        page.counter("etcd_mvcc_range_total", "Ranges served by this member.", counters.rangeCount());
        page.counter("etcd_mvcc_txn_total", "Transactions applied.", counts.txns() + counters.ioThreadTxnCount());
        page.gauge("etcd_debugging_mvcc_total_put_size_in_bytes", "Bytes of all puts applied.", counts.putBytes());
        page.gauge("etcd_debugging_mvcc_watcher_total", "Watches.", watches.watchCount());
        page.gauge("etcd_debugging_mvcc_watch_stream_total", "Connections with watches.", watches.sessionCount());
        page.gauge(
                "etcd_debugging_mvcc_slow_watcher_total",
                "Watch connections that are catching up.",
                watches.sessionsBehind());
    }

    private void leases() {
        CountsView counts = state.machine().counts();
        page.counter("etcd_debugging_lease_granted_total", "Leases granted.", counts.leasesGranted());
        page.counter("etcd_debugging_lease_revoked_total", "Leases that ended.", counts.leasesRevoked());
        page.counter("etcd_debugging_lease_renewed_total", "Renewals here.", counters.leaseRenewalCount());
        page.counter("etcd_debugging_server_lease_expired_total", "Leases that expired.", counts.leasesExpired());
        page.gauge("stele_leases", "Leases.", state.machine().leases().count());
    }

    private boolean isReplica(long memberId) {
        return state.machine().members().isReplica(memberId);
    }

    private void network() {
        Membership membership = raft.membership();
        long self = raft.memberId();
        page.family("etcd_network_known_peers", "1 for each member, without read replicas.", MetricType.GAUGE);
        for (long memberId : membership.memberIds()) {
            if (!isReplica(memberId)) {
                page.hexLabel("Local", self).hexLabel("Remote", memberId).value(1);
            }
        }
        page.family(
                "etcd_network_active_peers", "Whether a peer is connected, without read replicas.", MetricType.GAUGE);
        for (long memberId : membership.memberIds()) {
            if (memberId != self && !isReplica(memberId)) {
                page.hexLabel("Local", self).hexLabel("Remote", memberId).value(peers.isConnected(memberId) ? 1 : 0);
            }
        }
        page.family("stele_replica_connected", "Whether a read replica is connected.", MetricType.GAUGE);
        for (long memberId : membership.learners()) {
            if (memberId != raft.memberId() && isReplica(memberId)) {
                page.hexLabel("To", memberId).value(peers.isConnected(memberId) ? 1 : 0);
            }
        }
        page.gauge(
                "stele_refused_peers",
                "Running peers whose data has another timeline ID;"
                        + " on a member that was declared lost, all its peers.",
                peers.refusedCount());
        PeerCounters traffic = peers.counters();
        perPeer(
                "etcd_network_peer_sent_bytes_total",
                "Bytes sent to a member.",
                MetricType.COUNTER,
                "To",
                traffic::bytesSent);
        perPeer(
                "etcd_network_peer_received_bytes_total",
                "Bytes received from a member.",
                MetricType.COUNTER,
                "From",
                traffic::bytesReceived);
        page.counter("stele_peer_sent_frames_total", "Frames sent to other members.", traffic.framesSent());
        page.counter(
                "stele_peer_received_frames_total", "Frames received from other members.", traffic.framesReceived());
        page.counter("stele_peer_back_pressured_total", "Frames delayed by back pressure.", traffic.backPressured());
        perPeer(
                "etcd_network_peer_sent_failures_total",
                "Frames dropped for a disconnected peer.",
                MetricType.COUNTER,
                "To",
                traffic::sendFailures);
        perPeer(
                "etcd_network_peer_received_failures_total",
                "Frames rejected.",
                MetricType.COUNTER,
                "From",
                traffic::rejectedFrames);
        perPeer(
                "stele_follower_lag_entries",
                "Entries not acknowledged; 0 unless this member leads.",
                MetricType.GAUGE,
                "To",
                id -> raft.isLeader() ? raft.lastIndex() - Math.max(0, raft.matchIndex(id)) : 0);
        datagrams(traffic);
        roundTrips();
        page.gauge("stele_client_connections", "Connections to the node.", counters.connectionCount());
    }

    private void datagrams(PeerCounters traffic) {
        perPeer(
                "stele_peer_sent_datagrams_total",
                "UDP datagrams sent.",
                MetricType.COUNTER,
                "To",
                id -> traffic.datagrams(id).sent());
        perPeer(
                "stele_peer_send_calls_total",
                "System calls that sent them.",
                MetricType.COUNTER,
                "To",
                id -> traffic.datagrams(id).sendCalls());
        perPeer(
                "stele_peer_received_datagrams_total",
                "UDP datagrams received.",
                MetricType.COUNTER,
                "From",
                id -> traffic.datagrams(id).received());
        perPeer(
                "stele_peer_receive_calls_total",
                "System calls that received them.",
                MetricType.COUNTER,
                "From",
                id -> traffic.datagrams(id).receiveCalls());
        page.counter(
                "stele_peer_idle_receive_calls_total",
                "System calls that received nothing from a peer.",
                traffic.idleReads());
        page.counter(
                "stele_peer_rejected_datagrams_total",
                "Datagrams that were malformed, not authentic or of an unknown stream.",
                traffic.rejectedDatagrams());
        page.counter(
                "stele_peer_stream_resets_total",
                "Incoming streams that were reset after damage or a stall.",
                traffic.streamResets());
    }

    private void roundTrips() {
        String name = "etcd_network_peer_round_trip_time_seconds";
        page.family(name, "Heartbeat round trips, measured by the leader.", MetricType.HISTOGRAM);
        for (RoundTrips.Member member : counters.roundTrips().members()) {
            page.hexLabel("To", member.memberId()).histogram(member.durations());
        }
    }

    private void latencies() {
        summary(
                "stele_proposal_duration_seconds",
                "Writes of this member's clients, from proposal to apply.",
                counters.proposals());
        summary("stele_cycle_duration_seconds", "From one duty cycle of the node to the next.", counters.cycles());
    }

    /** etcd's alerts and scripts divide the database size by this, so it must be the real limit and never 0. */
    long quotaBytes() {
        long quota = config.server().quotaBackendBytes();
        return quota > 0 ? quota : state.fileLength() + Math.min(state.diskFreeBytes(), Long.MAX_VALUE / 2);
    }

    private void perPeer(String name, String help, MetricType type, String label, LongUnaryOperator value) {
        page.family(name, help, type);
        for (long memberId : raft.membership().memberIds()) {
            if (memberId != raft.memberId()) {
                page.hexLabel(label, memberId).value(value.applyAsLong(memberId));
            }
        }
    }

    private void histogram(String name, String help, Durations durations) {
        page.family(name, help, MetricType.HISTOGRAM).histogram(durations);
    }

    private void summary(String name, String help, Histogram histogram) {
        page.family(name, help, MetricType.SUMMARY);
        for (double quantile : QUANTILES) {
            page.label("quantile", Double.toString(quantile)).seconds(histogram.getValueAtPercentile(100 * quantile));
        }
        page.sumAndCount((long) (histogram.getMean() * histogram.getTotalCount()), histogram.getTotalCount());
    }
}
