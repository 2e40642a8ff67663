package io.stele.node.readmodel;

import io.stele.consensus.quorum.Quorum;
import io.stele.membership.Membership;
import io.stele.node.readmodel.Member.Status;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * A state of a small Raft whose changes of membership take effect on commit, and the steps that lead on from it.
 *
 * <p>It has no timers: any voter may campaign at any time and get the votes of a live leader's followers, as in a
 * leadership transfer, and a deposed or removed leader may lead for ever. A leader may count an acknowledgement at any
 * later time.
 */
final class World {
    final Member[] members;

    /** The state before the last step, or null. */
    final World previous;

    private final Scenario scenario;
    private final String step;
    private final int actorId;
    private int committed = 1;
    private int highestTerm = 1;
    private int elections;
    private int writes;
    private int faults;

    World(Scenario scenario) {
        this.scenario = scenario;
        previous = null;
        step = "leads";
        actorId = 1;
        members = new Member[scenario.memberCount];
        Arrays.setAll(members, i -> new Member(i + 1));
        members[0].status = Status.LEADER;
        for (Member member : members) {
            members[0].support(member.id, 1);
        }
    }

    private World(World previous, Member actor, String step) {
        this.previous = previous;
        this.step = step;
        actorId = actor.id;
        scenario = previous.scenario;
        members = previous.members.clone();
        committed = previous.committed;
        highestTerm = previous.highestTerm;
        elections = previous.elections;
        writes = previous.writes;
        faults = previous.faults;
    }

    /** A read that begins now must see so many entries, because a client may have seen them. */
    int committedIndex() {
        return Member.length(committed);
    }

    /** Each step uses up a bound or makes progress, so no state follows from itself. */
    List<World> successors() {
        List<World> next = new ArrayList<>();
        for (Member member : members) {
            if (member.status == Status.LEADER) {
                addLeaderSteps(member, next);
            } else if (member.status == Status.ROLLED_BACK) {
                next.add(new World(this, member, "learns of its rollback").abstain());
            } else if (member.meetsPeers()) {
                addElectionSteps(member, next);
            }
            if (member.meetsPeers() && faults < scenario.faultCount) {
                next.add(new World(this, member, "restarts").restart());
                next.add(new World(this, member, "starts from an old image").replace(Status.ROLLED_BACK));
                next.add(new World(this, member, "joins another timeline").replace(Status.FOREIGN));
            }
        }
        return next;
    }

    private void addElectionSteps(Member member, List<World> next) {
        if (elections < scenario.electionCount
                && member.lastTerm() > member.voteFloorTerm
                && configuration(member).isVoter(member.id)) {
            next.add(new World(this, member, "campaigns").campaign());
        }
        if (member.status != Status.CANDIDATE) {
            return;
        }
        if (hasQuorum(member, 1)) {
            next.add(new World(this, member, "wins").lead());
        }
        for (Member voter : members) {
            if (voter.meetsPeers() && voter.term < member.term) {
                next.add(new World(this, voter, "answers a vote request").vote(member));
            }
        }
    }

    private void addLeaderSteps(Member leader, List<World> next) {
        if (writes < scenario.writeCount) {
            next.add(new World(this, leader, "proposes a write").propose(false));
        }
        int changes = leader.changesUpTo(leader.lastIndex());
        if (leader.termAt(leader.commit) == leader.term
                && changes == leader.changesUpTo(leader.commit)
                && changes + 1 < scenario.configurations.size()) {
            next.add(new World(this, leader, "proposes a change").propose(true));
        }
        for (int index = leader.commit + 1; index <= leader.lastIndex(); index++) {
            if (leader.termAt(index) == leader.term && hasQuorum(leader, index)) {
                next.add(new World(this, leader, "commits").commit(index));
            }
        }
        for (Member follower : members) {
            if (follower.id != leader.id && follower.meetsPeers() && follower.term <= leader.term) {
                addFollowerSteps(leader, follower, next);
            }
        }
    }

    private void addFollowerSteps(Member leader, Member follower, List<World> next) {
        if (faults < scenario.faultCount && leader.term > 1) {
            next.add(new World(this, follower, "starts from a disk that was given up").returnGivenUp(leader));
        }
        int match = leader.support(follower.id);
        if (match < leader.lastIndex()) {
            next.add(new World(this, follower, "appends").append(leader));
        }
        int commit = Math.max(follower.commit, Math.min(match, leader.commit));
        if (follower.status != Status.FOLLOWER || follower.term < leader.term || commit > follower.commit) {
            next.add(new World(this, follower, "gets a heartbeat").follow(leader, commit));
        }
    }

    private Membership configuration(Member member) {
        return scenario.configurations.get(member.changesUpTo(member.commit));
    }

    private boolean hasQuorum(Member member, int support) {
        Membership voters = configuration(member);
        int incoming = 0;
        int outgoing = 0;
        for (int id = 1; id <= members.length; id++) {
            if (member.support(id) >= support) {
                incoming += voters.isIncomingVoter(id) ? 1 : 0;
                outgoing += voters.isOutgoingVoter(id) ? 1 : 0;
            }
        }
        return incoming >= Quorum.majority(voters.voterCount())
                && outgoing >= Quorum.majority(voters.outgoingVoterCount());
    }

    // The effects of the steps, on the new state

    private Member edit(int id) {
        members[id - 1] = members[id - 1].copy();
        return members[id - 1];
    }

    private World campaign() {
        elections++;
        Member candidate = edit(actorId);
        candidate.become(Status.CANDIDATE, ++highestTerm);
        candidate.support(actorId, 1);
        return this;
    }

    private World vote(Member candidate) {
        Member voter = edit(actorId);
        voter.become(Status.WITHOUT_LEADER, candidate.term);
        boolean isUpToDate = candidate.lastTerm() == voter.lastTerm()
                ? candidate.lastIndex() >= voter.lastIndex()
                : candidate.lastTerm() > voter.lastTerm();
        if (isUpToDate && candidate.lastTerm() > voter.voteFloorTerm) {
            edit(candidate.id).support(actorId, 1);
        }
        return this;
    }

    private World lead() {
        Member leader = edit(actorId);
        leader.become(Status.LEADER, leader.term);
        leader.append(false);
        return this;
    }

    private World propose(boolean isChange) {
        writes += isChange ? 0 : 1;
        edit(actorId).append(isChange);
        return this;
    }

    private World append(Member leader) {
        Member follower = edit(actorId);
        follower.become(Status.FOLLOWER, leader.term);
        follower.log = leader.log;
        follower.inferCommit();
        edit(leader.id).support(actorId, leader.lastIndex());
        return this;
    }

    private World follow(Member leader, int commit) {
        edit(actorId).become(Status.FOLLOWER, leader.term);
        return commit(commit);
    }

    private World commit(int index) {
        Member member = edit(actorId);
        member.commit = index;
        int shared = Math.min(index, committedIndex());
        if (Member.prefix(member.log, shared) != Member.prefix(committed, shared)) {
            throw new IllegalStateException("the model's Raft has replaced a committed entry:" + this);
        }
        committed |= Member.prefix(member.log, index);
        return this;
    }

    private World restart() {
        faults++;
        Member member = edit(actorId);
        member.become(Status.WITHOUT_LEADER, member.term);
        member.commit = 1;
        member.inferCommit();
        return this;
    }

    private World replace(Status status) {
        faults++;
        members[actorId - 1] = new Member(actorId);
        members[actorId - 1].status = status;
        return this;
    }

    private World returnGivenUp(Member leader) {
        Member member = replace(Status.GIVEN_UP).members[actorId - 1];
        member.log = 0x111;
        member.commit = member.lastIndex();
        member.term = leader.term;
        return this;
    }

    private World abstain() {
        Member member = edit(actorId);
        member.become(Status.WITHOUT_LEADER, ++highestTerm);
        member.voteFloorTerm = highestTerm;
        return this;
    }

    /** Two of a million states share a fingerprint with a probability below one in ten million. */
    long fingerprint() {
        long hash = mix(((long) committed << 16) | (highestTerm << 12) | (elections << 8) | (writes << 4) | faults);
        for (Member member : members) {
            hash = mix(hash ^ member.bits());
        }
        return hash;
    }

    private static long mix(long value) {
        long first = (value ^ (value >>> 32)) * 0xD6E8FEB86659FD93L;
        long second = (first ^ (first >>> 32)) * 0xD6E8FEB86659FD93L;
        return second ^ (second >>> 32);
    }

    /** The steps that led here. */
    @Override
    public String toString() {
        return (previous == null ? "" : previous) + "\n  " + actorId + " " + step + ": " + members[actorId - 1].view();
    }
}
