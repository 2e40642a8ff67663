package io.stele.machine.range;

import io.stele.machine.kv.KeyRange;
import io.stele.machine.kv.KeySpace;
import io.stele.machine.kv.ReplyEncoder;
import io.stele.machine.record.KeyRecord;
import io.stele.machine.record.RevisionView;

/**
 * The node thread's reads of single keys, between applies: from the key index, or else from the trees, which fills the
 * index. An apply never reads the index, so the replicated state does not depend on it.
 */
public final class PointReads {
    private final KeySpace space;
    private final IndexLookup lookup;
    private final KeyRecord record = new KeyRecord();
    private final RevisionView content = new RevisionView();

    public PointReads(KeySpace space) {
        this.space = space;
        lookup = new IndexLookup(space);
    }

    /** Completes the RangeReply that was begun at {@code at}. The query's revision must be readable. */
    public void read(RangeQuery query, int at, ReplyEncoder reply) {
        long revision = query.revisionOr(space.revision());
        if (lookup.answer(query, revision, at, Integer.MAX_VALUE, reply)) {
            return;
        }
        KeyRange key = query.range();
        if (lookup.isDamaged()) {
            space.index().removeDamaged(key.buffer(), key.keyOffset(), key.keyLength());
        }
        readTrees(query, revision, at, reply);
    }

    /** In a dry run: what {@link #read} reads from the page store. */
    public void fetch(RangeQuery query) {
        long revision = query.revisionOr(space.revision());
        if (revision > space.revision() || revision < space.compactRevision()) {
            return;
        }
        if (lookup.fetch(query, revision)) {
            space.prefetcher.dryRun.repeatAfterWait(); // the index may drop the entry meanwhile
        } else {
            KeyRange key = query.range();
            boolean wantsValue = !query.keysOnly && !query.countOnly;
            space.prefetcher.key(key.buffer(), key.keyOffset(), key.keyLength(), revision, wantsValue);
        }
    }

    private void readTrees(RangeQuery query, long revision, int at, ReplyEncoder reply) {
        KeyRange key = query.range();
        boolean isLive = space.find(key.buffer(), key.keyOffset(), key.keyLength(), record);
        boolean isNewest = isLive ? record.modRevision <= revision : revision == space.revision();
        boolean isFound = isNewest ? isLive : findOlder(key, isLive, revision);
        boolean isWanted = isFound && query.wants(record);
        RevisionView version = null;
        if (isWanted && query.keysOnly) {
            query.writeKey(record, reply);
        } else if (isWanted) {
            version = space.content(record.modRevision, record.modSubRevision, content);
            reply.keyValue(version, record.modRevision, record.modSubRevision);
        }
        reply.endRange(at, isWanted ? 1 : 0, isFound ? 1 : 0, false, false);
        if (isNewest && isLive) {
            space.entries().onFound(key, record, version);
        } else if (isNewest) {
            space.entries().onAbsent(key, revision);
        }
    }

    private boolean findOlder(KeyRange key, boolean isLive, long revision) {
        return (isLive || space.findTombstone(key.buffer(), key.keyOffset(), key.keyLength(), record))
                && space.findOlder(record, revision, content);
    }
}
