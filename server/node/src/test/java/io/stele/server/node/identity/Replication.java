package io.stele.server.node.identity;

import io.stele.consensus.Message;
import io.stele.consensus.MessageType;
import io.stele.consensus.VoteFloor;
import io.stele.consensus.log.Entry;
import io.stele.machine.StateMachine;
import io.stele.server.node.identity.PeerAdmission.Verdict;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Raft between two model members, which are a quorum. A request and its reply are one step. Each message passes the
 * real admission rules.
 */
final class Replication {
    private static final DirectBuffer NO_PAYLOAD = new UnsafeBuffer(new byte[0]);
    private static final byte WRITE = StateMachine.COMMAND;

    private final Flaw flaw;
    private final PeerAdmission admission;
    private final Handshakes handshakes;
    private final Message message = new Message();

    Replication(Flaw flaw, PeerAdmission admission, Handshakes handshakes) {
        this.flaw = flaw;
        this.admission = admission;
        this.handshakes = handshakes;
    }

    /** As with a pre-vote, a candidate that would lose keeps its term, or learns the voter's. */
    void campaign(World world, Host candidate, Host voter) {
        if (!candidate.isAcknowledged || candidate.disk.hasFloor()) {
            return;
        }
        long term = candidate.term() + 1;
        begin(MessageType.VOTE, candidate, voter, term).log(candidate.lastIndex(), candidate.lastTerm());
        Verdict verdict = deliver(candidate, voter, candidate.reportTo(voter));
        if (!isStep(verdict)) {
            return;
        }
        if (verdict == Verdict.STEP && !voter.leads && voter.disk.termAt(candidate.commit) == candidate.commitTerm()) {
            world.apply(voter, candidate.commit);
        }
        begin(MessageType.VOTE_REPLY, voter, candidate, term);
        if (!isStep(deliver(voter, candidate, voter.reportTo(candidate)))) {
            return;
        }
        if (!grants(voter, candidate, term)) {
            candidate.follow(voter.term());
            return;
        }
        if (!voter.isAcknowledged) {
            Handshakes.witness(candidate, voter);
        }
        voter.follow(term);
        voter.disk.vote = candidate.id;
        world.takePart(voter, candidate.origin());
        lead(world, candidate, term);
    }

    private static boolean grants(Host voter, Host candidate, long term) {
        boolean isFree = term > voter.term()
                || (term == voter.term() && (voter.disk.vote == Disk.NO_VOTE || voter.disk.vote == candidate.id));
        return isFree
                && !voter.disk.end().isNewerThan(candidate.disk.end())
                && candidate.lastIndex() >= voter.commit
                && reachesFloor(candidate, voter);
    }

    private static boolean reachesFloor(Host host, Host floored) {
        return !floored.disk.hasFloor()
                || VoteFloor.reaches(
                        floored.disk.floorIndex, floored.disk.floorTerm, host.lastIndex(), host.lastTerm());
    }

    static void lead(World world, Host leader, long term) {
        leader.follow(term);
        leader.disk.vote = leader.id;
        leader.leads = true;
        world.takePart(leader, leader.origin());
        world.onElected(leader);
        append(world, leader, false);
    }

    void write(World world, Host leader) {
        if (!leader.origin().isProvisional() || flaw == Flaw.WRITES_WHILE_PROVISIONAL) {
            world.writeCount++;
            append(world, leader, true);
        }
    }

    /** Entry 1 of term 1 is the same in every timeline. */
    private static void append(World world, Host leader, boolean isWrite) {
        int index = leader.disk.log.size() + 1;
        int timeline = index == 1 && leader.term() == 1 ? 0 : world.timeline(leader.origin());
        store(world, leader, new Disk.Logged(index, leader.term(), isWrite, timeline));
    }

    private static void store(World world, Host host, Disk.Logged entry) {
        world.require(!entry.isWrite() || !host.origin().isProvisional(), Property.ORIGINS_STAY_APART);
        world.require(
                host.lastTerm() <= entry.term() && entry.term() <= host.durableTerm(), Property.TERMS_RISE_ON_DISK);
        host.disk.append(entry);
    }

    /**
     * One append, after the leader has found where the logs agree. A follower that first has to save the origin or the
     * term takes the entries from a later one. A follower with a vote floor gets one entry at a time.
     */
    void replicate(World world, Host leader, Host follower, PeerOrigin report) {
        int previous = leader.disk.log.size();
        while (previous > follower.commit && follower.disk.termAt(previous) != leader.disk.termAt(previous)) {
            previous--;
        }
        int last = follower.disk.hasFloor() ? Math.min(previous + 1, leader.disk.log.size()) : leader.disk.log.size();
        List<Disk.Logged> entries = leader.disk.log.subList(previous, last);
        begin(MessageType.APPEND, leader, follower, leader.term()).log(previous, leader.disk.termAt(previous));
        entries.forEach(
                entry -> message.addEntry(entry.term(), entry.isWrite() ? WRITE : Entry.NOOP, NO_PAYLOAD, 0, 0));
        Verdict verdict = deliver(leader, follower, report);
        if (isStep(verdict) && leader.term() >= follower.term()) {
            world.takePart(follower, leader.origin());
            int matched = verdict == Verdict.STEP ? last : previous;
            accept(world, leader, follower, entries.subList(0, matched - previous));
            world.apply(follower, Math.min(leader.commit, matched));
            liftFloor(world, leader, follower);
            acknowledge(world, leader, follower, matched);
        } else if (isStep(verdict)) {
            acknowledge(world, leader, follower, 0);
        }
        Handshakes.saveOrigin(world, follower, follower.nextOrigin());
    }

    private static void accept(World world, Host leader, Host follower, List<Disk.Logged> entries) {
        for (Disk.Logged entry : entries) {
            world.require(follower.origin().matches(leader.origin()), Property.ORIGINS_STAY_APART);
            follower.disk.keep(entry.index() - 1);
            store(world, follower, entry);
        }
        follower.follow(leader.term());
        world.require(!follower.leads, Property.ONE_LEADER_PER_TERM);
        follower.leads = false;
    }

    private void liftFloor(World world, Host leader, Host follower) {
        boolean hasLeadersCommit = follower.disk.termAt(leader.commit)
                == (flaw == Flaw.FLOOR_LIFTED_BY_ANY_COMMIT_INDEX ? leader.commitTerm() : leader.term());
        if (follower.disk.hasFloor() && hasLeadersCommit) {
            world.liftFloor(follower);
        }
        liftReachedFloor(world, follower);
    }

    static void liftReachedFloor(World world, Host host) {
        if (host.disk.hasFloor() && reachesFloor(host, host)) {
            world.liftFloor(host);
        }
    }

    void acknowledge(World world, Host leader, Host follower, int index) {
        begin(MessageType.APPEND_REPLY, follower, leader, follower.term()).refused(follower.term() > leader.term());
        if (isStep(admission.decide(leader, follower.reportTo(leader), message, true))) {
            leader.follow(follower.term());
            boolean counts = leader.leads && leader.term() == follower.term();
            world.require(!counts || leader.origin().matches(follower.origin()), Property.ORIGINS_STAY_APART);
            if (counts && index > leader.commit && leader.disk.termAt(index) == leader.term()) {
                world.commit(leader, follower, index);
            }
        }
    }

    private Message begin(MessageType type, Host from, Host to, long term) {
        return message.reset(type, from.id + 1L, to.id + 1L, term);
    }

    private Verdict deliver(Host from, Host to, PeerOrigin report) {
        Relation outward = Relation.of(from.origin(), to.reportTo(from));
        if (flaw == Flaw.LEADS_OLDER_RELEASE_WHILE_PROVISIONAL
                ? !outward.isAdmitted()
                : !outward.maySend(message.type())) {
            return Verdict.DROP;
        }
        if (Relation.of(to.origin(), report) == Relation.SAME) {
            handshakes.rise(to, false, Incarnation.showsLeader(message, to.term(), to.disk.floorTerm));
        }
        Verdict verdict = admission.decide(to, report, message, true);
        if (verdict != Verdict.ADOPT_ORIGIN) {
            return verdict;
        }
        handshakes.leaveFor(to, report.origin());
        to.stagedOrigin = report.origin();
        return deliver(from, to, report);
    }

    private static boolean isStep(Verdict verdict) {
        return verdict == Verdict.STEP
                || verdict == Verdict.STEP_WITHOUT_ENTRIES
                || verdict == Verdict.STEP_WITHOUT_COMMIT_INDEX;
    }
}
