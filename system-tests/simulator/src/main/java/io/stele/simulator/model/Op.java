package io.stele.simulator.model;

import io.stele.protocol.codec.AlarmAction;
import java.util.List;

/** A request as the model sees it. Instances are never compared, so array components are safe. */
@SuppressWarnings("ArrayRecordComponent")
sealed interface Op {
    record Put(byte[] key, byte[] value, long lease, boolean previous, boolean ignoreValue, boolean ignoreLease)
            implements Op {}

    record Range(
            byte[] key,
            byte[] end,
            long revision,
            long pairLimit,
            long minMod,
            long maxMod,
            long minCreate,
            long maxCreate,
            int order,
            int target,
            boolean keysOnly,
            boolean countOnly,
            boolean serializable)
            implements Op {
        boolean hasFilters() {
            return minMod != 0 || maxMod != 0 || minCreate != 0 || maxCreate != 0;
        }
    }

    record Delete(byte[] key, byte[] end, boolean previous) implements Op {}

    record Txn(List<Compare> compares, List<Op> success, List<Op> failure) implements Op {}

    record Compare(byte[] key, byte[] end, int target, int result, long number, byte[] value) {}

    /** A label query: the range's keys that match. */
    record Select(Range range, String selector, boolean skipCount) implements Op {}

    /** The prefix has one character for each byte. */
    record IndexCreate(String name, String prefix) implements Op {}

    record IndexDrop(String name) implements Op {}

    record Compact(long revision) implements Op {}

    record Grant(long leaseId, long ttl) implements Op {}

    record Revoke(long leaseId) implements Op {}

    /** Proposed by the leader to expire a lease. */
    record Expire(long term, long leaseId, long epoch) implements Op {}

    /** Proposed by the leader to record remaining TTLs. Holds lease IDs and the log indexes of their grants. */
    record Checkpoint(long term, List<Long> leaseIds, List<Long> grantedIndices) implements Op {}

    record TimeToLive(long leaseId, boolean keys) implements Op {}

    record KeepAlive(long leaseId) implements Op {}

    record Leases() implements Op {}

    /** Proposed by a member to raise or clear an alarm. */
    record Alarm(AlarmAction action, int alarm, long memberId) implements Op {}

    record OpenSession(long nonce) implements Op {}

    /** Proposed by the leader for the sessions in a range of IDs that have been idle since a log index. */
    record ExpireSessions(long firstId, long lastId, long usedIndexMax) implements Op {}

    record RaiseLevel(int level) implements Op {}

    record CloseSession(long sessionId) implements Op {}

    /** Any other request, or an invalid operation in a transaction. */
    record Other() implements Op {}
}
