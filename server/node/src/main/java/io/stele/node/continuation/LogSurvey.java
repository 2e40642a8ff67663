package io.stele.node.continuation;

import io.stele.consensus.RaftStatus;
import io.stele.machine.FeatureLevel;
import io.stele.machine.record.MemberRecord;
import io.stele.membership.Membership;
import io.stele.node.log.ReplicatedLog;
import io.stele.node.member.IncarnationHandshake;
import io.stele.node.member.PeerRegistry;
import io.stele.node.state.StateView;
import io.stele.node.survivor.ContinueRule;
import io.stele.node.survivor.LogEnd;
import io.stele.node.survivor.MemberReport;
import io.stele.protocol.MalformedMessageException;
import io.stele.transport.peer.StreamKind;
import io.stele.transport.peer.codec.LogQueryDecoder;
import io.stele.transport.peer.codec.LogQueryEncoder;
import io.stele.transport.peer.codec.LogReportDecoder;
import io.stele.transport.peer.codec.LogReportEncoder;
import io.stele.transport.peer.codec.MessageHeaderDecoder;
import io.stele.transport.peer.codec.MessageHeaderEncoder;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * Asks all members for their logs and vote floors, and answers their queries. Each round has an ID that no other round
 * or process uses, so a report is never older than the round that counts it.
 *
 * <p>A round may claim a term. A member without a leader grants the claim if that term is new to it, and so grants each
 * term once. It then votes for no candidate in that term, and takes no entries from earlier leaders. It reports once
 * that is durable. No query changes a vote floor, so a stale one costs a term at most.
 *
 * <p>An old disk lacks the members that were added later. So a round also waits for those that any member has heard of.
 */
public final class LogSurvey {
    /** The claimed term of a round that only asks. */
    static final long NO_CLAIM = 0;

    private record Query(long fromId, long roundId, long claimedTerm) {}

    private final ReplicatedLog log;
    private final RaftStatus raft;
    private final StateView state;
    private final PeerRegistry peers;
    private final IncarnationHandshake handshake;
    private final Long2ObjectHashMap<MemberReport> reports = new Long2ObjectHashMap<>();
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();

    private final Set<Long> unlistedIds = new TreeSet<>();
    private Query round;
    private Query granted;
    private Membership asked;

    LogSurvey(ReplicatedLog log, StateView state, PeerRegistry peers, IncarnationHandshake handshake, long bootId) {
        this.log = log;
        raft = log.status();
        this.state = state;
        this.peers = peers;
        this.handshake = handshake;
        round = new Query(raft.memberId(), bootId, NO_CLAIM);
        asked = raft.membership();
    }

    boolean hasLeader() {
        return raft.isLeader() || raft.isLed();
    }

    void begin(long claimedTerm) {
        round = new Query(raft.memberId(), round.roundId() + 1, claimedTerm);
        reports.clear();
        unlistedIds.clear();
        asked = raft.membership().isEmpty() ? seedMembership() : raft.membership();
    }

    private Membership seedMembership() {
        LongStream others = peers.others().stream().mapToLong(MemberRecord::memberId);
        long[] replicaIds =
                peers.replicaIds().stream().mapToLong(Long::longValue).toArray();
        return Membership.of(
                LongStream.concat(others, LongStream.of(raft.memberId()))
                        .sorted()
                        .toArray(),
                replicaIds);
    }

    /** Sends the query to each member that has not answered, and returns whether all have. A claim needs no replica. */
    boolean ask() {
        LogQueryEncoder query = new LogQueryEncoder()
                .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                .roundId(round.roundId())
                .claimedTerm(round.claimedTerm());
        boolean isAdmitted = admit(round);
        boolean haveAllAnswered = true;
        peers.unlistedIds().forEach(this::alsoAsk);
        for (long memberId : result().memberIds().toArray()) {
            if (memberId != raft.memberId() && !reports.containsKey(memberId)) {
                send(memberId, query.limit());
                haveAllAnswered = false;
            }
        }
        return isAdmitted && (round.claimedTerm() == NO_CLAIM ? haveAllAnswered : result().isComplete());
    }

    private void alsoAsk(long memberId) {
        if (memberId != 0 && !asked.contains(memberId) && !wasRemoved(memberId)) {
            unlistedIds.add(memberId);
        }
    }

    private boolean wasRemoved(long memberId) {
        return !state.isFenced() && state.machine().members().wasRemoved(memberId);
    }

    /** The answers so far, and this member's own as of now. */
    ContinueRule result() {
        List<MemberReport> all = new ArrayList<>(List.of(ownReport()));
        reports.values().forEach(all::add);
        List<Long> replicaIds =
                peers.replicaIds().stream().filter(asked::isLearner).toList();
        return new ContinueRule(asked, replicaIds, List.copyOf(unlistedIds), all);
    }

    /** Takes the query's claim if it can, and returns whether the query may be answered now. */
    private boolean admit(Query query) {
        if (query.claimedTerm() > raft.term() && !hasLeader()) {
            handshake.passGivenUpDisks();
            log.reserveTerm(query.claimedTerm());
            granted = query;
        }
        return query.claimedTerm() == NO_CLAIM || (query.equals(granted) && log.isSettledIn(query.claimedTerm()));
    }

    /**
     * Until the origin is settled, the log has no writes, and its terms may be those of another bootstrap. The terms of
     * a forked log were won by no election of the cluster. Both count as empty.
     */
    private MemberReport ownReport() {
        boolean counts = !log.awaitsOrigin() && !log.isForked();
        return new MemberReport(
                raft.memberId(),
                raft.term(),
                counts ? log.durableEnd() : LogEnd.EMPTY,
                log.voteFloor(),
                counts && !state.isFenced() && raft.membership().isVoter(raft.memberId()),
                !log.awaitsOrigin()
                        && !state.isFenced()
                        && raft.membership().contains(raft.memberId())
                        && raft.durableIndex() > 0,
                hasLeader(),
                MemberReport.hashOf(raft.membership()));
    }

    public void onQuery(long fromId, DirectBuffer source, int offset, int length) {
        LogQueryDecoder query = new LogQueryDecoder()
                .wrapAndApplyHeader(source, offset, header(source, offset, length, LogQueryDecoder.BLOCK_LENGTH));
        if (!admit(new Query(fromId, query.roundId(), query.claimedTerm()))) {
            return;
        }
        MemberReport own = ownReport();
        LogReportEncoder report = new LogReportEncoder()
                .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                .roundId(query.roundId())
                .term(own.term())
                .logTerm(own.log().term())
                .logIndex(own.log().index())
                .floorTerm(own.floor().term())
                .floorIndex(own.floor().index())
                .mayLead((byte) (own.mayLead() ? 1 : 0))
                .mayRecover((byte) (own.mayRecover() ? 1 : 0))
                .membersHash(own.membersHash())
                .hasLeader((byte) (own.hasLeader() ? 1 : 0));
        // The asker may be unknown to the unlisted members, even to those that this member has a link to. A report
        // names only one, so it is repeated for each.
        long[] heardOf = peers.unlistedIds().filter(id -> id != fromId).sorted().toArray();
        for (long unlistedId : heardOf.length == 0 ? new long[] {0} : heardOf) {
            send(fromId, report.unlistedId(unlistedId).limit());
        }
    }

    public void onReport(long fromId, DirectBuffer source, int offset, int length) {
        MessageHeaderDecoder header = header(source, offset, length, LogReportDecoder.BLOCK_LENGTH);
        LogReportDecoder report = new LogReportDecoder().wrapAndApplyHeader(source, offset, header);
        if (report.roundId() == round.roundId() && (asked.contains(fromId) || unlistedIds.contains(fromId))) {
            alsoAsk(report.unlistedId());
            reports.put(
                    fromId,
                    new MemberReport(
                            fromId,
                            report.term(),
                            new LogEnd(report.logTerm(), report.logIndex()),
                            new LogEnd(report.floorTerm(), report.floorIndex()),
                            report.mayLead() != 0,
                            report.mayRecover() == 1,
                            report.hasLeader() != 0,
                            report.membersHash()));
        }
    }

    private static MessageHeaderDecoder header(DirectBuffer source, int offset, int length, int blockLengthMin) {
        MessageHeaderDecoder header = new MessageHeaderDecoder().wrap(source, offset);
        if (header.blockLength() < blockLengthMin
                || header.blockLength() > length - MessageHeaderDecoder.ENCODED_LENGTH) {
            throw new MalformedMessageException("a log query or report is truncated");
        }
        return header;
    }

    /** A continuation raises the level of the data, so a member that is held below that level takes no part. */
    private void send(long memberId, int length) {
        if (Math.min(log.level().offered(), peers.featureLevel(memberId)) >= FeatureLevel.CONTINUE) {
            peers.send(memberId, StreamKind.URGENT, buffer, 0, length);
        }
    }
}
