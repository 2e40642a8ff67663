package io.stele.node.recovery.rules;

import io.stele.storage.wal.TimelineId;
import io.stele.storage.wal.WalSalvage;

/** A model member: its disk and its process. A member that is down is one that takes no step. */
final class Host implements LocalMember {
    final int id;
    Disk disk;
    Disk image;

    boolean leads;
    int commit;
    long usedIncarnation;
    boolean isRiseDue;
    boolean isAcknowledged;
    boolean isUnlisted;
    boolean isAnswered = true;

    /** A bit for each peer. They are kept only where one peer may be too few. */
    int answeredBy;

    int acknowledgedBy;

    /** As {@code ReplicaProof}: whether it waits for the voters' word, and a bit for each one that has given it. */
    boolean awaitsProof;

    int vouchedBy;

    /** Not null only within a step. */
    TimelineId stagedTimelineId;

    /**
     * The provisional timeline ID that this process had before the present one, which a late handshake still reports.
     */
    TimelineId formerTimelineId;

    // The remaining fields are for the checks.
    int periodCount;
    boolean hasPeriod;

    /** The timelines in which the member has voted or stored entries, and those of which it has forgotten that. */
    int tookPartIn;

    int forgot;

    /** Whether it has, since it forgot, met a peer that could not tell. */
    boolean isUnacknowledged;

    /** Whether it has elected itself as the sole voter of an old disk. No rule can prevent that. */
    boolean isStray;

    Host(int id) {
        this.id = id;
    }

    Host copy() {
        Host copy = new Host(id);
        copy.disk = disk.copy();
        copy.image = image == null ? null : image.copy();
        copy.leads = leads;
        copy.commit = commit;
        copy.usedIncarnation = usedIncarnation;
        copy.isRiseDue = isRiseDue;
        copy.isAcknowledged = isAcknowledged;
        copy.formerTimelineId = formerTimelineId;
        copy.periodCount = periodCount;
        copy.hasPeriod = hasPeriod;
        copy.tookPartIn = tookPartIn;
        copy.forgot = forgot;
        copy.isUnacknowledged = isUnacknowledged;
        copy.isAnswered = isAnswered;
        copy.answeredBy = answeredBy;
        copy.acknowledgedBy = acknowledgedBy;
        copy.awaitsProof = awaitsProof;
        copy.vouchedBy = vouchedBy;
        copy.isStray = isStray;
        return copy;
    }

    int bit() {
        return 1 << id;
    }

    /** The last configuration that the member knows to be committed. */
    Members members() {
        for (int index = commit; index > 0; index--) {
            Members change = disk.log.get(index - 1).change();
            if (change != null) {
                return change;
            }
        }
        return disk.initial;
    }

    boolean hasState() {
        return disk.initial.voters() != 0;
    }

    boolean isChangePending() {
        return disk.log.stream().skip(commit).anyMatch(entry -> entry.change() != null);
    }

    boolean isSoleVoter() {
        return members().voters() == bit();
    }

    /** A member without a state has seed members instead of a list. */
    boolean lists(Host peer) {
        return !hasState() || members().contains(peer);
    }

    /** Whether its state has no record of the peer, as a member or as a removed one. */
    boolean lacks(Host peer) {
        return !disk.initial.contains(peer)
                && disk.log.subList(0, commit).stream()
                        .noneMatch(entry ->
                                entry.change() != null && entry.change().contains(peer));
    }

    Incarnation incarnation() {
        return new Incarnation(disk.incarnation, usedIncarnation);
    }

    /** What a peer reads in this member's handshake. */
    PeerTimeline report() {
        return new PeerTimeline(timelineId(), leads ? term() : 0, !hasData());
    }

    void follow(long newTerm) {
        if (newTerm > disk.term) {
            disk.term = newTerm;
            disk.vote = Disk.NO_VOTE;
            leads = false;
        }
    }

    @Override
    public TimelineId timelineId() {
        return disk.timelineId;
    }

    @Override
    public TimelineId nextTimelineId() {
        return stagedTimelineId == null ? disk.timelineId : stagedTimelineId;
    }

    @Override
    public long term() {
        return disk.term;
    }

    @Override
    public long durableTerm() {
        return disk.term;
    }

    @Override
    public long firstIndex() {
        return disk.firstIndex;
    }

    @Override
    public long lastIndex() {
        return disk.log.size();
    }

    @Override
    public long lastTerm() {
        return disk.termAt(lastIndex());
    }

    @Override
    public long commitIndex() {
        return commit;
    }

    @Override
    public long commitTerm() {
        return disk.termAt(commit);
    }

    @Override
    public boolean hasLostEntries() {
        return disk.hasFloor();
    }

    @Override
    public boolean isAcknowledged() {
        return isAcknowledged;
    }

    @Override
    public boolean isAnswered() {
        return isAnswered;
    }

    /** Whether it is a sole voter that counts as rolled back, and so waits for the operator. */
    boolean isForked() {
        return disk.floorIndex == WalSalvage.UNKNOWN && isSoleVoter();
    }

    @Override
    public boolean commitsAlone() {
        return isForked() || (isSoleVoter() && !isChangePending() && !hasLostEntries());
    }

    @Override
    public boolean isUnlisted() {
        return isUnlisted;
    }

    @Override
    public boolean hasLeft(long peerId) {
        return false;
    }
}
