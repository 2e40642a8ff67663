package io.stele.machine.index;

import io.stele.machine.kv.KeyRange;
import io.stele.machine.kv.KeySpace;
import io.stele.machine.kv.Prefetcher;
import io.stele.machine.kv.ReplyEncoder;
import io.stele.machine.label.LabelExtractor;
import io.stele.machine.label.Labels;
import io.stele.machine.label.Quoted;
import io.stele.machine.range.RowCursor;
import io.stele.machine.record.Bytes;
import io.stele.machine.record.KeyRecord;
import io.stele.machine.record.RevisionView;
import io.stele.storage.page.PageStoreContext;
import io.stele.storage.page.layout.Slice;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Runs one slice of a label query. All queries share it, because nothing changes the page store during a slice and a
 * query keeps no cursor between two.
 */
final class SelectSlice {
    /** Parsing this many bytes takes about as long as looking at one key. */
    private static final int PARSED_BYTES_PER_STEP = 512;

    private static final byte[] UNBOUNDED = new byte[1];

    private final IndexTree tree;
    private final KeySpace space;
    private final int stepsMax;
    private final Candidates candidates;
    private final RowCursor rows;
    private final LabelExtractor extractor = new LabelExtractor();
    private final Labels labels = new Labels();
    private final KeyRecord found = new KeyRecord();
    private final RevisionView content = new RevisionView();
    private final UnsafeBuffer key = KeySpace.scratch(2 * PageStoreContext.KEY_LENGTH_MAX);
    private final UnsafeBuffer end = new UnsafeBuffer(0, 0);
    private final Slice suffix = new Slice();
    private final KeyRange range = new KeyRange();

    private SelectScan scan;
    private Index index;
    private ReplyEncoder reply;
    private long bytesEnd;
    private int stepCount;
    private int pairCount;
    private int consideredCount;

    SelectSlice(IndexTree tree, KeySpace space, int stepsMax) {
        this.tree = tree;
        this.space = space;
        this.stepsMax = stepsMax;
        candidates = new Candidates(tree);
        rows = new RowCursor(space);
    }

    /** Writes one RangeReply of about {@code bytes}; none if the query continues and this slice has found nothing. */
    void run(SelectScan of, ReplyEncoder into, int bytes) {
        reply = into;
        bytesEnd = reply.length() + (long) bytes;
        int at = reply.beginRange(of.correlationId, of.headerRevision, false);
        read(of);
        if (scan.isDone) {
            long count = scan.skipCount ? Math.min(scan.matchCount, scan.pairLimit) : scan.matchCount;
            reply.endRange(at, pairCount, count, scan.matchCount > scan.pairLimit, false);
        } else if (pairCount > 0) {
            reply.endRange(at, pairCount, 0, false, true);
        } else {
            reply.cancel(at);
        }
    }

    /** In a dry run: runs the slice without a reply, and puts the query back where it was. */
    void fetch(SelectScan of, int bytes) {
        byte[] nextKey = of.nextKey;
        long matchCount = of.matchCount;
        boolean hasScanned = of.hasScanned;
        reply = null;
        bytesEnd = bytes;
        try {
            read(of);
        } finally {
            of.nextKey = nextKey;
            of.matchCount = matchCount;
            of.hasScanned = hasScanned;
            of.isDone = false;
        }
    }

    private void read(SelectScan of) {
        scan = of;
        index = of.selection.index();
        stepCount = 0;
        pairCount = 0;
        consideredCount = 0;
        key.putBytes(0, scan.nextKey);
        if (candidates.open(index, scan.selection.selector(), scan.revision, suffixOf(scan.nextKey.length))) {
            readCandidates();
        } else {
            scan.hasScanned = true;
            readAllKeys();
        }
    }

    private void readCandidates() {
        int length = scan.nextKey.length;
        end.wrap(scan.end == null ? UNBOUNDED : scan.end);
        do {
            Slice next = candidates.lowerBound(suffixOf(length));
            if (next != null) {
                key.putBytes(index.prefixLength(), next.buffer(), next.offset(), next.length());
                length = index.prefixLength() + next.length();
            }
            if (next == null || (scan.end != null && Bytes.compare(key, 0, length, end, 0, end.capacity()) >= 0)) {
                scan.isDone = true;
                return;
            }
            if (candidates.contains(suffixOf(length))) {
                visit(key, 0, length, null);
            }
            key.putByte(length++, (byte) 0); // the next possible key
            stepCount += Math.max(1, candidates.takeMoveCount());
        } while (goesOn());
        scan.nextKey = new byte[length];
        key.getBytes(0, scan.nextKey);
    }

    private void readAllKeys() {
        byte[] rangeEnd = scan.end == null ? UNBOUNDED : scan.end;
        key.putBytes(scan.nextKey.length, rangeEnd);
        rows.open(range.wrap(key, 0, scan.nextKey.length, scan.nextKey.length, rangeEnd.length), scan.revision);
        int result;
        do {
            result = rows.next(stepsMax - stepCount);
            stepCount += 1 + rows.skippedCount();
            if (result == RowCursor.END) {
                scan.isDone = true;
                return;
            }
            if (result == RowCursor.ROW) {
                visit(rows.keyBuffer(), rows.keyOffset(), rows.keyLength(), rows.row());
            }
        } while (result == RowCursor.ROW && goesOn());
        scan.nextKey = rows.nextKey();
    }

    private Slice suffixOf(int keyLength) {
        return suffix.wrap(key, index.prefixLength(), keyLength - index.prefixLength());
    }

    private boolean goesOn() {
        Prefetcher prefetcher = space.prefetcher;
        if (scan.isDone || stepCount >= stepsMax) {
            return false;
        }
        return reply == null
                ? !prefetcher.isExhausted() && prefetcher.valueBytes() < prefetcher.lead(bytesEnd)
                : reply.length() < bytesEnd && !prefetcher.shouldEndSlice(++consideredCount);
    }

    private void visit(DirectBuffer buffer, int offset, int length, KeyRecord known) {
        if (reply != null) {
            consider(buffer, offset, length, known);
        } else {
            space.prefetcher.dryRun.attempt(() -> consider(buffer, offset, length, known));
        }
    }

    /**
     * Counts and sends a key if it matched at the revision. {@code known} is its version at that revision, if that was
     * read.
     */
    private void consider(DirectBuffer buffer, int offset, int length, KeyRecord known) {
        KeyRecord version = known;
        if (!readStoredLabels(buffer, offset, length)) {
            version = version != null ? version : versionOf(buffer, offset, length);
            if (version == null) {
                return;
            }
            space.content(version.modRevision, version.modSubRevision, content);
            extractor.extract(index.source(), content.buffer(), content.valueOffset(), content.valueLength(), labels);
            stepCount += content.valueLength() / PARSED_BYTES_PER_STEP;
        }
        if (!scan.selection.selector().matches(labels)) {
            return;
        }
        if (++scan.matchCount > scan.pairLimit) {
            scan.isDone = scan.skipCount;
        } else if (!scan.countOnly && reply == null) {
            if (scan.isMeasuring && !scan.keysOnly) {
                space.prefetcher.keyHeader(buffer, offset, length, scan.revision);
            } else {
                space.prefetcher.key(buffer, offset, length, scan.revision, !scan.keysOnly);
            }
        } else if (!scan.countOnly) {
            send(buffer, offset, length, version != null ? version : versionOf(buffer, offset, length));
        }
    }

    /** True if the key's record alone shows that the key existed at the revision, and with which labels. */
    private boolean readStoredLabels(DirectBuffer buffer, int offset, int length) {
        if (index.state == Index.State.DROPPED) {
            return false; // its records are no longer updated, and its ID may be another index's by now
        }
        Slice record =
                tree.at(index, IndexDescriptor.RECORDS, buffer, offset, length).get();
        return record != null && LabelRecord.since(record) <= scan.revision && LabelRecord.readLabels(record, labels);
    }

    private KeyRecord versionOf(DirectBuffer buffer, int offset, int length) {
        return space.findAt(buffer, offset, length, scan.revision, found, content) ? found : null;
    }

    private void send(DirectBuffer buffer, int offset, int length, KeyRecord version) {
        if (version == null) {
            throw new IllegalStateException("the index " + index.name() + " has a record of the missing key "
                    + Quoted.of(buffer, offset, length));
        }
        pairCount++;
        if (scan.keysOnly) {
            reply.keyOnly(buffer, offset, length, version.createRevision, version.modRevision, version.version, 0);
        } else {
            space.writePair(version.modRevision, version.modSubRevision, reply);
        }
    }
}
