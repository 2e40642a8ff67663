package io.stele.client.cli;

import java.util.List;

/** The server's replies, as the output formats see them. Keys and values are octet strings. */
sealed interface Reply {
    Header header();

    /** The responding member, revision and term. Inside a transaction only the revision is set. */
    record Header(long clusterId, long memberId, long revision, long raftTerm) {}

    /** A key-value pair. */
    record Pair(String key, String value, long createRevision, long modRevision, long version, long lease) {}

    /** A put's reply. {@code previous} is null unless it was requested and the key existed. */
    record Put(Header header, Pair previous) implements Reply {}

    /** A range's reply. */
    record Range(Header header, List<Pair> pairs, boolean more, long count) implements Reply {}

    /** A deletion's reply. */
    record Delete(Header header, long deleted, List<Pair> previous) implements Reply {}

    /** A transaction's reply. */
    record Txn(Header header, boolean succeeded, List<Reply> replies) implements Reply {}

    /** One watch event. For a deletion, the pair has only the key and the mod revision. */
    record Event(boolean deletion, Pair pair, Pair previous, boolean entered, boolean left) {
        Event(boolean deletion, Pair pair, Pair previous) {
            this(deletion, pair, previous, false, false);
        }

        /** ENTER and LEAVE are puts that make a key match a selector, or stop matching it. */
        String type() {
            if (deletion) {
                return "DELETE";
            }
            return entered ? "ENTER" : left ? "LEAVE" : "PUT";
        }
    }

    /** One watch response: events, a progress notification or a cancellation. */
    record Watched(Header header, List<Event> events, long compactRevision, boolean canceled, String reason)
            implements Reply {
        boolean isProgress() {
            return events.isEmpty() && !canceled;
        }
    }

    /** The reply to a compaction or a lease revocation. */
    record Done(Header header) implements Reply {}

    /** The reply to a lease grant or renewal. */
    record Lease(Header header, long id, long ttl) implements Reply {}

    /** A lease's remaining TTL, which is -1 if the lease does not exist. */
    record LeaseTime(Header header, long id, long ttl, long grantedTtl, List<String> keys) implements Reply {}

    /** The list of all leases. */
    record Leases(Header header, List<Long> ids) implements Reply {}

    /** One member of the cluster. */
    record Member(long id, String name, List<String> peerUrls, List<String> clientUrls, boolean learner) {}

    /** The member list. {@code changed} is the ID of the member that the request changed, or 0. */
    record Members(Header header, List<Member> members, long changed) implements Reply {}

    /** One label index; labels is the JSON pointer. */
    record Index(String name, String prefix, String format, String labels, IndexProgress progress) {
        String state() {
            return progress.ready ? "ready" : "building";
        }
    }

    /** How many of the keys under an index's prefix are indexed, and how many of those cannot be parsed. */
    record IndexProgress(boolean ready, long keys, long indexed, long unparsable, long readyRevision) {}

    /** The index that was created or dropped, or all. */
    record Indexes(Header header, List<Index> indexes) implements Reply {}

    /** One alarm: NOSPACE or CORRUPT. */
    record Alarm(long memberId, String kind) {}

    /** The active alarms, or those that were disarmed. */
    record Alarms(Header header, List<Alarm> alarms) implements Reply {}

    /** A downgrade's reply, with the cluster's version. */
    record Downgrade(Header header, String version) implements Reply {}

    /** The access that a permission grants. */
    enum PermissionType {
        READ,
        WRITE,
        READWRITE
    }

    /** A role's access to a key range. */
    record Permission(PermissionType type, String key, String end) {}

    /** The reply to an auth request, with the requested names or permissions. */
    record Auth(Header header, boolean enabled, long authRevision, List<String> names, List<Permission> permissions)
            implements Reply {}

    /** The checksum of all history up to a revision. */
    record HashKv(Header header, long hash, long compactRevision, long hashRevision) implements Reply {}

    /** A member's status. */
    record Status(
            Header header,
            String version,
            String storageVersion,
            long leader,
            boolean learner,
            Progress progress,
            Space space,
            List<String> errors)
            implements Reply {}

    /** A member's Raft index and applied index. */
    record Progress(long index, long appliedIndex) {}

    /** The database's size, its size in use and its quota, in bytes. */
    record Space(long length, long lengthInUse, long quota) {}

    /** The highest feature level that a member offers, and the level its cluster uses. */
    record FeatureLevels(int member, int cluster) {}
}
