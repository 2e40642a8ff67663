package io.stele.machine.range;

import io.stele.index.KeyIndex;
import io.stele.machine.kv.KeyEntry;
import io.stele.machine.kv.KeyRange;
import io.stele.machine.kv.KeySpace;
import io.stele.machine.kv.ReplyEncoder;
import io.stele.machine.record.KeyRecord;
import io.stele.storage.page.ExtentAccess;
import io.stele.storage.page.ExtentPlace;

/** One thread's reads of single keys from the key index. The node and the I/O threads answer hits with this code. */
final class IndexLookup {
    private final KeyIndex.Reader reader;
    private final ExtentAccess extents;
    private final ExtentPlace place = new ExtentPlace();
    private final KeyEntry entry = new KeyEntry();
    private final KeyRecord record = new KeyRecord();
    private boolean isDamaged;

    IndexLookup(KeySpace space) {
        reader = space.index().newReader();
        extents = space.newExtentAccess();
    }

    /** In a dry run: requests what {@link #answer} reads from the page store. False if the index has no answer. */
    boolean fetch(RangeQuery query, long revision) {
        return find(query.range(), revision)
                && (!lacksValue(query) || (entry.hasPlace() && extents.fetch(entry.place(place))));
    }

    /**
     * Completes the RangeReply that was begun at {@code at}. Returns false, and writes nothing, if the index has no
     * answer, or if a long value would make the reply longer than {@code end}. The revision must have been applied
     * before this call.
     */
    boolean answer(RangeQuery query, long revision, int at, int end, ReplyEncoder reply) {
        extents.enter(); // an extent is protected from reuse only if its place is looked up after entering
        try {
            return find(query.range(), revision) && answerFromEntry(query, at, end, reply);
        } finally {
            extents.leave();
        }
    }

    private boolean answerFromEntry(RangeQuery query, int at, int end, ReplyEncoder reply) {
        if (lacksValue(query)) {
            return entry.hasPlace() && answerFromExtent(at, end, reply);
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

    private boolean answerFromExtent(int at, int end, ReplyEncoder reply) {
        int start = reply.length();
        int length = entry.valueLength();
        if (length > end - start) {
            return false;
        }
        entry.writeKeyAndGap(reply);
        if (!extents.copy(entry.place(place), length, reply.buffer(), reply.length() - length)) {
            reply.cancel(start);
            return false;
        }
        reply.endRange(at, 1, 1, false, false);
        return true;
    }

    /** Whether the last lookup has found an entry that failed verification. */
    boolean isDamaged() {
        return isDamaged;
    }

    /**
     * The entry was the key's newest version at some moment of the lookup. So it is valid at every revision from its
     * mod revision up to the one that was applied before the lookup.
     */
    private boolean find(KeyRange key, long revision) {
        int length = reader.get(key.buffer(), key.keyOffset(), key.keyLength(), entry.buffer());
        isDamaged = length != KeyIndex.MISS && !entry.verify(length, key.buffer(), key.keyOffset(), key.keyLength());
        if (length == KeyIndex.MISS || isDamaged) {
            return false;
        }
        entry.describe(record);
        return record.modRevision <= revision;
    }

    private boolean lacksValue(RangeQuery query) {
        return !entry.hasValue() && !query.keysOnly && isWanted(query);
    }

    private boolean isWanted(RangeQuery query) {
        return !entry.isAbsent() && query.wants(record);
    }
}
