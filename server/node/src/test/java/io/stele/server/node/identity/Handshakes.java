package io.stele.server.node.identity;

import io.stele.storage.wal.ClusterOrigin;
import io.stele.storage.wal.WalSalvage;

/** Carries out the real rules' decisions, as {@code IncarnationHandshake} and {@code OriginCheck} do. */
final class Handshakes {
    /** A question, the new number, and its acknowledgement. */
    private static final int ROUNDS = 3;

    private final Flaw flaw;

    Handshakes(Flaw flaw) {
        this.flaw = flaw;
    }

    void start(World world, Host host) {
        host.leads = false;
        host.commit = host.disk.checkpoint;
        host.usedIncarnation = host.disk.incarnation;
        host.isRiseDue = true;
        host.isAcknowledged = false;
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

    void meet(World world, Host one, Host other) {
        for (int round = 0; round < ROUNDS; round++) {
            exchange(world, one, other);
        }
    }

    /** One question and its answer in each direction. */
    void exchange(World world, Host one, Host other) {
        boolean hasOneAnswered = receive(world, other, one);
        boolean hasOtherAnswered = receive(world, one, other);
        rise(other, hasOneAnswered && counts(other, one), false);
        rise(one, hasOtherAnswered && counts(one, other), false);
    }

    private boolean counts(Host self, Host peer) {
        return flaw == Flaw.ROLLED_BACK_PEER_COUNTS || Incarnation.countsAnswer(self.lastTerm(), lostTerm(self, peer));
    }

    private static long lostTerm(Host self, Host peer) {
        boolean isReported = !self.isOlderRelease && !peer.isOlderRelease;
        return isReported && peer.isRiseDue && peer.disk.floorIndex == WalSalvage.UNKNOWN ? peer.disk.floorTerm : 0;
    }

    void rise(Host host, boolean hasQuorumAnswered, boolean knowsLeader) {
        boolean isUnbounded = host.disk.hasFloor() && host.disk.floorIndex == WalSalvage.UNKNOWN;
        if (host.isRiseDue && Incarnation.mayRise(hasQuorumAnswered, knowsLeader, isUnbounded)) {
            host.disk.incarnation = host.incarnation().next();
            host.isRiseDue = false;
            host.hasPeriod = false;
        }
    }

    private boolean receive(World world, Host self, Host peer) {
        PeerOrigin report = peer.reportTo(self);
        boolean keepsOrigin = flaw == Flaw.LEADS_OLDER_RELEASE_WHILE_PROVISIONAL && !report.isBlank();
        ClusterOrigin origin = keepsOrigin ? self.origin() : OriginRules.beside(self, report);
        self.leads &= origin.matches(self.origin());
        saveOrigin(world, self, origin);
        if (!Relation.of(self.origin(), report).isAdmitted()) {
            return false;
        }
        boolean tells = Relation.of(peer.origin(), self.reportTo(peer)).isAdmitted() || !OriginRules.usesTag(peer);
        if (self.forgot != 0 && Incarnation.countsAnswer(self.lastTerm(), lostTerm(self, peer))) {
            self.isUnwitnessed |= !tells || peer.disk.rememberedPeriod[self.id] <= self.disk.period;
            self.forgot = self.isUnwitnessed ? self.forgot : 0;
        }
        if (tells) {
            compare(world, self, peer);
            record(self, peer);
        }
        return true;
    }

    private void compare(World world, Host self, Host peer) {
        long remembered = recalled(peer, self);
        switch (self.incarnation().compare(remembered, (peer.disk.rememberedProcesses & 1 << self.id) != 0)) {
            case ACKNOWLEDGED -> self.isAcknowledged = true;
            case DISK_ROLLED_BACK -> onRollback(world, self, peer);
            case PROCESS_ROLLED_BACK -> throw new AssertionError("no process was rolled back:" + world.trace);
            case EARLIER -> {}
        }
    }

    private static long recalled(Host witness, Host about) {
        boolean isOfBootstrap =
                (witness.disk.rememberedProvisional & ~witness.disk.rememberedProcesses & 1 << about.id) != 0;
        return isOfBootstrap
                        && !Incarnation.isComparableWithProvisional(about.reportTo(witness), lostTerm(witness, about))
                ? 0
                : witness.disk.remembered[about.id];
    }

    private static void record(Host self, Host peer) {
        if (peer.incarnation().own() > recalled(self, peer)) {
            self.disk.rememberedProvisional &= ~(1 << peer.id);
            self.disk.rememberedProvisional |= peer.reportTo(self).origin().isProvisional() ? 1 << peer.id : 0;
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

    private void onRollback(World world, Host self, Host peer) {
        self.follow(flaw == Flaw.NO_ABSTENTION ? peer.term() : Incarnation.abstentionTerm(self.term(), peer.term()));
        self.disk.vote = self.id;
        if (flaw != Flaw.NO_FLOOR_AFTER_ROLLBACK) {
            self.disk.raiseFloor(WalSalvage.UNKNOWN, self.term());
        }
        ClusterOrigin origin = peer.reportTo(self).origin();
        if (!origin.isProvisional() && OriginRules.mayAdopt(self, origin)) {
            leaveFor(self, origin);
            saveOrigin(world, self, origin);
        }
        self.disk.incarnation = 1;
        self.usedIncarnation = peer.disk.remembered[self.id];
        self.isAcknowledged = false;
        self.isRiseDue = true;
        self.forgot = 0;
        self.isUnwitnessed = false;
    }

    void leaveFor(Host self, ClusterOrigin other) {
        if (self.origin().matches(other)) {
            return;
        }
        self.leads = false;
        boolean keeps = flaw == Flaw.KEEPS_ENTRIES_FOR_ANY_ORIGIN
                || (flaw == Flaw.KEEPS_ENTRIES_FOR_LEGACY_ORIGIN && other.isLegacy());
        if (!keeps && self.lastIndex() > self.commit) {
            if (other.isLegacy()) {
                self.disk.raiseFloor(self.lastIndex(), self.lastTerm());
            }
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
        if (origin.isLegacy()) {
            world.onLegacy(origin);
        }
    }
}
