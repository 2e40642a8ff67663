package io.stele.machine.model;

import java.util.List;

/** Decoded replies, which tests compare by value. */
public sealed interface Reply {
    long revision();

    /** A key-value pair. */
    record Pair(String key, String value, long create, long mod, long version, long lease) {}

    /** Reply to a put; the previous pair or null. */
    record Put(long revision, Pair previous) implements Reply {}

    /** Reply to a range. */
    record Range(long revision, long count, boolean more, List<Pair> pairs) implements Reply {}

    /** Reply to a deletion. */
    record DeleteRange(long revision, long deleted, List<Pair> previous) implements Reply {}

    /** Reply to a transaction. */
    record Txn(long revision, boolean succeeded, List<Reply> replies) implements Reply {}

    /** Reply to a compaction. */
    record Compact(long revision) implements Reply {}

    /** Reply to a lease grant. */
    record LeaseGrant(long revision, long id, long ttl) implements Reply {}

    /** Reply to a lease revocation. */
    record LeaseRevoke(long revision) implements Reply {}

    /** Reply to the opening of a session. */
    record OpenSession(long revision, long id, int slotCount) implements Reply {}

    /** Reply to the closing of a session. */
    record CloseSession(long revision) implements Reply {}

    /** An error, with its gRPC status code. */
    record Refusal(int code, String text, long revision) implements Reply {}
}
