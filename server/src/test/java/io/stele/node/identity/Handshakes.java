package io.stele.node.identity;

import io.stele.storage.wal.ClusterOrigin;
import io.stele.storage.wal.WalSalvage;
import java.util.Arrays;

/** Carries out the real rules' decisions, as {@code IncarnationHandshake} and {@code OriginCheck} do. */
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
        host.formerOrigin = null;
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

    /** Whether the witness tries to reach a stray member, and has seen it in service since its image was taken. */
    private static boolean canTell(Host witness, Host member) {
        return member.isStray
                && witness.lists(member)
                && witness.origin().matches(member.origin())
                && witness.disk.rememberedPeriod[member.id] > member.disk.period
                && Incarnation.countsAnswer(member.lastTerm(), lostTerm(witness));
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
        boolean isQueried = peer.lists(self) && peer.origin().matches(self.origin());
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

    /** As {@code Witnesses} counts: in the member's own configuration, or in a newer one of these peers. */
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
                isQuorum = flaw != Flaw.COUNTS_ONLY_LISTED_WITNESSES
                        && newer.isVoter(peer)
                        && count >= newer.voterCount() / 2;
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
        PeerOrigin report = peer.report();
        self.stagedOrigin = null;
        if (!Relation.of(self.origin(), report).isAdmitted()) {
            return false;
        }
        if (self.forgot != 0 && Incarnation.countsAnswer(self.lastTerm(), lostTerm(peer))) {
            self.isUnwitnessed |= peer.disk.rememberedPeriod[self.id] <= self.disk.period;
            self.forgot = self.isUnwitnessed ? self.forgot : 0;
            world.assume(!(self.isStray && self.isUnwitnessed));
        }
        compare(world, self, peer);
        record(self, peer);
        if (self.awaitsProof) {
            settleReplica(world, self, peer);
        }
        boolean isKnownProcess = (self.disk.rememberedProcesses & peer.bit()) != 0;
        if (flaw == Flaw.NO_RISE_AFTER_A_CHANGE && isKnownProcess && peer.forgot == 0) {
            witness(self, peer); // the promise to detect an image stays, although no new number backs it
        }
        return true;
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
            case DISK_ROLLED_BACK -> onRollback(world, self, peer);
            case PROCESS_ROLLED_BACK -> throw new AssertionError("no process was rolled back:" + world.trace);
            case EARLIER -> {}
        }
    }

    private long recalled(Host witness, Host about) {
        boolean isOfBootstrap = flaw != Flaw.PROVISIONAL_NUMBER_ALWAYS_COUNTS
                && (witness.disk.rememberedProvisional & ~witness.disk.rememberedProcesses & 1 << about.id) != 0;
        return isOfBootstrap && !Incarnation.isComparableWithProvisional(about.report(), lostTerm(about))
                ? 0
                : witness.disk.remembered[about.id];
    }

    private void record(Host self, Host peer) {
        if (peer.incarnation().own() > recalled(self, peer)) {
            self.disk.rememberedProvisional &= ~(1 << peer.id);
            self.disk.rememberedProvisional |= peer.report().origin().isProvisional() ? 1 << peer.id : 0;
            self.disk.remembered[peer.id] = peer.incarnation().own();
            self.disk.rememberedProcesses |= 1 << peer.id;
            witness(self, peer);
        }
    }

    /** For the checks: the member has seen the peer in service, and is expected to notice if that is forgotten. */
    static void witness(Host self, Host peer) {
        boolean awaitsWitness = peer.forgot != 0 && !peer.isUnwitnessed;
        if (!peer.hasPeriod && !awaitsWitness) {
            peer.hasPeriod = true;
            peer.disk.period = ++peer.periodCount;
        }
        self.disk.rememberedPeriod[peer.id] = peer.disk.period;
    }

    /** Whether the peer knows the member only from a bootstrap that has committed nothing. */
    private static boolean isKnownFromAnAbandonedBootstrap(World world, Host self, Host peer) {
        return world.scenario == Scenario.BOOTSTRAPS
                && peer.origin().isProvisional()
                && !self.origin().isProvisional()
                && self.hasData()
                && !self.disk.hasFloor()
                && world.commitsOf(self).size() == world.commits.size();
    }

    private void onRollback(World world, Host self, Host peer) {
        world.require(!isKnownFromAnAbandonedBootstrap(world, self, peer), Property.NO_FALSE_ROLLBACK);
        abstain(world, self, peer);
        ClusterOrigin origin = peer.report().origin();
        if (!origin.isProvisional() && OriginRules.mayAdopt(self, origin)) {
            leaveFor(self, origin);
            saveOrigin(world, self, origin);
        }
        self.disk.incarnation = 1;
        self.usedIncarnation = peer.disk.remembered[self.id];
        self.isAcknowledged = false;
        self.answeredBy = 0;
        self.acknowledgedBy = 0;
        self.isRiseDue = true;
        self.forgot = 0;
        self.isUnwitnessed = false;
    }

    void leaveFor(Host self, ClusterOrigin other) {
        if (self.origin().matches(other)) {
            return;
        }
        self.leads = false;
        if (flaw != Flaw.KEEPS_ENTRIES_FOR_ANY_ORIGIN && self.lastIndex() > self.commit) {
            self.disk.keep(self.commit);
        }
    }

    static void saveOrigin(World world, Host self, ClusterOrigin origin) {
        self.stagedOrigin = null;
        if (origin.equals(self.origin())) {
            return;
        }
        if (self.origin().isProvisional() && world.scenario.has(Fault.LATE_MESSAGE)) {
            self.formerOrigin = self.origin();
        }
        self.disk.origin = origin;
    }
}
