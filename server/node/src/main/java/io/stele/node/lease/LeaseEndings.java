package io.stele.node.lease;

import io.stele.consensus.log.Entry;
import io.stele.machine.request.Effect;
import io.stele.machine.request.RequestType;
import io.stele.node.log.ReplicatedLog;
import io.stele.protocol.codec.LeaseRevokeRequestDecoder;
import io.stele.protocol.codec.MessageHeaderDecoder;
import io.stele.storage.wal.EntryView;
import org.agrona.collections.Long2LongHashMap;

/**
 * Finds the committed entries that are not applied yet and that would change the answer to a keep-alive: revocations of
 * its lease, and changes of permissions. It reads the log only while the apply lags behind, and each entry once.
 */
final class LeaseEndings {
    /** Entries read for one keep-alive. If more are new, that keep-alive waits for the apply. */
    private static final int ENTRIES_PER_CALL_MAX = 4096;

    private static final int REVOCATIONS_MAX = 64 * 1024;

    private final ReplicatedLog log;
    private final EntryView entry = new EntryView();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final LeaseRevokeRequestDecoder revoke = new LeaseRevokeRequestDecoder();

    /** The log index of each lease's last revocation; 0 for none. */
    private Long2LongHashMap revocations = new Long2LongHashMap(0);

    private long authChangeIndex;
    private long scannedIndex;

    LeaseEndings(ReplicatedLog log) {
        this.log = log;
    }

    /** False only if no entry after {@code appliedIndex}, up to {@code commitIndex}, can affect the keep-alive. */
    boolean mayAffect(long leaseId, long appliedIndex, long commitIndex) {
        if (scannedIndex <= appliedIndex || revocations.size() >= REVOCATIONS_MAX) {
            scannedIndex = appliedIndex;
            revocations = revocations.isEmpty() ? revocations : new Long2LongHashMap(0);
        }
        long to = Math.min(Math.min(commitIndex, log.appendedIndex()), scannedIndex + ENTRIES_PER_CALL_MAX);
        while (scannedIndex < to) {
            scan(scannedIndex + 1);
            scannedIndex++;
        }
        return scannedIndex < commitIndex || authChangeIndex > appliedIndex || revocations.get(leaseId) > appliedIndex;
    }

    private void scan(long logIndex) {
        log.read(logIndex, entry);
        if (entry.type() == Entry.NOOP || entry.type() == Entry.MEMBERSHIP) {
            return;
        }
        RequestType type = RequestType.of(entry.buffer(), entry.offset());
        Effect effect = type == null ? Effect.NONE : type.effect();
        if (effect == Effect.REVOKES_LEASE) {
            revocations.put(
                    revoke.wrapAndApplyHeader(entry.buffer(), entry.offset(), header)
                            .leaseId(),
                    logIndex);
        } else if (effect == Effect.CHANGES_AUTH) {
            authChangeIndex = logIndex;
        }
    }
}
