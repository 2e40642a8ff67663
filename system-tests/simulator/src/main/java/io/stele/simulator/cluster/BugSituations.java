package io.stele.simulator.cluster;

import static io.stele.simulator.SimTime.SECOND_NS;

import io.stele.consensus.Raft;
import io.stele.consensus.Role;
import io.stele.server.node.Node;
import io.stele.simulator.Sometimes;
import io.stele.transport.peer.codec.DigestProbeDecoder;
import io.stele.transport.peer.codec.ForwardedReplyDecoder;
import io.stele.transport.peer.codec.ForwardedRequestDecoder;
import io.stele.transport.peer.codec.MessageHeaderDecoder;
import org.agrona.DirectBuffer;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.collections.Long2LongHashMap;

/** Counts the situations in which seeds have found bugs, so that tests can require a run to reach them. */
final class BugSituations {
    /** What one process of a member has done so far. */
    private static final class History {
        private long ledTerm;
        private long epochAsLeader;
        private boolean wasLeader;
        private boolean wasFenced;
        private long commitIndex;
        private long commitMovedNs;
        private long applyMovedNs;
    }

    private final ClusterWorld world;
    private final Int2ObjectHashMap<History> histories = new Int2ObjectHashMap<>();
    private final Long2LongHashMap incarnationOfBootId = new Long2LongHashMap(0);
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final ForwardedRequestDecoder request = new ForwardedRequestDecoder();
    private final ForwardedReplyDecoder reply = new ForwardedReplyDecoder();

    BugSituations(ClusterWorld world) {
        this.world = world;
    }

    void onOpened(SimMember member) {
        histories.put(member.number, new History());
    }

    /** The member's duty cycle is over. */
    void onCycle(SimMember member, boolean hasApplied) {
        History history = histories.get(member.number);
        Node node = member.node();
        if (node.isFenced() && !history.wasFenced) {
            noteIf(history.wasLeader, Sometimes.LEADER_FENCED);
            noteIf(hasApplied, Sometimes.FENCED_IN_CYCLE_THAT_APPLIED);
            noteIf(world.prefix.lastIndex() == 0, Sometimes.STATE_LOST_BEFORE_FIRST_ENTRY);
        }
        noteIf(
                member.installCount() > 0
                        && member.log.durableTo() == node.machine().installedIndex()
                        && node.log().lastIndex() > member.log.durableTo(),
                Sometimes.APPEND_AFTER_SNAPSHOT_BEFORE_FSYNC);
        history.wasFenced = node.isFenced();
        history.wasLeader = member.isLeader();
        if (member.isLeader()) {
            onLeaderCycle(history, node.raft(), member.applied(), hasApplied);
        }
    }

    private void onLeaderCycle(History history, Raft raft, long appliedIndex, boolean hasApplied) {
        long nowNs = world.time.nanoTime();
        if (raft.term() != history.ledTerm) {
            noteIf(
                    history.ledTerm != 0 && raft.logEpoch() != history.epochAsLeader,
                    Sometimes.REELECTED_AFTER_TRUNCATION);
            history.ledTerm = raft.term();
            history.epochAsLeader = raft.logEpoch();
            history.commitMovedNs = nowNs;
            history.applyMovedNs = nowNs;
        }
        if (raft.commitIndex() != history.commitIndex || raft.commitIndex() == raft.lastIndex()) {
            noteIf(
                    nowNs - history.commitMovedNs > SECOND_NS && raft.commitIndex() != history.commitIndex,
                    Sometimes.LEADER_COMMIT_STALLED_A_SECOND);
            history.commitIndex = raft.commitIndex();
            history.commitMovedNs = nowNs;
        }
        if (hasApplied || appliedIndex == raft.commitIndex()) {
            noteIf(hasApplied && nowNs - history.applyMovedNs > SECOND_NS, Sometimes.LEADER_APPLY_LAGGED_A_SECOND);
            history.applyMovedNs = nowNs;
        }
    }

    void onSend(SimMember sender, long receiverId, DirectBuffer buffer, int offset) {
        switch (header.wrap(buffer, offset).templateId()) {
            case ForwardedRequestDecoder.TEMPLATE_ID ->
                incarnationOfBootId.put(
                        request.wrapAndApplyHeader(buffer, offset, header).bootId(), sender.bootNumber());
            case ForwardedReplyDecoder.TEMPLATE_ID -> {
                SimMember receiver = world.memberById(receiverId);
                long incarnation = incarnationOfBootId.get(
                        reply.wrapAndApplyHeader(buffer, offset, header).bootId());
                noteIf(receiver.isUp() && receiver.bootNumber() != incarnation, Sometimes.REPLY_TO_RESTARTED_FORWARDER);
            }
            case DigestProbeDecoder.TEMPLATE_ID -> {
                SimMember receiver = world.memberById(receiverId);
                noteIf(
                        receiver != null
                                && receiver.isUp()
                                && receiver.node()
                                        .machine()
                                        .members()
                                        .membership()
                                        .isEmpty(),
                        Sometimes.DIGEST_PROBE_TO_MEMBER_WITHOUT_STATE);
            }
            default -> {}
        }
    }

    void onEnding(SimMember member) {
        noteIf(
                member.disk.names().stream().anyMatch(name -> name.startsWith("incoming")),
                Sometimes.STOPPED_WHILE_RECEIVING_SNAPSHOT);
        noteIf(member.log.isTruncating(member.node().raft().logEpoch()), Sometimes.STOPPED_WHILE_TRUNCATING_LOG);
    }

    void onWrite(SimMember member) {
        noteIf(
                member.bootNumber() > 1 && member.node().raft().leaderId() == 0 && world.leader() != null,
                Sometimes.WRITE_AT_RESTARTED_MEMBER_WITHOUT_LEADER);
    }

    void onFaultsEnding() {
        noteIf(world.leader() == null, Sometimes.FAULTS_ENDED_WITHOUT_LEADER);
        for (SimMember member : world.up()) {
            noteIf(member.isStalled(), Sometimes.FAULTS_ENDED_WITH_STALLED_DISK);
            noteIf(
                    member.node().raft().role() == Role.CANDIDATE
                            || member.node().raft().role() == Role.PRE_CANDIDATE,
                    Sometimes.FAULTS_ENDED_DURING_ELECTION);
        }
    }

    private void noteIf(boolean condition, Sometimes situation) {
        if (condition) {
            world.coverage.note(situation);
        }
    }
}
