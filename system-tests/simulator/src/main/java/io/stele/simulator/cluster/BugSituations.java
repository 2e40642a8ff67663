package io.stele.simulator.cluster;

import static io.stele.simulator.SimTime.SECOND_NS;

import io.stele.consensus.Raft;
import io.stele.consensus.Role;
import io.stele.node.Node;
import io.stele.simulator.Sometimes;
import io.stele.simulator.cluster.check.TrackedMember;
import io.stele.transport.peer.codec.ForwardedReplyDecoder;
import io.stele.transport.peer.codec.ForwardedRequestDecoder;
import io.stele.transport.peer.codec.LeaderDigestDecoder;
import io.stele.transport.peer.codec.MessageHeaderDecoder;
import org.agrona.DirectBuffer;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.collections.Long2LongHashMap;

/** Counts the situations in which seeds have found bugs, so that tests can require a run to reach them. */
final class BugSituations {
    /** What one process of a member has done so far. */
    private static final class ProcessRecord {
        private long ledTerm;
        private long epochAsLeader;
        private boolean wasLeader;
        private boolean wasFenced;
        private long commitIndex;
        private long commitMovedNs;
        private long applyMovedNs;
    }

    private final ClusterWorld world;
    private final Int2ObjectHashMap<ProcessRecord> records = new Int2ObjectHashMap<>();
    private final Long2LongHashMap bootNumberOfBootId = new Long2LongHashMap(0);
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final ForwardedRequestDecoder request = new ForwardedRequestDecoder();
    private final ForwardedReplyDecoder reply = new ForwardedReplyDecoder();

    BugSituations(ClusterWorld world) {
        this.world = world;
    }

    void onOpened(SimMember member) {
        records.put(member.number, new ProcessRecord());
    }

    /** The member's duty cycle is over. */
    void onCycle(SimMember member, boolean hasApplied) {
        ProcessRecord seen = records.get(member.number);
        Node node = member.node();
        if (node.isFenced() && !seen.wasFenced) {
            noteIf(seen.wasLeader, Sometimes.LEADER_FENCED);
            noteIf(hasApplied, Sometimes.FENCED_IN_CYCLE_THAT_APPLIED);
            noteIf(world.prefix.lastIndex() == 0, Sometimes.STATE_LOST_BEFORE_FIRST_ENTRY);
        }
        noteIf(
                member.tracked.installCount() > 0
                        && member.tracked.log.durableTo() == node.machine().installedIndex()
                        && node.log().lastIndex() > member.tracked.log.durableTo(),
                Sometimes.APPEND_AFTER_SNAPSHOT_BEFORE_FSYNC);
        seen.wasFenced = node.isFenced();
        seen.wasLeader = member.isLeader();
        if (member.isLeader()) {
            onLeaderCycle(seen, node.raft(), member.applied(), hasApplied);
        }
    }

    private void onLeaderCycle(ProcessRecord seen, Raft raft, long appliedIndex, boolean hasApplied) {
        long nowNs = world.time.nanoTime();
        if (raft.term() != seen.ledTerm) {
            noteIf(seen.ledTerm != 0 && raft.logEpoch() != seen.epochAsLeader, Sometimes.REELECTED_AFTER_TRUNCATION);
            seen.ledTerm = raft.term();
            seen.epochAsLeader = raft.logEpoch();
            seen.commitMovedNs = nowNs;
            seen.applyMovedNs = nowNs;
        }
        if (raft.commitIndex() != seen.commitIndex || raft.commitIndex() == raft.lastIndex()) {
            noteIf(
                    nowNs - seen.commitMovedNs > SECOND_NS && raft.commitIndex() != seen.commitIndex,
                    Sometimes.LEADER_COMMIT_STALLED_A_SECOND);
            seen.commitIndex = raft.commitIndex();
            seen.commitMovedNs = nowNs;
        }
        if (hasApplied || appliedIndex == raft.commitIndex()) {
            noteIf(hasApplied && nowNs - seen.applyMovedNs > SECOND_NS, Sometimes.LEADER_APPLY_LAGGED_A_SECOND);
            seen.applyMovedNs = nowNs;
        }
    }

    void onSend(TrackedMember sender, long receiverId, DirectBuffer buffer, int offset) {
        switch (header.wrap(buffer, offset).templateId()) {
            case ForwardedRequestDecoder.TEMPLATE_ID ->
                bootNumberOfBootId.put(
                        request.wrapAndApplyHeader(buffer, offset, header).bootId(), sender.bootNumber());
            case ForwardedReplyDecoder.TEMPLATE_ID -> {
                SimMember receiver = world.memberById(receiverId);
                long bootNumber = bootNumberOfBootId.get(
                        reply.wrapAndApplyHeader(buffer, offset, header).bootId());
                noteIf(receiver.isUp() && receiver.bootNumber() != bootNumber, Sometimes.REPLY_TO_RESTARTED_FORWARDER);
            }
            case LeaderDigestDecoder.TEMPLATE_ID -> {
                SimMember receiver = world.memberById(receiverId);
                noteIf(
                        receiver != null
                                && receiver.isUp()
                                && receiver.node()
                                        .machine()
                                        .members()
                                        .membership()
                                        .isEmpty(),
                        Sometimes.DIGEST_REQUEST_TO_MEMBER_WITHOUT_STATE);
            }
            default -> {}
        }
    }

    void onEnding(SimMember member) {
        noteIf(
                member.disk.names().stream().anyMatch(name -> name.startsWith("incoming")),
                Sometimes.STOPPED_WHILE_RECEIVING_SNAPSHOT);
        noteIf(
                member.tracked.log.isTruncating(member.node().raft().logEpoch()),
                Sometimes.STOPPED_WHILE_TRUNCATING_LOG);
    }

    void onWrite(SimMember member) {
        noteIf(
                member.bootNumber() > 1 && member.node().raft().leaderId() == 0 && world.leader() != null,
                Sometimes.WRITE_AT_RESTARTED_MEMBER_WITHOUT_LEADER);
    }

    void onFaultsEnding() {
        noteIf(world.leader() == null, Sometimes.FAULTS_ENDED_WITHOUT_LEADER);
        for (SimMember member : world.up()) {
            noteIf(member.threads.isDiskStalled(), Sometimes.FAULTS_ENDED_WITH_STALLED_DISK);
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
