package io.stele.machine.kv;

import io.stele.index.KeyIndex;
import io.stele.index.KeyRecord;

/** One thread's reads of single keys from the key index. The node and the I/O threads answer hits with this code. */
final class IndexLookup {
    private final KeyIndex.Reader reader;
    private final KeyEntry entry = new KeyEntry();
    private final KeyRecord record = new KeyRecord();
    private boolean isDamaged;

    IndexLookup(KeySpace space) {
        reader = space.index().newReader();
    }

    /** Whether {@link #answer} would succeed without the page store. */
    boolean holds(RangeQuery query, long revision) {
        return find(query.range(), revision) && (!isWanted(query) || query.keysOnly || entry.hasValue());
    }

    /**
     * Completes the RangeReply that was begun at {@code at}. Returns false, and writes nothing, if the index has no
     * answer. The revision must have been applied before this call.
     */
    boolean answer(RangeQuery query, long revision, int at, ReplyEncoder reply) {
        if (!holds(query, revision)) {
            return false;
        }
        boolean isWanted = isWanted(query);
        if (isWanted && query.keysOnly) {
            query.writeKey(record, reply);
        } else if (isWanted) {
            entry.writePair(reply);
        }
        reply.endRange(at, isWanted ? 1 : 0, entry.isAbsent() ? 0 : 1, false, false);
        return true;
    }

    /** Whether the last lookup has found an entry that failed verification. */
    boolean isDamaged() {
        return isDamaged;
    }

    /** An entry was the newest at some moment of the lookup, so it holds for every applied revision from its own on. */
    private boolean find(KeyRange key, long revision) {
        int length = reader.get(key.buffer(), key.keyOffset(), key.keyLength(), entry.buffer());
        isDamaged = length != KeyIndex.MISS && !entry.verify(length, key.buffer(), key.keyOffset(), key.keyLength());
        if (length == KeyIndex.MISS || isDamaged) {
            return false;
        }
        entry.describe(record);
        return record.modRevision <= revision;
    }

    private boolean isWanted(RangeQuery query) {
        return !entry.isAbsent() && query.wants(record);
    }
}
