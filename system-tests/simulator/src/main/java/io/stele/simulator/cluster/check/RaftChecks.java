package io.stele.simulator.cluster.check;

import io.stele.consensus.Raft;
import io.stele.consensus.RaftTrace;
import io.stele.consensus.Role;
import io.stele.membership.Membership;
import io.stele.simulator.Coverage;
import io.stele.simulator.Sometimes;
import io.stele.simulator.Violation;
import io.stele.storage.wal.EntryView;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongFunction;
import org.agrona.collections.Long2LongHashMap;

/**
 * Checks Raft's safety properties, across all members and restarts.
 *
 * <ul>
 *   <li>A term has one leader, and a member votes once per term.
 *   <li>Log matching: an index and a term identify one entry and its predecessor.
 *   <li>Leader completeness: a new leader holds every entry that earlier terms have committed.
 *   <li>A committed entry is on the disks of a quorum, of both quorums in a joint configuration. A follower commits
 *       only what a leader has committed.
 *   <li>A committed entry is never truncated or replaced, and a durable entry survives a restart.
 * </ul>
 */
public final class RaftChecks {
    private static final int INDEX_BITS = 32;
    private static final long NONE = -1;

    private record Vote(long term, long memberId) {}

    private final LongFunction<TrackedMember> byId;
    private final Coverage coverage;
    private final Long2LongHashMap leaders = new Long2LongHashMap(NONE);
    private final Map<Vote, Long> votes = new HashMap<>();

    /** For each (index, term), a hash of the entry and of the previous entry's term. */
    private final Long2LongHashMap entries = new Long2LongHashMap(NONE);

    /** Of each committed index: the term of its entry, and that in which it was committed. */
    private long[] committedTerms = new long[256];

    private long[] commitTerms = new long[256];
    private long committed;

    /** A member that was elected in its current cycle, and the commit index at that time. */
    private TrackedMember elected;

    private long committedAtElection;

    public RaftChecks(LongFunction<TrackedMember> byId, Coverage coverage) {
        this.byId = byId;
        this.coverage = coverage;
    }

    /** Receives the role changes and commits of a member's Raft instance. */
    public RaftTrace trace(TrackedMember member) {
        return new RaftTrace() {
            @Override
            public void onRole(long memberId, Role role, long term) {
                if (role == Role.LEADER) {
                    onLeader(member, term);
                }
            }

            @Override
            public void onCommit(long memberId, long logIndex, long term) {
                onCommitted(member, logIndex);
            }
        };
    }

    private void onLeader(TrackedMember member, long term) {
        long bootNumber = member.number * 1_000_000L + member.bootNumber();
        long before = leaders.get(term);
        if (before != NONE && before != bootNumber) {
            throw new Violation(
                    "election safety",
                    member + " leads in term " + term + ", in which m" + (before / 1_000_000 + 1) + " has led");
        }
        if (before == NONE) {
            coverage.note(Sometimes.LEADER_ELECTED);
        }
        leaders.put(term, bootNumber);
        elected = member;
        committedAtElection = committed;
        // A paused candidate may process its votes after later terms have committed entries.
        while (committedAtElection > 0 && commitTerms[(int) committedAtElection] >= term) {
            committedAtElection--;
        }
        if (committedAtElection < committed) {
            coverage.note(Sometimes.ELECTED_IN_SUPERSEDED_TERM);
        }
    }

    void onVote(TrackedMember member, long term, long candidate) {
        Long before = votes.putIfAbsent(new Vote(term, member.memberId()), candidate);
        if (before != null && before != candidate) {
            throw new Violation("one vote", member + " votes twice in term " + term);
        }
    }

    void onAcknowledged(TrackedMember member, long logIndex) {
        observe(member);
        member.log.observeDisk(member.node().log(), member.disk);
        if (logIndex > member.log.durableTo()) {
            throw new Violation(
                    "acknowledged is durable",
                    member + " acknowledges entry " + logIndex + ", its disk holds its log up to "
                            + member.log.durableTo() + " only");
        }
        member.log.onAcknowledged(logIndex);
    }

    private void onCommitted(TrackedMember member, long logIndex) {
        if (member.node() == null) {
            return;
        }
        boolean leads = member.node().raft().role() == Role.LEADER;
        if (!leads && logIndex > committed) {
            throw new Violation(
                    "commit",
                    member + " considers entry " + logIndex + " committed, but leaders have committed only up to "
                            + committed);
        }
        if (!leads || logIndex <= committed) {
            return;
        }
        observe(member);
        long term = member.log.term(logIndex);
        Membership membership = member.node().raft().membership();
        checkQuorum(member, logIndex, term, membership.voters());
        if (membership.isJoint()) {
            checkQuorum(member, logIndex, term, membership.outgoingVoters());
        }
        if (logIndex >= committedTerms.length) {
            int capacity = (int) Math.max(2L * committedTerms.length, logIndex + 1);
            committedTerms = Arrays.copyOf(committedTerms, capacity);
            commitTerms = Arrays.copyOf(commitTerms, capacity);
        }
        while (committed < logIndex) {
            committed++;
            committedTerms[(int) committed] = member.node().log().term(committed);
            commitTerms[(int) committed] = member.node().raft().term();
        }
    }

    private void checkQuorum(TrackedMember leader, long logIndex, long term, long[] voters) {
        int count = 0;
        for (long voter : voters) {
            TrackedMember member = byId.apply(voter);
            if (member == null) {
                continue;
            }
            if (member.node() != null) {
                member.log.observeDisk(member.node().log(), member.disk);
            }
            count += member.log.holds(logIndex, term) ? 1 : 0;
        }
        if (count < voters.length / 2 + 1) {
            throw new Violation(
                    "committed is durable",
                    leader + " commits entry " + logIndex + " of term " + term + ", which is on the disks of " + count
                            + " of " + voters.length + " voters");
        }
    }

    /** A member's process is about to start. */
    public void onOpening() {
        elected = null;
    }

    /** A member has recovered from its disk. */
    public void onOpened(TrackedMember member) {
        LogTracker log = member.log;
        long first = member.node().log().firstIndex();
        for (long logIndex = Math.max(first, log.first()); logIndex <= log.durableTo(); logIndex++) {
            long found = member.node().log().term(logIndex);
            if (found != log.term(logIndex)) {
                throw new Violation(
                        "durability",
                        member + " had entry " + logIndex + " of term " + log.term(logIndex)
                                + " on its disk, now it has " + (found < 0 ? "none" : "one of term " + found));
            }
        }
        observe(member);
        member.log.onMoved(member.node().raft().logEpoch());
    }

    /** A member's cycle is over. */
    public void onMoved(TrackedMember member) {
        observe(member);
        member.log.onMoved(member.node().raft().logEpoch());
        long commit = member.node().raft().commitIndex();
        if (commit > committed) {
            throw new Violation("commit", member + " has committed " + commit + ", leaders only " + committed);
        }
        checkCommitted(member, commit, "committed");
        if (elected == member) {
            elected = null;
            if (committedAtElection > member.log.last()) {
                throw new Violation(
                        "leader completeness",
                        member + " was elected with a log that ends at " + member.log.last() + ", committed is "
                                + committedAtElection);
            }
            checkCommitted(member, committedAtElection, "leader completeness");
        }
    }

    private void checkCommitted(TrackedMember member, long logIndex, String check) {
        long term = logIndex < member.log.first() ? committedTerms[(int) logIndex] : member.log.term(logIndex);
        if (logIndex > 0 && term != committedTerms[(int) logIndex]) {
            throw new Violation(
                    check,
                    member + " has entry " + logIndex + " of term " + term + ", committed is the one of term "
                            + committedTerms[(int) logIndex]);
        }
    }

    /** A member's process is about to end. */
    public void onEnding(TrackedMember member) {
        observe(member);
        member.log.observeDisk(member.node().log(), member.disk);
        Raft raft = member.node().raft();
        member.log.onEnding(raft.logEpoch(), raft.durableIndex());
        if (member.log.durableTo() < member.log.last()) {
            coverage.note(Sometimes.CRASH_WITH_ENTRIES_UNSYNCED);
        }
        if (raft.role() == Role.LEADER && raft.commitIndex() < member.log.last()) {
            coverage.note(Sometimes.LEADER_CRASHED_WITH_ENTRIES_UNCOMMITTED);
        }
        member.log.onEnded();
    }

    private void observe(TrackedMember member) {
        member.log.observe(member.node().log(), new LogTracker.Listener() {
            @Override
            public void onEntry(long logIndex, EntryView entry, long previousTerm) {
                onAppended(member, logIndex, entry, previousTerm);
            }

            @Override
            public void onCut(long lastKept, long lastBefore) {
                onLogCut(member, lastKept, lastBefore);
            }
        });
    }

    private void onAppended(TrackedMember member, long logIndex, EntryView entry, long previousTerm) {
        long key = key(logIndex, entry.term());
        long content = digest(entry, previousTerm);
        long before = entries.get(key);
        if (before == NONE) {
            entries.put(key, content);
        } else if (before != content) {
            throw new Violation(
                    "log matching",
                    member + " has another entry " + logIndex + " of term " + entry.term() + " than others have");
        }
    }

    /** One number for an index and a term. */
    static long key(long logIndex, long term) {
        return term << INDEX_BITS | logIndex;
    }

    private static long digest(EntryView entry, long previousTerm) {
        long hash = previousTerm * 31 + entry.type();
        for (int i = 0; i < entry.length(); i++) {
            hash = (hash ^ (entry.buffer().getByte(entry.offset() + i) & 0xFF)) * 0x100000001B3L;
        }
        return (hash ^ hash >>> 29) & Long.MAX_VALUE;
    }

    private void onLogCut(TrackedMember member, long lastKept, long lastBefore) {
        coverage.note(Sometimes.ENTRY_OVERWRITTEN);
        for (long logIndex = lastKept + 1; logIndex <= Math.min(lastBefore, committed); logIndex++) {
            if (member.log.term(logIndex) == committedTerms[(int) logIndex]) {
                throw new Violation("commit", member + " truncates entry " + logIndex + " , which is committed");
            }
        }
    }
}
