package io.stele.node.recovery.rules;

import io.stele.consensus.Message;
import io.stele.consensus.MessageType;
import io.stele.consensus.VoteFloor;
import io.stele.consensus.log.Entry;
import io.stele.machine.StateMachine;
import io.stele.node.recovery.rules.PeerAdmission.Verdict;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Raft among model members. A request and its reply are one step. Each message passes the real admission rules.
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

    /** As with a pre-vote, a candidate that would lose keeps its term, or learns a voter's. */
    void campaign(World world, Host candidate, List<Host> voters) {
        if (!candidate.isAcknowledged
                || candidate.disk.hasFloor()
                || !candidate.members().isVoter(candidate)) {
            return;
        }
        long term = candidate.term() + 1;
        if (candidate.isSoleVoter() && (candidate.isStray || candidate.forgot != 0)) {
            leadAstray(world, candidate, term);
            return;
        }
        int votes = candidate.bit();
        for (Host voter : voters) {
            boolean isAsked = voter.id != candidate.id && candidate.members().isVoter(voter);
            votes |= isAsked && ask(world, candidate, voter, term) ? voter.bit() : 0;
        }
        if (candidate.term() >= term || !candidate.members().isMajority(votes)) {
            return;
        }
        for (Host voter : voters) {
            if (voter.id != candidate.id && (votes & voter.bit()) != 0) {
                vote(world, voter, candidate, term);
            }
        }
        lead(world, candidate, term);
        commitAlone(world, candidate);
    }

    private static void leadAstray(World world, Host host, long term) {
        world.assume(!host.isUnacknowledged);
        host.follow(term);
        host.leads = true;
        host.isStray = true;
        host.disk.append(new Disk.Logged(host.disk.log.size() + 1, term, false, World.STRAY));
        host.commit = host.disk.log.size();
    }

    /** Returns whether the voter would grant its vote. */
    private boolean ask(World world, Host candidate, Host voter, long term) {
        begin(MessageType.VOTE, candidate, voter, term).log(candidate.lastIndex(), candidate.lastTerm());
        Verdict verdict = deliver(world, candidate, voter, candidate.report());
        if (!isStep(verdict)) {
            return false;
        }
        learnCommit(world, voter, candidate, verdict);
        begin(MessageType.VOTE_REPLY, voter, candidate, term);
        verdict = deliver(world, voter, candidate, voter.report());
        if (!isStep(verdict)) {
            return false;
        }
        if (world.scenario.changesMembers()) {
            learnCommit(world, candidate, voter, verdict);
        }
        boolean grants = grants(voter, candidate, term);
        if (!grants) {
            candidate.follow(voter.term());
        }
        return grants;
    }

    private void learnCommit(World world, Host self, Host peer, Verdict verdict) {
        boolean matches = self.disk.termAt(peer.commit) == peer.commitTerm();
        if (verdict == Verdict.STEP && !self.leads && !self.isStray && !peer.isStray && matches) {
            handshakes.apply(world, self, peer.commit);
        }
    }

    private static void vote(World world, Host voter, Host candidate, long term) {
        if (!voter.isAcknowledged) {
            Handshakes.acknowledger(candidate, voter);
        }
        voter.follow(term);
        voter.disk.vote = candidate.id;
        world.takePart(voter, candidate.timelineId());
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
        world.takePart(leader, leader.timelineId());
        world.onElected(leader);
        append(world, leader, false);
    }

    void write(World world, Host leader) {
        if (!leader.timelineId().isProvisional() || flaw == Flaw.WRITES_WHILE_PROVISIONAL) {
            world.writeCount++;
            append(world, leader, true);
            commitAlone(world, leader);
        }
    }

    /** The configuration that the leader may propose now; null if there is none. It does not remove itself. */
    static Members nextChange(World world, Host leader) {
        List<Members> all = world.scenario.configurations;
        int next = all.indexOf(leader.members().withUpdate(false)) + 1;
        return mayChange(leader) && next < all.size() && all.get(next).isVoter(leader)
                ? all.get(next).withUpdate(leader.members().isUpdated())
                : null;
    }

    static boolean mayChange(Host leader) {
        return leader.leads && !leader.isStray && leader.commitTerm() == leader.term() && !leader.isChangePending();
    }

    void change(World world, Host leader, Members next) {
        int timeline = world.timeline(leader.timelineId());
        store(world, leader, new Disk.Logged(leader.disk.log.size() + 1, leader.term(), false, timeline, next));
        commitAlone(world, leader);
    }

    private void commitAlone(World world, Host leader) {
        if (leader.isSoleVoter()) {
            commit(world, leader, leader.bit(), leader.disk.log.size());
        }
    }

    /** Of more than three voters, the leader has already counted the other followers that hold the entry. */
    private void commit(World world, Host leader, int acknowledgedBy, int index) {
        int quorum = acknowledgedBy;
        for (Host host : world.hosts) {
            boolean counts = leader.members().voterCount() > 3 && host.term() == leader.term();
            quorum |= counts && host.disk.holds(leader.disk.log.get(index - 1)) ? host.bit() : 0;
        }
        if (leader.members().isMajority(quorum)) {
            world.commit(leader, quorum, index);
            handshakes.apply(world, leader, index);
        }
    }

    /** A heartbeat names no entry, so it cannot contradict a log. */
    void heartbeat(World world, Host leader, Host follower) {
        begin(MessageType.HEARTBEAT, leader, follower, leader.term());
        if (isStep(deliver(world, leader, follower, leader.report()))) {
            world.require(!follower.leads || follower.term() != leader.term(), Property.ONE_LEADER_PER_TERM);
            follower.follow(leader.term());
        }
    }

    /** Whether the follower would let the leader replace its state, at once or after an election in a later term. */
    boolean reachesState(World world, Host leader, Host follower) {
        begin(MessageType.HEARTBEAT, leader, follower, leader.term());
        return isStep(deliver(world, leader, follower, leader.report()))
                || PeerAdmission.admitsSnapshot(follower, leader.report());
    }

    /** Entry 1 of term 1 is the same in every timeline. */
    private static void append(World world, Host leader, boolean isWrite) {
        int index = leader.disk.log.size() + 1;
        int timeline = index == 1 && leader.term() == 1 ? 0 : world.timeline(leader.timelineId());
        store(world, leader, new Disk.Logged(index, leader.term(), isWrite, timeline));
    }

    private static void store(World world, Host host, Disk.Logged entry) {
        world.require(!entry.isWrite() || !host.timelineId().isProvisional(), Property.TIMELINES_STAY_APART);
        world.require(
                host.lastTerm() <= entry.term() && entry.term() <= host.durableTerm(), Property.TERMS_RISE_ON_DISK);
        host.disk.append(entry);
    }

    /**
     * One append, after the leader has found where the logs agree. A follower that first has to save the timeline ID or
     * the term takes the entries from a later one. A follower with a vote floor gets one entry at a time, and one
     * without a state gets them all, as from a snapshot.
     */
    void replicate(World world, Host leader, Host follower, PeerTimeline report) {
        int previous = leader.disk.log.size();
        while (previous > follower.commit && follower.disk.termAt(previous) != leader.disk.termAt(previous)) {
            previous--;
        }
        int last = follower.disk.hasFloor() && follower.hasState()
                ? Math.min(previous + 1, leader.disk.log.size())
                : leader.disk.log.size();
        List<Disk.Logged> entries = leader.disk.log.subList(previous, last);
        begin(MessageType.APPEND, leader, follower, leader.term()).log(previous, leader.disk.termAt(previous));
        entries.forEach(
                entry -> message.addEntry(entry.term(), entry.isWrite() ? WRITE : Entry.NOOP, NO_PAYLOAD, 0, 0));
        Verdict verdict = deliver(world, leader, follower, report);
        if (isStep(verdict) && leader.term() >= follower.term()) {
            world.takePart(follower, leader.timelineId());
            int matched = verdict == Verdict.STEP ? last : previous;
            accept(world, leader, follower, entries.subList(0, matched - previous));
            if (matched > 0) {
                follower.disk.initial = leader.disk.initial;
            }
            handshakes.apply(world, follower, Math.min(leader.commit, matched));
            liftFloor(world, leader, follower);
            acknowledge(world, leader, follower, matched);
        } else if (isStep(verdict)) {
            acknowledge(world, leader, follower, 0);
        }
        Handshakes.saveTimelineId(world, follower, follower.nextTimelineId());
    }

    private static void accept(World world, Host leader, Host follower, List<Disk.Logged> entries) {
        for (Disk.Logged entry : entries) {
            world.require(follower.timelineId().matches(leader.timelineId()), Property.TIMELINES_STAY_APART);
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
        if (isStep(admission.decide(leader, follower.report(), message, true))) {
            leader.follow(follower.term());
            boolean counts = leader.leads && leader.term() == follower.term();
            world.require(!counts || leader.timelineId().matches(follower.timelineId()), Property.TIMELINES_STAY_APART);
            if (counts && index > leader.commit && leader.disk.termAt(index) == leader.term()) {
                commit(world, leader, leader.bit() | follower.bit(), index);
            }
        }
    }

    private Message begin(MessageType type, Host from, Host to, long term) {
        return message.reset(type, from.id + 1L, to.id + 1L, term);
    }

    private Verdict deliver(World world, Host from, Host to, PeerTimeline report) {
        if (!handshakes.areLinked(world, from, to) || (!from.isAnswered && flaw != Flaw.TALKS_BEFORE_AN_ANSWER)) {
            return Verdict.DROP;
        }
        if (!Relation.of(from.timelineId(), to.report()).isAdmitted()) {
            return Verdict.DROP;
        }
        if (Relation.of(to.timelineId(), report) == Relation.SAME) {
            handshakes.rise(to, false, Incarnation.showsLeader(message, to.term(), to.disk.floorTerm));
        }
        Verdict verdict = admission.decide(to, report, message, true);
        if (verdict != Verdict.ADOPT_TIMELINE_ID) {
            return verdict;
        }
        handshakes.leaveFor(to, report.timelineId());
        to.stagedTimelineId = report.timelineId();
        return deliver(world, from, to, report);
    }

    private static boolean isStep(Verdict verdict) {
        return verdict == Verdict.STEP
                || verdict == Verdict.STEP_WITHOUT_ENTRIES
                || verdict == Verdict.STEP_WITHOUT_COMMIT_INDEX;
    }
}
