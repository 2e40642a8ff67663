package io.stele.server.node.diagnostics;

import io.stele.consensus.RaftStatus;
import io.stele.consensus.membership.Membership;
import io.stele.server.machine.cluster.AlarmTable;
import io.stele.server.machine.kv.OperationCounts;
import io.stele.server.node.envelope.Envelope;
import io.stele.server.node.envelope.Responder;
import io.stele.server.node.log.ReplicatedLog;
import io.stele.server.node.member.Peers;
import io.stele.server.node.state.NodeConfig;
import io.stele.server.node.state.NodeCounters;
import io.stele.server.node.state.RoundTrips;
import io.stele.server.node.state.StateView;
import io.stele.server.watch.WatchHub;
import io.stele.transport.codec.MessageHeaderEncoder;
import io.stele.transport.codec.MetricsReplyEncoder;
import io.stele.transport.peer.PeerCounters;
import java.util.function.IntSupplier;
import org.agrona.ExpandableDirectByteBuffer;

/** Answers what the node counts and measures, under etcd's names where the thing exists: {@code docs/metrics.md}. */
final class MetricsReplies {
    private final NodeConfig config;
    private final ReplicatedLog log;
    private final StateView state;
    private final Peers peers;
    private final NodeCounters counters;
    private final Responder responder;
    private final IntSupplier pendingCount;
    private final RaftStatus raft;
    private final WatchHub watches;
    private final MetricsText page = new MetricsText();
    private final ExpandableDirectByteBuffer buffer = new ExpandableDirectByteBuffer(20 * 1024);
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final MetricsReplyEncoder encoder = new MetricsReplyEncoder();

    MetricsReplies(
            NodeConfig config,
            ReplicatedLog log,
            StateView state,
            Peers peers,
            NodeCounters counters,
            Responder responder,
            IntSupplier pendingCount,
            WatchHub watches) {
        this.config = config;
        this.log = log;
        this.state = state;
        this.peers = peers;
        this.counters = counters;
        this.responder = responder;
        this.pendingCount = pendingCount;
        raft = log.status();
        this.watches = watches;
    }

    void send(Envelope request) {
        page.clear();
        server();
        store();
        requests();
        leases();
        network();
        latencies();
        encoder.wrapAndApplyHeader(buffer, 0, header)
                .correlationId(request.correlationId())
                .revision(state.machine().revision())
                .raftTerm(raft.term());
        encoder.flags().clear();
        encoder.putPage(page.buffer(), 0, page.length());
        responder.complete(request, buffer, 0, encoder.limit());
    }

    private void server() {
        long memberId = raft.memberId();
        page.gauge("etcd_server_has_leader", "Whether a leader is known: 1 or 0.", raft.leaderId() == 0 ? 0 : 1);
        page.gauge("etcd_server_is_leader", "Whether this member leads.", raft.isLeader() ? 1 : 0);
        boolean isLearner = raft.membership().isLearner(memberId);
        page.gauge("etcd_server_is_learner", "Whether this member is a learner.", isLearner ? 1 : 0);
        page.head("etcd_server_id", "Which member this is.", "gauge");
        page.labelled("etcd_server_id", "server_id", memberId, "", 1);

        page.counter("etcd_server_leader_changes_seen_total", "Leaders that were seen.", counters.leaderChangeCount());
        page.gauge("etcd_server_proposals_committed_total", "Log index committed.", raft.commitIndex());
        page.gauge(
                "etcd_server_proposals_applied_total",
                "Log index applied.",
                state.machine().appliedIndex());
        page.gauge("etcd_server_proposals_pending", "Proposals not applied yet.", pendingCount.getAsInt());
        page.counter(
                "etcd_server_proposals_failed_total",
                "Proposals whose fate was not learned.",
                counters.failedProposalCount());
        page.counter(
                "etcd_server_read_indexes_failed_total",
                "Linearizable reads that got no read index.",
                counters.failedReadIndexCount());
        page.gauge(
                "etcd_server_quota_backend_bytes",
                "Bytes that data and history may take.",
                Math.max(0, config.server().quotaBackendBytes()));
        page.head("etcd_debugging_server_alarms", "Alarms that are raised: 1 for each.", "gauge");
        for (AlarmTable.Alarm alarm : state.machine().alarms().alarms()) {
            String type = alarm.alarm() == AlarmTable.NO_SPACE ? ",alarm_type=\"NOSPACE\"" : ",alarm_type=\"CORRUPT\"";
            page.labelled("etcd_debugging_server_alarms", "server_id", alarm.memberId(), type, 1);
        }
    }

    private void store() {
        page.gauge("etcd_mvcc_db_total_size_in_bytes", "Bytes of the page file.", state.fileLength());
        page.gauge("etcd_mvcc_db_total_size_in_use_in_bytes", "Bytes of it that hold data.", state.spaceUsed());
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
                "etcd_disk_wal_write_bytes_total", "Bytes appended to the log since the start.", log.appendedBytes());
        page.durations("etcd_disk_wal_fsync_duration_seconds", "Forces of the log.", log.fsyncDurations());
        page.durations(
                "etcd_disk_backend_commit_duration_seconds",
                "Checkpoints of the page file, from begin to end; nothing waits for them.",
                counters.checkpoints());
    }

    private void requests() {
        OperationCounts counts = state.machine().counts();
        page.counter("etcd_mvcc_put_total", "Puts applied.", counts.puts());
        page.counter("etcd_mvcc_delete_total", "Keys deleted.", counts.deletes());
        page.counter("etcd_mvcc_range_total", "Ranges served by this member.", counters.rangeCount());
        page.counter("etcd_mvcc_txn_total", "Transactions applied.", counts.txns());
        page.gauge("etcd_debugging_mvcc_total_put_size_in_bytes", "Bytes of all puts applied.", counts.putBytes());
        page.gauge("etcd_debugging_mvcc_watcher_total", "Watches.", watches.watchCount());
        page.gauge("etcd_debugging_mvcc_watch_stream_total", "Connections with watches.", watches.sessionCount());
        page.gauge("etcd_debugging_mvcc_slow_watcher_total", "Those that are behind.", watches.sessionsBehind());
    }

    private void leases() {
        OperationCounts counts = state.machine().counts();
        page.counter("etcd_debugging_lease_granted_total", "Leases granted.", counts.leasesGranted());
        page.counter("etcd_debugging_lease_revoked_total", "Leases that ended.", counts.leasesRevoked());
        page.counter("etcd_debugging_lease_renewed_total", "Renewals here.", counters.leaseRenewalCount());
        page.counter("etcd_debugging_server_lease_expired_total", "Leases whose time was up.", counts.leasesExpired());
        page.gauge("stele_leases", "Leases.", state.machine().leaseCount());
    }

    private void network() {
        Membership membership = raft.membership();
        long known = 0;
        long active = 0;
        for (long memberId : membership.memberIds()) {
            if (memberId != raft.memberId()) {
                known++;
                active += peers.isConnected(memberId) ? 1 : 0;
            }
        }
        page.gauge("etcd_network_known_peers", "Other members.", known);
        page.gauge("etcd_network_active_peers", "Those that are connected.", active);
        PeerCounters traffic = peers.counters();
        page.counter("etcd_network_peer_sent_bytes_total", "Bytes sent to other members.", traffic.bytesSent());
        page.counter(
                "etcd_network_peer_received_bytes_total",
                "Bytes received from other members.",
                traffic.bytesReceived());
        page.counter("stele_peer_sent_frames_total", "Frames sent to other members.", traffic.framesSent());
        page.counter(
                "stele_peer_received_frames_total", "Frames received from other members.", traffic.framesReceived());
        page.counter("stele_peer_back_pressured_total", "Frames that had to wait.", traffic.backPressured());
        roundTrips();
        page.gauge("stele_client_connections", "Connections to the node.", counters.connectionCount());
    }

    private void roundTrips() {
        String name = "etcd_network_peer_round_trip_time_seconds";
        page.head(name, "Heartbeats of this member while it leads, to others and back.", "histogram");
        for (RoundTrips.Member member : counters.roundTrips().members()) {
            page.durations(name, "To", member.memberId(), member.durations());
        }
    }

    private void latencies() {
        page.latencies(
                "stele_proposal_duration_seconds",
                "Writes of this member's clients, from taken up to applied.",
                counters.proposals());
        page.latencies(
                "stele_cycle_duration_seconds", "From one duty cycle of the node to the next.", counters.cycles());
    }
}
