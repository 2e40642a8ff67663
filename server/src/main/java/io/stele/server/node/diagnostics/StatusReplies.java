package io.stele.server.node.diagnostics;

import io.stele.consensus.RaftStatus;
import io.stele.server.config.Version;
import io.stele.server.machine.cluster.AlarmTable;
import io.stele.server.node.envelope.Envelope;
import io.stele.server.node.envelope.Responder;
import io.stele.server.node.state.MemberLevel;
import io.stele.server.node.state.NodeConfig;
import io.stele.server.node.state.StateView;
import io.stele.transport.ApiError;
import io.stele.transport.codec.DefragmentReplyEncoder;
import io.stele.transport.codec.MessageHeaderEncoder;
import io.stele.transport.codec.StatusReplyEncoder;
import java.util.StringJoiner;
import org.agrona.ExpandableDirectByteBuffer;

/** Answers how a member is, from what it knows by itself: without a quorum, and without waiting. */
final class StatusReplies {
    private final NodeConfig config;
    private final MemberLevel level;
    private final RaftStatus raft;
    private final StateView state;
    private final Responder responder;
    private final ExpandableDirectByteBuffer buffer = new ExpandableDirectByteBuffer(512);
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final StatusReplyEncoder encoder = new StatusReplyEncoder();

    StatusReplies(NodeConfig config, MemberLevel level, RaftStatus raft, StateView state, Responder responder) {
        this.config = config;
        this.level = level;
        this.raft = raft;
        this.state = state;
        this.responder = responder;
    }

    void send(Envelope request) {
        encoder.wrapAndApplyHeader(buffer, 0, header)
                .correlationId(request.correlationId())
                .revision(state.machine().revision())
                .raftTerm(raft.term())
                .leaderId(raft.leaderId())
                .raftIndex(raft.commitIndex())
                .raftAppliedIndex(state.machine().appliedIndex())
                .dbLength(state.fileLength())
                .dbLengthInUse(state.spaceUsed())
                .dbQuota(Math.max(0, config.server().quotaBackendBytes()))
                .compactRevision(state.machine().compactRevision())
                .keyCount(state.machine().keyCount())
                .downgradeMajor((short) state.machine().downgrade().major())
                .downgradeMinor((short) state.machine().downgrade().minor())
                .memberFeatureLevel(level.offered())
                .clusterFeatureLevel(state.machine().featureLevel());
        encoder.flags().clear().learner(raft.membership().isLearner(raft.memberId()));
        encoder.serverVersion(Version.NUMBER).storageVersion(Version.STORAGE).errors(errors());
        responder.complete(request, buffer, 0, encoder.limit());
    }

    /** Space is given back all the time: there is nothing to wait for. */
    void defragmented(Envelope request) {
        DefragmentReplyEncoder reply = new DefragmentReplyEncoder().wrapAndApplyHeader(buffer, 0, header);
        reply.correlationId(request.correlationId())
                .revision(state.machine().revision())
                .raftTerm(raft.term());
        reply.flags().clear();
        responder.complete(request, buffer, 0, reply.limit());
    }

    /** Alarms in etcd's words, then what is no alarm, or not yet: one line each. */
    private String errors() {
        StringJoiner errors = new StringJoiner("\n");
        if (raft.leaderId() == 0) {
            errors.add(ApiError.NO_LEADER.text());
        }
        for (AlarmTable.Alarm alarm : state.machine().alarms().alarms()) {
            errors.add("memberID:" + Long.toUnsignedString(alarm.memberId()) + " alarm:"
                    + (alarm.alarm() == AlarmTable.NO_SPACE ? "NOSPACE " : "CORRUPT "));
        }
        if (state.isFenced()) {
            errors.add("CORRUPT: the state of this member cannot be believed: it waits for another one");
        } else if (state.isClusterCorrupt()) {
            errors.add("CORRUPT: the members differ, and no majority agrees");
        }
        if (state.isDiskFull()) {
            errors.add("NOSPACE: the disk of this member is nearly full: writes are refused until it has room");
        }
        return errors.toString();
    }
}
