package io.stele.node.diagnostics;

import io.stele.consensus.RaftStatus;
import io.stele.machine.cluster.AlarmTable;
import io.stele.machine.follow.FollowState;
import io.stele.node.log.MemberLevel;
import io.stele.node.log.NodeConfig;
import io.stele.node.log.ReplicatedLog;
import io.stele.node.queue.Accounts;
import io.stele.node.queue.Envelope;
import io.stele.node.queue.Origin;
import io.stele.node.queue.Responder;
import io.stele.node.recovery.rules.Survivor;
import io.stele.node.state.StateView;
import io.stele.protocol.ApiError;
import io.stele.protocol.codec.DefragmentReplyEncoder;
import io.stele.protocol.codec.DiagnosticsReplyEncoder;
import io.stele.protocol.codec.MemberProblem;
import io.stele.protocol.codec.MessageHeaderEncoder;
import io.stele.protocol.codec.MetricsReplyEncoder;
import io.stele.protocol.codec.StatusReplyEncoder;
import io.stele.settings.Version;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import org.agrona.ExpandableDirectByteBuffer;

/** Answers the requests in which a member reports on itself. None of them needs a quorum. */
public final class Reports {
    /** The parts that say why writes fail, and what helps. */
    record Monitors(QuorumMonitor quorum, OutageAdvice advice) {}

    private final NodeConfig config;
    private final ReplicatedLog log;
    private final MemberLevel level;
    private final RaftStatus raft;
    private final StateView state;
    private final Responder responder;
    private final QuorumMonitor quorum;
    private final OutageAdvice advice;
    private final NodeMetricsWriter metrics;
    private final BiFunction<Accounts, Long, String> statusPage;
    private final BooleanSupplier isBehind;
    private final ExpandableDirectByteBuffer buffer = new ExpandableDirectByteBuffer(512);
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final StatusReplyEncoder encoder = new StatusReplyEncoder();

    Reports(
            NodeConfig config,
            ReplicatedLog log,
            StateView state,
            Responder responder,
            Monitors monitors,
            NodeMetricsWriter metrics,
            BiFunction<Accounts, Long, String> statusPage,
            BooleanSupplier isBehind) {
        this.isBehind = isBehind;
        this.config = config;
        this.state = state;
        this.responder = responder;
        quorum = monitors.quorum();
        advice = monitors.advice();
        this.metrics = metrics;
        this.statusPage = statusPage;
        this.log = log;
        level = log.level();
        raft = log.status();
    }

    public void status(Envelope request) {
        Survivor survivor = new Survivor(log.timelineId(), log.durableEnd(), state.isFenced());
        encoder.wrapAndApplyHeader(buffer, 0, header)
                .correlationId(request.correlationId())
                .revision(state.machine().revision())
                .raftTerm(raft.term())
                .leaderId(raft.leaderId())
                .raftIndex(raft.commitIndex())
                .raftAppliedIndex(state.machine().appliedIndex())
                .dbLength(state.fileLength())
                .dbLengthInUse(state.spaceUsed())
                .dbQuota(metrics.quotaBytes())
                .compactRevision(state.machine().compactRevision())
                .keyCount(state.machine().keyCount())
                .downgradeMajor((short) state.machine().downgrade().major())
                .downgradeMinor((short) state.machine().downgrade().minor())
                .memberFeatureLevel(level.offered())
                .clusterFeatureLevel(state.machine().featureLevel())
                .durableTerm(survivor.log().term())
                .durableIndex(survivor.log().index())
                .originId(survivor.timelineId().id())
                .originStatus((short) survivor.timelineId().status().code())
                .fenced((short) (survivor.isFenced() ? 1 : 0))
                .replica((short) (state.machine().members().isReplica(raft.memberId()) ? 1 : 0));
        encoder.flags()
                .clear()
                .learner(raft.membership().isLearner(raft.memberId()))
                .more(request.origin() == Origin.PEER_PORT && config.inviting().getAsBoolean());
        List<String> errors = new ArrayList<>();
        reportAlarms(errors);
        reportFollowing(errors);
        reportOutage(errors, survivor);
        encoder.serverVersion(Version.NUMBER).storageVersion(Version.STORAGE).errors(String.join("\n", errors));
        responder.complete(request, buffer, 0, encoder.limit());
    }

    /** Space is given back all the time: there is nothing to wait for. */
    public void defragmented(Envelope request) {
        DefragmentReplyEncoder reply = new DefragmentReplyEncoder().wrapAndApplyHeader(buffer, 0, header);
        reply.correlationId(request.correlationId())
                .revision(state.machine().revision())
                .raftTerm(raft.term());
        reply.flags().clear();
        responder.complete(request, buffer, 0, reply.limit());
    }

    public void metrics(Envelope request) {
        MetricsReplyEncoder reply = new MetricsReplyEncoder().wrapAndApplyHeader(buffer, 0, header);
        reply.correlationId(request.correlationId())
                .revision(state.machine().revision())
                .raftTerm(raft.term());
        reply.flags().clear();
        responder.complete(request, buffer, 0, reply.page(metrics.text()).limit());
    }

    public void diagnostics(Envelope request, Accounts accounts, long nowNs) {
        DiagnosticsReplyEncoder reply = new DiagnosticsReplyEncoder().wrapAndApplyHeader(buffer, 0, header);
        reply.correlationId(request.correlationId())
                .revision(state.machine().revision())
                .raftTerm(raft.term());
        reply.flags().clear();
        responder.complete(
                request,
                buffer,
                0,
                reply.json(statusPage.apply(accounts, nowNs)).limit());
    }

    /** Adds a line for each of etcd's errors and alarms, and encodes their codes. */
    private void reportAlarms(List<String> errors) {
        boolean hasNoSpace = state.isDiskFull();
        boolean isCorrupt = state.isFenced() || state.isClusterCorrupt();
        if (raft.leaderId() == 0) {
            errors.add(ApiError.NO_LEADER.text());
        }
        for (AlarmTable.Alarm alarm : state.machine().alarms().alarms()) {
            hasNoSpace |= alarm.alarm() == AlarmTable.NO_SPACE;
            isCorrupt |= alarm.alarm() != AlarmTable.NO_SPACE;
            errors.add("memberID:" + Long.toUnsignedString(alarm.memberId()) + " alarm:"
                    + (alarm.alarm() == AlarmTable.NO_SPACE ? "NOSPACE " : "CORRUPT "));
        }
        if (state.isFenced()) {
            errors.add("CORRUPT: this member is fenced and waits for a snapshot from the leader");
        } else if (state.isClusterCorrupt()) {
            errors.add("CORRUPT: the members differ, and no majority agrees");
        }
        if (state.isDiskFull()) {
            errors.add("NOSPACE: the disk of this member is nearly full: writes are refused unless a quorum has room");
        }
        encoder.noSpace((short) (hasNoSpace ? 1 : 0)).corrupt((short) (isCorrupt ? 1 : 0));
    }

    private void reportFollowing(List<String> errors) {
        if (state.machine().followsEtcd()) {
            FollowState follow = state.machine().followState();
            errors.add("stele: this cluster follows etcd and serves no clients; "
                    + (follow.reportTimeMs() == 0
                            ? "'stele migrate follow' has not run yet"
                            : "it is " + follow.lag() + " revisions behind what etcd had at "
                                    + Instant.ofEpochSecond(follow.reportTimeMs() / 1000)));
        }
    }

    /** Adds the lines that say why writes fail, and encodes their codes. */
    private void reportOutage(List<String> errors, Survivor survivor) {
        MemberProblem problem = state.lostReason() != null ? MemberProblem.DECLARED_LOST : quorum.problemCode();
        if (state.lostReason() != null) {
            errors.add("stele: " + state.lostReason());
        } else if (isBehind.getAsBoolean()
                && (problem == MemberProblem.NONE || problem == MemberProblem.CANNOT_COMMIT)) {
            problem = MemberProblem.REPLICA_BEHIND;
            errors.add(ApiError.REPLICA_BEHIND.text() + (quorum.hasProblem() ? "; " + quorum.problem() : ""));
        } else if (quorum.hasProblem()) {
            errors.add("stele: " + quorum.problem());
        }
        encoder.problem(problem).problemLine(problem == MemberProblem.NONE ? 0 : errors.size());
        if (!log.durableCommit().hasCaughtUp()) {
            errors.add("stele: this member has not caught up with its cluster yet, and serves no clients");
        }
        boolean isOutage = quorum.hasProblem() || advice.text() != null || state.lostReason() != null;
        if (isOutage && !raft.isLed() && !raft.isLeader()) {
            errors.add("stele: " + survivor.describe());
        }
        if (advice.text() != null) {
            errors.add("stele: " + advice.text());
        }
        encoder.lostWritesLine(advice.awaitsLostWrites() ? errors.size() : 0);
    }
}
