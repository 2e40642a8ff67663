package io.stele.machine.kv;

import io.stele.index.KeyRecord;
import io.stele.machine.record.KeyDescriptor;
import io.stele.machine.record.RevisionDescriptor;
import io.stele.storage.page.Cursor;
import io.stele.storage.page.PageCachePolicy;
import io.stele.storage.page.PageStore;
import io.stele.transport.MessageSequence;
import io.stele.transport.codec.PutRequestDecoder;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Asks the disk for the pages that the next operations will need, so that it reads them in parallel instead of one
 * after the other on the node's thread. Changes no state and no reply.
 */
public final class Prefetcher {
    /** Of one transaction; the descents take time in which no heartbeat is sent. */
    private static final int PUTS_MAX = 16;

    private final PageStore store;
    private final KeySpace space;
    private final Cursor keys;
    private final MessageSequence parts = new MessageSequence();
    private final PutRequestDecoder put = new PutRequestDecoder();
    private final KeyRecord record = new KeyRecord();
    private final UnsafeBuffer revisionKey = KeySpace.scratch(RevisionDescriptor.KEY_LENGTH);

    Prefetcher(PageStore store, KeySpace space) {
        this.store = store;
        this.space = space;
        keys = space.keys.cursor();
    }

    /** How much is worth prefetching, and how long a slice of a scan may be. */
    PageCachePolicy policy() {
        return store.pageCache();
    }

    /** The leaves that a request's puts will change. */
    public void forPuts(DirectBuffer request, int offset, int length) {
        parts.wrap(request, offset, length);
        for (int count = 0; count < PUTS_MAX && parts.next(); ) {
            if (parts.templateId() == PutRequestDecoder.TEMPLATE_ID) {
                put.wrap(request, parts.bodyOffset(), parts.blockLength(), parts.version());
                space.keys.prefetch(request, put.limit() + PutRequestDecoder.keyHeaderLength(), put.keyLength());
                count++;
            }
        }
    }

    /** The values of up to {@code count} live keys of a range, from a key on. */
    void forValues(DirectBuffer from, int offset, int length, KeyRange range, int count) {
        int wanted = policy().readAhead(count);
        if (wanted > 0) {
            forVersions(from, offset, length, range, wanted, false);
            forVersions(from, offset, length, range, wanted, true);
        }
    }

    /** First the leaves, all in parallel, and then the extents that they refer to. */
    private void forVersions(DirectBuffer from, int offset, int length, KeyRange range, int count, boolean extents) {
        boolean on = keys.seek(from, offset, length);
        for (int i = 0; on && i < count; i++) {
            var key = keys.key();
            if (!range.isBeforeEnd(key.buffer(), key.offset(), key.length())) {
                return;
            }
            KeyDescriptor.decode(keys.value(), record);
            RevisionDescriptor.encodeKey(revisionKey, 0, record.modRevision, record.modSubRevision);
            if (extents) {
                space.revisions.prefetchValue(revisionKey, 0, RevisionDescriptor.KEY_LENGTH);
            } else {
                space.revisions.prefetch(revisionKey, 0, RevisionDescriptor.KEY_LENGTH);
            }
            on = keys.next();
        }
    }
}
