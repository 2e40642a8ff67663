package io.stele.machine.kv;

import io.stele.machine.record.KeyBatch;
import io.stele.machine.record.KeyRecord;
import io.stele.machine.record.MachineLimits;
import io.stele.machine.record.RevisionView;
import io.stele.protocol.ApiError;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.codec.PutFlagsDecoder;
import io.stele.protocol.view.DeleteRangeView;
import io.stele.protocol.view.PutView;
import io.stele.storage.page.access.DryRun;
import io.stele.storage.page.cursor.Cursor;
import io.stele.storage.page.layout.Slice;
import org.agrona.DirectBuffer;

/** Executes puts and deletions, alone or in a transaction. */
public final class Operations {
    private final OperationCounts counts;
    private final KeySpace space;
    private final LeaseTable leases;
    private final Cursor keyCursor;
    private final PutView put = new PutView();
    private final DeleteRangeView delete = new DeleteRangeView();
    private final KeyRange range = new KeyRange();
    private final KeyRecord record = new KeyRecord();
    private final RevisionView content = new RevisionView();
    private final KeyBatch batch = new KeyBatch();
    private YieldHook yieldHook = YieldHook.NONE;

    public Operations(KeySpace space, LeaseTable leases, OperationCounts counts) {
        this.counts = counts;
        this.space = space;
        this.leases = leases;
        keyCursor = space.keys.cursor();
    }

    public void yieldHook(YieldHook value) {
        yieldHook = value;
    }

    /** Checks a standalone put against the state; returns the error, or null. */
    public ApiError checkPut(MessageSequence sequence) {
        put.wrap(sequence);
        if (put.lease() != 0 && !leases.exists(put.lease())) {
            return ApiError.LEASE_NOT_FOUND;
        }
        PutFlagsDecoder flags = put.flags();
        if (!flags.ignoreValue() && !flags.ignoreLease()) {
            return null;
        }
        int keyOffset = put.key().offset();
        return space.find(sequence.buffer(), keyOffset, put.key().length(), record) ? null : ApiError.KEY_NOT_FOUND;
    }

    /** Whether the sequence's put is sure to store its value, under a checksum derived from the entry's. */
    public boolean carriesChecksum(MessageSequence sequence, int entryLength) {
        put.wrap(sequence);
        boolean mayBeRefused = put.lease() != 0
                || put.sessionId() != 0
                || put.flags().ignoreValue()
                || put.flags().ignoreLease();
        return !mayBeRefused && space.carriesChecksum(put.value().length(), entryLength);
    }

    /** Does the put that the sequence is on. */
    public void put(MessageSequence sequence, ReplyEncoder reply, boolean nested) {
        DirectBuffer buffer = sequence.buffer();
        put.wrap(sequence);
        PutFlagsDecoder flags = put.flags();
        int keyLength = put.key().length();
        int keyOffset = put.key().offset();
        int valueLength = put.value().length();
        int valueOffset = put.value().offset();
        counts.puts++;
        counts.putBytes += keyLength + valueLength;
        KeyRecord existing = space.findForPut(buffer, keyOffset, keyLength, record) ? record : null;
        if (reply != null) {
            int at = reply.put(nested ? 0 : put.correlationId(), space.committedRevision() + 1, nested);
            if (flags.previous() && existing != null) {
                reply.previous(at);
                reply.sources().addKeys(at, range.wrap(buffer, keyOffset, keyLength, keyOffset, 0), space);
                if (reply.takesPair()) {
                    space.writePair(record.modRevision, record.modSubRevision, reply);
                }
            }
        }
        long lease = flags.ignoreLease() && existing != null ? existing.lease : put.lease();
        if (flags.ignoreValue() && existing != null) {
            space.content(record.modRevision, record.modSubRevision, content);
            space.put(
                    buffer,
                    keyOffset,
                    keyLength,
                    existing,
                    content.buffer(),
                    content.valueOffset(),
                    content.valueLength(),
                    lease);
        } else {
            space.put(buffer, keyOffset, keyLength, existing, buffer, valueOffset, valueLength, lease);
        }
    }

    /** Whether the key's next change can give it this version and create revision. Version 0 is its deletion. */
    public boolean leadsTo(DirectBuffer key, long version, long createRevision) {
        if (!space.find(key, 0, key.capacity(), record)) {
            return version == 1 && createRevision == space.committedRevision() + 1;
        }
        return version == 0 || (version == record.version + 1 && createRevision == record.createRevision);
    }

    /** Sets a key without a request. Its lease must exist. */
    public void put(DirectBuffer key, DirectBuffer value, long lease) {
        counts.puts++;
        counts.putBytes += key.capacity() + value.capacity();
        KeyRecord existing = space.findForPut(key, 0, key.capacity(), record) ? record : null;
        space.put(key, 0, key.capacity(), existing, value, 0, value.capacity(), lease);
    }

    /** Deletes a key without a request. */
    public void delete(DirectBuffer key) {
        counts.deletes += space.delete(key, 0, key.capacity()) ? 1 : 0;
    }

    /** In a dry run: what {@link #checkPut} and {@link #put} read. */
    public void fetchPut(MessageSequence sequence, boolean hasReply) {
        DirectBuffer buffer = sequence.buffer();
        put.wrap(sequence);
        PutFlagsDecoder flags = put.flags();
        int keyLength = put.key().length();
        int keyOffset = put.key().offset();
        int valueOffset = put.value().offset();
        Slice value = new Slice().wrap(buffer, valueOffset, put.value().length());
        DryRun dryRun = space.prefetcher.dryRun;
        if (put.lease() != 0) {
            dryRun.attempt(() -> leases.exists(put.lease()));
        }
        dryRun.attempt(() -> space.observer().fetchChange(dryRun, buffer, keyOffset, keyLength, value));
        boolean readsValue = flags.ignoreValue() || (flags.previous() && hasReply);
        space.prefetcher.put(buffer, keyOffset, keyLength, flags.ignoreLease() ? null : put.lease(), readsValue);
    }

    /** In a dry run: what {@link #deleteRange} reads. */
    public void fetchDeleteRange(MessageSequence sequence, boolean hasReply) {
        boolean readsValues = decodeDelete(sequence) && hasReply;
        Prefetcher prefetcher = space.prefetcher;
        if (range.isSingleKey()) {
            prefetcher.deletion(range.buffer(), range.keyOffset(), range.keyLength(), readsValues, 1);
            return;
        }
        long bytesEnd = prefetcher.valueBytes() + MachineLimits.SLICE_LENGTH; // further values are read in slices
        prefetcher.liveKeys(range, range.buffer(), range.keyOffset(), range.keyLength(), (key, newest) -> {
            boolean readsValue = readsValues && prefetcher.valueBytes() < bytesEnd;
            prefetcher.dryRun.attempt(
                    () -> prefetcher.deletion(key.buffer(), key.offset(), key.length(), readsValue, Short.MAX_VALUE));
            return true;
        });
    }

    /** Decodes a deletion into {@link #range}; returns whether it asks for the previous values. */
    private boolean decodeDelete(MessageSequence sequence) {
        delete.wrap(sequence);
        range.wrap(delete.key(), delete.rangeEnd());
        return delete.flags().previous();
    }

    /** Does the deletion that the sequence is on. */
    public void deleteRange(MessageSequence sequence, ReplyEncoder reply, boolean nested) {
        boolean previous = decodeDelete(sequence);
        int at = reply == null ? 0 : reply.beginDeleteRange(nested ? 0 : delete.correlationId(), nested);
        ReplyEncoder previousTo = previous ? reply : null;
        if (previousTo != null) {
            reply.sources().addKeys(at, range, space);
        }
        long deleted = range.isSingleKey() ? deleteKey(previousTo) : deleteKeys(previousTo);
        if (reply != null) {
            reply.endDeleteRange(at, space.revision(), previous ? deleted : 0, deleted);
        }
    }

    private long deleteKey(ReplyEncoder previousTo) {
        if (previousTo != null) {
            encodePrevious(range.buffer(), range.keyOffset(), range.keyLength(), previousTo);
        }
        boolean deleted = space.delete(range.buffer(), range.keyOffset(), range.keyLength());
        counts.deletes += deleted ? 1 : 0;
        return deleted ? 1 : 0;
    }

    private long deleteKeys(ReplyEncoder previousTo) {
        long deleted = 0;
        while (collectKeys()) {
            deleted += batch.count();
            deleteBatch(batch, previousTo, true);
        }
        return deleted;
    }

    /** Deletes keys that exist and have been detached from their lease. */
    public void deleteDetached(KeyBatch keys) {
        deleteBatch(keys, null, false);
    }

    private void deleteBatch(KeyBatch keys, ReplyEncoder previousTo, boolean detaches) {
        counts.deletes += keys.count();
        for (int i = 0; previousTo != null && !previousTo.isCut() && i < keys.count(); i++) {
            encodePrevious(keys.buffer(), keys.offset(i), keys.length(i), previousTo);
            yieldHook.run();
        }
        space.delete(keys, detaches, yieldHook);
    }

    private void encodePrevious(DirectBuffer key, int offset, int length, ReplyEncoder previousTo) {
        if (space.find(key, offset, length, record) && previousTo.takesPair()) {
            space.writePair(record.modRevision, record.modSubRevision, previousTo);
        }
    }

    /** The range's first keys, as many as a batch takes; false when there are none left. */
    private boolean collectKeys() {
        batch.clear();
        boolean on = !range.isEmptyRange() && keyCursor.seek(range.buffer(), range.keyOffset(), range.keyLength());
        while (on && !batch.isFull()) {
            Slice key = keyCursor.key();
            if (!range.isBeforeEnd(key.buffer(), key.offset(), key.length())) {
                break;
            }
            batch.add(key.buffer(), key.offset(), key.length());
            on = keyCursor.next();
        }
        return batch.count() > 0;
    }
}
