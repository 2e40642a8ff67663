package io.stele.simulator.cluster.check;

import io.stele.consensus.Message;
import io.stele.consensus.MessageType;
import io.stele.simulator.Violation;
import io.stele.storage.file.StorageException;
import io.stele.storage.wal.Superblock;
import java.util.function.BooleanSupplier;

/**
 * Checks that a member's term, vote and acknowledged entries are durable before it sends them. It reads the simulated
 * disk, not the member's state.
 */
public final class DurabilityCheck {
    private final TrackedMember member;
    private final RaftChecks checks;
    private final BooleanSupplier voteSynced;
    private final Runnable onVote;
    private long durableTerm;
    private long durableVote;

    /**
     * @param voteSynced whether the superblock was synced since the previous call
     * @param onVote runs when the member is about to vote, for itself or for another member
     */
    public DurabilityCheck(TrackedMember member, RaftChecks checks, BooleanSupplier voteSynced, Runnable onVote) {
        this.onVote = onVote;
        this.member = member;
        this.checks = checks;
        this.voteSynced = voteSynced;
    }

    /** A message is about to leave. */
    public void onSend(Message message) {
        if (message.type() == MessageType.PRE_VOTE || message.type() == MessageType.PRE_VOTE_REPLY) {
            return;
        }
        readDisk();
        if (durableTerm < message.term()) {
            throw new Violation(
                    "term durable",
                    member + " says " + text(message) + ", but its disk has term " + durableTerm + " only");
        }
        boolean isVote = message.type() == MessageType.VOTE_REPLY && !message.refused();
        boolean isCandidacy = message.type() == MessageType.VOTE;
        if (isVote || isCandidacy) {
            long candidate = isVote ? message.to() : member.memberId();
            if (durableTerm == message.term() && durableVote != candidate) {
                throw new Violation(
                        "vote durable",
                        member + " says " + text(message) + ", its disk has its vote for "
                                + Long.toHexString(durableVote));
            }
            onVote.run();
            checks.onVote(member, message.term(), candidate);
        } else if (message.type() == MessageType.APPEND_REPLY && !message.refused()) {
            checks.onAcknowledged(member, message.logIndex());
        }
    }

    private void readDisk() {
        if (!voteSynced.getAsBoolean()) {
            return;
        }
        try {
            durableTerm = member.host.readDurable(Superblock::term);
            durableVote = member.host.readDurable(Superblock::vote);
        } catch (StorageException e) { // the node would take it for damage to its own state
            throw new Violation("term durable", member + " sends a message, but has no valid superblock on disk", e);
        }
    }

    private static String text(Message message) {
        return message.type() + " of term " + message.term() + " to " + Long.toHexString(message.to());
    }
}
