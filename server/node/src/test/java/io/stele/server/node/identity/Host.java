package io.stele.server.node.identity;

import io.stele.storage.wal.ClusterOrigin;
import io.stele.storage.wal.Superblock;

/** A model member: its disk and its process. A member that is down is one that takes no step. */
final class Host implements LocalMember {
    final int id;
    final boolean isOlderRelease;
    final boolean allowsOlderReleases;
    Disk disk;
    Disk image;

    boolean leads;
    int commit;
    long usedIncarnation;
    boolean isRiseDue;
    boolean isAcknowledged;
    boolean isUnlisted;

    /** Not null only within a step. */
    ClusterOrigin stagedOrigin;

    /** The provisional origin that this process had before the present one, which a late handshake still reports. */
    ClusterOrigin formerOrigin;

    // The remaining fields are for the checks.
    int periodCount;
    boolean hasPeriod;

    /** The timelines in which the member has voted or stored entries, and those of which it has forgotten that. */
    int tookPartIn;

    int forgot;

    /** Whether it has, since it forgot, met a peer that could not tell. */
    boolean isUnwitnessed;

    Host(int id, boolean isOlderRelease, boolean allowsOlderReleases) {
        this.id = id;
        this.isOlderRelease = isOlderRelease;
        this.allowsOlderReleases = allowsOlderReleases;
    }

    Host copy() {
        Host copy = new Host(id, isOlderRelease, allowsOlderReleases);
        copy.disk = disk.copy();
        copy.image = image == null ? null : image.copy();
        copy.leads = leads;
        copy.commit = commit;
        copy.usedIncarnation = usedIncarnation;
        copy.isRiseDue = isRiseDue;
        copy.isAcknowledged = isAcknowledged;
        copy.formerOrigin = formerOrigin;
        copy.periodCount = periodCount;
        copy.hasPeriod = hasPeriod;
        copy.tookPartIn = tookPartIn;
        copy.forgot = forgot;
        copy.isUnwitnessed = isUnwitnessed;
        return copy;
    }

    Incarnation incarnation() {
        return new Incarnation(disk.incarnation, usedIncarnation);
    }

    /** What the receiver reads in this member's handshake. */
    PeerOrigin reportTo(Host receiver) {
        if (isOlderRelease || receiver.isOlderRelease) {
            boolean isBlank = commit == 0 && disk.incarnation < Superblock.FIRST_VOTING_INCARNATION;
            return new PeerOrigin(ClusterOrigin.LEGACY, 0, isBlank, Math.max(1, disk.incarnation));
        }
        return new PeerOrigin(origin(), leads ? term() : 0, !hasData(), 0);
    }

    void follow(long newTerm) {
        if (newTerm > disk.term) {
            disk.term = newTerm;
            disk.vote = Disk.NO_VOTE;
            leads = false;
        }
    }

    @Override
    public ClusterOrigin origin() {
        return disk.origin;
    }

    @Override
    public ClusterOrigin nextOrigin() {
        return stagedOrigin == null ? disk.origin : stagedOrigin;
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
    public boolean allowsOlderReleases() {
        return allowsOlderReleases;
    }

    @Override
    public boolean isAcknowledged() {
        return isAcknowledged;
    }

    @Override
    public boolean isAnswered() {
        return true;
    }

    @Override
    public long voteFloorTerm() {
        return disk.floorTerm;
    }

    @Override
    public boolean isForked() {
        return false;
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
