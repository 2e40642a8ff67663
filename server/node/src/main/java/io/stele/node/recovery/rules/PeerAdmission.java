package io.stele.node.recovery.rules;

import io.stele.consensus.Message;
import io.stele.consensus.MessageType;
import io.stele.consensus.log.Entry;
import java.util.EnumSet;

/**
 * Decides whether a peer's message reaches Raft, from the member's own state and the message alone. The first
 * {@link Rule} that applies gives the verdict. Deciding changes nothing and allocates nothing.
 */
public final class PeerAdmission {
    public static final PeerAdmission RULES = new PeerAdmission(EnumSet.allOf(Rule.class));

    /** What the node does with the message. */
    public enum Verdict {
        STEP,
        STEP_WITHOUT_ENTRIES,
        STEP_WITHOUT_COMMIT_INDEX,
        DROP,
        /** Begin to save the sender's timeline ID, and decide again. */
        ADOPT_TIMELINE_ID,
        /** Exchange only handshakes with the sender for the rest of its term, and alert the operator. */
        REFUSE_PEER,
        /** Tell the sender that its removal is committed. */
        NOTIFY_REMOVED
    }

    enum Rule {
        /** An index and a term identify an entry only within one timeline. */
        FOREIGN_PEER(Verdict.DROP),
        /** A settled member leads provisional peers, but neither follows them nor votes for them. */
        FOREIGN_LEADER(Verdict.DROP),
        /** The member may be on an old disk, and may lead a term that has another leader. */
        UNANSWERED(Verdict.DROP),
        /** The peers could not tell that the member has forgotten this vote. */
        UNRECORDED_VOTE(Verdict.DROP),
        /** The member may be a copy, whose original completes another quorum. */
        POSSIBLE_COPY(Verdict.DROP),
        /** A removed member campaigns until it learns of its removal. */
        REMOVED_CANDIDATE(Verdict.NOTIFY_REMOVED),
        REMOVED_PEER(Verdict.DROP),
        /** The sender may have grown from a clone of this member, and would replace the only copy of its writes. */
        SOLE_VOTER(Verdict.DROP),
        /** The leader sends the entries again. */
        NO_SPACE(Verdict.DROP),
        /** The leader's timeline ID may have changed since the handshake that this member has. */
        OUTDATED_HANDSHAKE(Verdict.DROP),
        NEW_TIMELINE_ID(Verdict.ADOPT_TIMELINE_ID),
        /** A member has its leader's timeline ID durably before any of its entries. Meanwhile it answers heartbeats. */
        UNSAVED_TIMELINE_ID(Verdict.DROP),
        /** The leader's log lacks the committed entries: a majority has lost those, or has given them up. */
        CONTRADICTING_LOG(Verdict.REFUSE_PEER),
        FOREIGN_COMMIT_INDEX(Verdict.STEP_WITHOUT_COMMIT_INDEX),
        /** Recovery takes a WAL that is ahead of the superblock's term for damage. */
        UNSAVED_TERM(Verdict.STEP_WITHOUT_ENTRIES);

        private final Verdict verdict;

        Rule(Verdict verdict) {
            this.verdict = verdict;
        }
    }

    private final Rule[] rules;

    /** The search leaves out one rule at a time, to show that it is needed. */
    PeerAdmission(EnumSet<Rule> rules) {
        this.rules = rules.toArray(Rule[]::new);
    }

    /**
     * The verdict on a message.
     *
     * @param peer null before the handshake of the sender's current process
     * @param hasSpace whether the WAL can take entries
     */
    public Verdict decide(LocalMember self, PeerTimeline peer, Message message, boolean hasSpace) {
        Relation relation = Relation.of(self.timelineId(), peer);
        boolean isSame = relation == Relation.SAME;
        boolean isProvisional = self.timelineId().isProvisional();
        boolean asksForVote = asksForVote(message.type());
        boolean isFromLeader = isFromLeader(message.type());
        boolean acknowledges = message.type() == MessageType.APPEND_REPLY && !message.refused();
        boolean follows = isFromLeader && message.term() >= self.term();
        boolean joins = follows && isProvisional;
        for (Rule rule : rules) {
            boolean applies = switch (rule) {
                case FOREIGN_PEER -> !relation.isAdmitted() || (acknowledges && !isSame);
                case FOREIGN_LEADER -> !isProvisional && !isSame && (isFromLeader || asksForVote);
                case UNANSWERED -> !self.isAnswered();
                case UNRECORDED_VOTE -> asksForVote && !self.isAcknowledged();
                case POSSIBLE_COPY -> !self.isAcknowledged() && self.isUnlisted();
                case REMOVED_CANDIDATE -> asksForVote && self.hasLeft(message.from());
                case REMOVED_PEER -> self.hasLeft(message.from());
                case SOLE_VOTER -> (isFromLeader || asksForVote) && self.commitsAlone();
                case NO_SPACE -> message.entryCount() > 0 && !hasSpace;
                case OUTDATED_HANDSHAKE -> joins && isOutdated(peer, message);
                case NEW_TIMELINE_ID -> joins && isNew(self, peer);
                case UNSAVED_TIMELINE_ID -> joins && !hasTimelineIdFor(self, peer, message);
                case CONTRADICTING_LOG -> message.term() >= self.term() && contradictsCommitted(self, message);
                case FOREIGN_COMMIT_INDEX -> message.isElectionMessage() && !isSame;
                case UNSAVED_TERM -> message.entryCount() > 0 && message.term() > self.durableTerm();
            };
            if (applies) {
                return rule.verdict;
            }
        }
        return Verdict.STEP;
    }

    /**
     * Whether the peer's state may replace this member's. A state can hold writes, so it needs a settled timeline ID.
     */
    public static boolean admitsSnapshot(LocalMember self, PeerTimeline peer) {
        return self.isAnswered()
                && !self.commitsAlone()
                && !self.timelineId().isProvisional()
                && Relation.of(self.timelineId(), peer) == Relation.SAME;
    }

    static boolean isFromLeader(MessageType type) {
        return type == MessageType.APPEND || type == MessageType.HEARTBEAT;
    }

    static boolean asksForVote(MessageType type) {
        return type == MessageType.PRE_VOTE || type == MessageType.VOTE;
    }

    /** A leader keeps its timeline ID for its whole term, and proposes nothing before it has settled. */
    private static boolean isOutdated(PeerTimeline leader, Message message) {
        boolean hasCommand = false;
        for (int i = 0; i < message.entryCount(); i++) {
            hasCommand |= message.entries().get(i).type() != Entry.NOOP;
        }
        return leader.timelineId().isProvisional() && (leader.leaderTerm() != message.term() || hasCommand);
    }

    private static boolean isNew(LocalMember self, PeerTimeline leader) {
        return !isSaving(self)
                && !self.timelineId().equals(leader.timelineId())
                && TimelineIdRules.mayAdopt(self, leader.timelineId());
    }

    private static boolean hasTimelineIdFor(LocalMember self, PeerTimeline leader, Message message) {
        return self.nextTimelineId().matches(leader.timelineId())
                && (message.type() == MessageType.HEARTBEAT || self.timelineId().equals(leader.timelineId()));
    }

    private static boolean isSaving(LocalMember self) {
        return !self.nextTimelineId().equals(self.timelineId());
    }

    /** Checks each entry that the leader names. A read index is that of an entry of the leader's own term. */
    private static boolean contradictsCommitted(LocalMember self, Message message) {
        if (message.type() == MessageType.READ_REPLY) {
            return !message.refused()
                    && contradicts(self.commitIndex(), self.commitTerm(), message.logIndex(), message.term());
        }
        if (message.type() != MessageType.APPEND) {
            return false;
        }
        long commitIndex = self.commitIndex();
        long commitTerm = self.commitTerm();
        boolean contradicts = contradicts(commitIndex, commitTerm, message.logIndex(), message.logTerm());
        for (int i = 0; i < message.entryCount(); i++) {
            Entry entry = message.entries().get(i);
            contradicts |= contradicts(commitIndex, commitTerm, entry.logIndex(), entry.term());
        }
        return contradicts;
    }

    /** Whether no log can hold both entries. Terms never fall within a log. */
    private static boolean contradicts(long commitIndex, long commitTerm, long logIndex, long logTerm) {
        return (logIndex <= commitIndex && logTerm > commitTerm) || (logIndex >= commitIndex && logTerm < commitTerm);
    }
}
