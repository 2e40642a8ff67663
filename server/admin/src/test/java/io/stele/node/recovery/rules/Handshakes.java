package io.stele.node.recovery.rules;

import io.stele.storage.wal.TimelineId;
import io.stele.storage.wal.WalSalvage;
import java.util.Arrays;

/** Carries out the real rules' decisions, as {@code IncarnationHandshake} and {@code PeerTimelines} do. */
final class Handshakes {
    /** A question, the new number, and its acknowledgement. */
    private static final int ROUNDS = 3;

    private final Flaw flaw;
    private final Copies copies;

    Handshakes(Flaw flaw, Copies copies) {
        this.flaw = flaw;
        this.copies = copies;
    }

    void start(World world, Host host) {
        host.leads = false;
        host.commit = host.disk.checkpoint;
        host.usedIncarnation = host.disk.incarnation;
        host.isRiseDue = true;
        host.isAcknowledged = host.isSoleVoter();
        host.isAnswered = !world.scenario.has(Fault.OVERTAKEN_ANSWER);
        host.answeredBy = 0;
        host.acknowledgedBy = 0;
        host.awaitsProof = false;
        host.hasPeriod = false;
        host.formerTimelineId = null;
        for (Host peer : world.hosts) {
            peer.disk.rememberedProcesses &= ~(1 << host.id);
            if (peer.image != null) {
                peer.image.rememberedProcesses &= ~(1 << host.id);
            }
        }
        rise(host, flaw == Flaw.START_RAISES_INCARNATION, false);
    }

    /** The two try to connect, and finish their handshakes if they can. */
    void meet(World world, Host one, Host other) {
        boolean mustStopOne = canTell(other, one);
        boolean mustStopOther = canTell(one, other);
        for (int round = 0; round < ROUNDS && areLinked(world, one, other); round++) {
            exchange(world, one, other);
        }
        world.require(
                !(mustStopOne && one.leads) && !(mustStopOther && other.leads), Property.REACHED_MEMBER_STOPS_SERVING);
    }

    /** Whether the peer tries to reach a stray member, and has seen it in service since its image was taken. */
    private static boolean canTell(Host acknowledger, Host member) {
        return member.isStray
                && acknowledger.lists(member)
                && acknowledger.timelineId().matches(member.timelineId())
                && acknowledger.disk.rememberedPeriod[member.id] > member.disk.period
                && Incarnation.countsAnswer(member.lastTerm(), lostTerm(acknowledger));
    }

    /** The transport passes frames only between members that have each connected to the other. */
    boolean areLinked(World world, Host one, Host other) {
        return !world.scenario.changesMembers()
                || (world.isRunning(one)
                        && world.isRunning(other)
                        && hears(one, other)
                        && hears(other, one)
                        && copies.reaches(world, one, other)
                        && copies.reaches(world, other, one));
    }

    private boolean hears(Host self, Host peer) {
        boolean isQueried = peer.lists(self) && peer.timelineId().matches(self.timelineId());
        return self.lists(peer) || (flaw != Flaw.IGNORES_UNLISTED_MEMBERS && isQueried && self.lacks(peer));
    }

    /** Applies committed entries. A change of membership makes the member's number due to rise. */
    void apply(World world, Host host, int index) {
        Members before = host.members();
        world.apply(host, index);
        if (!host.isRiseDue && !host.members().equals(before) && flaw != Flaw.NO_RISE_AFTER_A_CHANGE) {
            host.isRiseDue = true;
            host.answeredBy = 0;
        }
    }

    /** As {@code AcknowledgingPeers} counts: in the member's own configuration, or in a newer one of these peers. */
    private boolean areQuorum(World world, Host self, int peers) {
        Members own = self.members();
        boolean isQuorum = peers != 0 && Integer.bitCount(peers & own.voters()) >= own.voterCount() / 2;
        for (Host peer : world.hosts) {
            if (!isQuorum && (peers & peer.bit()) != 0 && peer.commit > self.commit) {
                Members newer = peer.members();
                long count = Arrays.stream(world.hosts)
                        .filter(each -> (peers & newer.voters() & each.bit()) != 0
                                && each.members().equals(newer))
                        .count();
                isQuorum =
                        flaw != Flaw.COUNTS_ONLY_LISTED_PEERS && newer.isVoter(peer) && count >= newer.voterCount() / 2;
            }
        }
        return isQuorum;
    }

    private void onAnswer(World world, Host self, Host peer, boolean isAdmitted) {
        if (self.awaitsProof) {
            self.isAnswered = false;
            return;
        }
        self.isAnswered |= isAdmitted;
        int answeredBy = self.answeredBy | (isAdmitted && counts(self, peer) ? peer.bit() : 0);
        self.answeredBy = world.scenario.changesMembers() && self.isRiseDue ? answeredBy : 0;
        rise(self, areQuorum(world, self, answeredBy), false);
    }

    /** One question and its answer in each direction. */
    void exchange(World world, Host one, Host other) {
        boolean hasOneAnswered = receive(world, other, one);
        boolean hasOtherAnswered = receive(world, one, other);
        onAnswer(world, other, one, hasOneAnswered);
        onAnswer(world, one, other, hasOtherAnswered);
    }

    private boolean counts(Host self, Host peer) {
        return flaw == Flaw.ROLLED_BACK_PEER_COUNTS || Incarnation.countsAnswer(self.lastTerm(), lostTerm(peer));
    }

    private static long lostTerm(Host peer) {
        return peer.isRiseDue && peer.disk.floorIndex == WalSalvage.UNKNOWN ? peer.disk.floorTerm : 0;
    }

    void rise(Host host, boolean hasQuorumAnswered, boolean knowsLeader) {
        boolean isUnbounded = host.disk.hasFloor() && host.disk.floorIndex == WalSalvage.UNKNOWN;
        if (host.isRiseDue && !host.awaitsProof && Incarnation.mayRise(hasQuorumAnswered, knowsLeader, isUnbounded)) {
            host.disk.incarnation = host.incarnation().next();
            host.isRiseDue = false;
            host.answeredBy = 0;
            host.hasPeriod = false;
        }
    }

    private boolean receive(World world, Host self, Host peer) {
        PeerTimeline report = peer.report();
        self.stagedTimelineId = null;
        if (!Relation.of(self.timelineId(), report).isAdmitted()) {
            return false;
        }
        if (self.forgot != 0 && Incarnation.countsAnswer(self.lastTerm(), lostTerm(peer))) {
            self.isUnacknowledged |= peer.disk.rememberedPeriod[self.id] <= self.disk.period;
            self.forgot = self.isUnacknowledged ? self.forgot : 0;
            world.assume(!(self.isStray && self.isUnacknowledged));
        }
        compare(world, self, peer);
        record(self, peer);
        if (self.awaitsProof) {
            settleReplica(world, self, peer);
        }
        if (wasAddedWithout(self, peer)) {
            onRollback(world, self, peer, self.disk.incarnation);
        }
        boolean isKnownProcess = (self.disk.rememberedProcesses & peer.bit()) != 0;
        if (flaw == Flaw.NO_RISE_AFTER_A_CHANGE && isKnownProcess && peer.forgot == 0) {
            acknowledger(self, peer); // the promise to detect an image stays, although no new number backs it
        }
        return true;
    }

    /** The peer's number need not show that: it may have met the member only on another, emptied disk. */
    private static boolean wasAddedWithout(Host self, Host peer) {
        return self.isSoleVoter()
                && !self.isChangePending()
                && !self.disk.hasFloor()
                && self.lacks(peer)
                && self.timelineId().matches(peer.timelineId());
    }

    private static boolean mayBeReplica(World world, Host self, Host peer) {
        return (world.scenario.startsAsReplica(self) || world.scenario.start == Scenario.Start.BEFORE_TWO_DEMOTIONS)
                && !peer.members().isVoter(self)
                && !self.members().isVoter(self);
    }

    private void settleReplica(World world, Host self, Host peer) {
        if (!mayBeReplica(world, self, peer)) {
            abstain(world, self, peer);
        } else if (flaw == Flaw.REPLICA_BELIEVES_ONE_LIST) {
            self.awaitsProof = false;
        } else if (Incarnation.mayVouch(peer, peer.isChangePending())) {
            if (peer.term() > self.term()) {
                self.follow(peer.term());
                self.disk.vote = self.id;
                self.disk.raiseFloor(WalSalvage.UNKNOWN, self.term());
            }
            self.vouchedBy |= peer.bit();
            self.awaitsProof = !peer.members().isMajority(self.vouchedBy);
        }
    }

    private void abstain(World world, Host self, Host peer) {
        self.awaitsProof = mayBeReplica(world, self, peer);
        self.vouchedBy = 0;
        long term = Incarnation.abstentionTerm(self.term(), peer.term(), self.awaitsProof);
        world.require(
                !world.scenario.isReplica(self) || term <= Math.max(self.term(), peer.term()),
                Property.REPLICA_FORCES_NO_ELECTION);
        self.follow(flaw == Flaw.NO_ABSTENTION ? peer.term() : term);
        self.disk.vote = self.id;
        if (flaw != Flaw.NO_FLOOR_AFTER_ROLLBACK) {
            self.disk.raiseFloor(WalSalvage.UNKNOWN, self.term());
        }
    }

    private void compare(World world, Host self, Host peer) {
        long remembered = recalled(peer, self);
        switch (self.incarnation().compare(remembered, (peer.disk.rememberedProcesses & 1 << self.id) != 0)) {
            case ACKNOWLEDGED -> {
                self.acknowledgedBy |= peer.bit();
                self.isAcknowledged |= areQuorum(world, self, self.acknowledgedBy);
                self.acknowledgedBy = self.isAcknowledged ? 0 : self.acknowledgedBy;
            }
            case DISK_ROLLED_BACK -> onRollback(world, self, peer, peer.disk.remembered[self.id]);
            case PROCESS_ROLLED_BACK -> throw new AssertionError("no process was rolled back:" + world.trace);
            case EARLIER -> {}
        }
    }

    private long recalled(Host acknowledger, Host about) {
        boolean isOfBootstrap = flaw != Flaw.PROVISIONAL_NUMBER_ALWAYS_COUNTS
                && (acknowledger.disk.rememberedProvisional & ~acknowledger.disk.rememberedProcesses & 1 << about.id)
                        != 0;
        return isOfBootstrap && !Incarnation.isComparableWithProvisional(about.report(), lostTerm(about))
                ? 0
                : acknowledger.disk.remembered[about.id];
    }

    private void record(Host self, Host peer) {
        if (peer.incarnation().own() > recalled(self, peer)) {
            self.disk.rememberedProvisional &= ~(1 << peer.id);
            self.disk.rememberedProvisional |= peer.report().timelineId().isProvisional() ? 1 << peer.id : 0;
            self.disk.remembered[peer.id] = peer.incarnation().own();
            self.disk.rememberedProcesses |= 1 << peer.id;
            acknowledger(self, peer);
        }
    }

    /** For the checks: the member has seen the peer in service, and is expected to notice if that is forgotten. */
    static void acknowledger(Host self, Host peer) {
        boolean awaitsAcknowledgement = peer.forgot != 0 && !peer.isUnacknowledged;
        if (!peer.hasPeriod && !awaitsAcknowledgement) {
            peer.hasPeriod = true;
            peer.disk.period = ++peer.periodCount;
        }
        self.disk.rememberedPeriod[peer.id] = peer.disk.period;
    }

    /** Whether the peer knows the member only from a bootstrap that has committed nothing. */
    private static boolean isKnownFromAnAbandonedBootstrap(World world, Host self, Host peer) {
        return world.scenario == Scenario.BOOTSTRAPS
                && peer.timelineId().isProvisional()
                && !self.timelineId().isProvisional()
                && self.hasData()
                && !self.disk.hasFloor()
                && world.commitsOf(self).size() == world.commits.size();
    }

    private void onRollback(World world, Host self, Host peer, long usedIncarnation) {
        world.require(!isKnownFromAnAbandonedBootstrap(world, self, peer), Property.NO_FALSE_ROLLBACK);
        abstain(world, self, peer);
        TimelineId timelineId = peer.report().timelineId();
        if (!timelineId.isProvisional() && TimelineIdRules.mayAdopt(self, timelineId)) {
            leaveFor(self, timelineId);
            saveTimelineId(world, self, timelineId);
        }
        self.disk.incarnation = 1;
        self.usedIncarnation = usedIncarnation;
        self.isAcknowledged = false;
        self.answeredBy = 0;
        self.acknowledgedBy = 0;
        self.isRiseDue = true;
        self.forgot = 0;
        self.isUnacknowledged = false;
    }

    void leaveFor(Host self, TimelineId other) {
        if (self.timelineId().matches(other)) {
            return;
        }
        self.leads = false;
        if (flaw != Flaw.KEEPS_ENTRIES_FOR_ANY_TIMELINE_ID && self.lastIndex() > self.commit) {
            self.disk.keep(self.commit);
        }
    }

    static void saveTimelineId(World world, Host self, TimelineId timelineId) {
        self.stagedTimelineId = null;
        if (timelineId.equals(self.timelineId())) {
            return;
        }
        if (self.timelineId().isProvisional() && world.scenario.has(Fault.LATE_MESSAGE)) {
            self.formerTimelineId = self.timelineId();
        }
        self.disk.timelineId = timelineId;
    }
}
