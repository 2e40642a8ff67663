package io.stele.machine.index;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.stele.machine.kv.KeyObserver;
import io.stele.machine.kv.KeySpace;
import io.stele.machine.label.LabelExtractor;
import io.stele.machine.label.Labels;
import io.stele.machine.record.MachineMetadata;
import io.stele.machine.record.RevisionView;
import io.stele.storage.page.access.DryRun;
import io.stele.storage.page.layout.Slice;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Keeps records, postings and change markers in step with the keys, within the entry that changes a key. */
final class IndexWriter implements KeyObserver {
    private final IndexCatalog catalog;
    private final IndexTree tree;
    private final MachineMetadata metadata;
    private final LabelExtractor extractor = new LabelExtractor();
    private final Labels labels = new Labels();
    private final LabelRecord before = new LabelRecord();
    private final LabelRecord after = new LabelRecord();
    private final UnsafeBuffer marker = KeySpace.scratch(Long.BYTES);

    IndexWriter(IndexCatalog catalog, IndexTree tree, MachineMetadata metadata) {
        this.catalog = catalog;
        this.tree = tree;
        this.metadata = metadata;
    }

    @Override
    public void onChange(long revision, RevisionView change) {
        DirectBuffer key = change.buffer();
        Index index = catalog.containing(key, change.keyOffset(), change.keyLength());
        if (index == null) {
            return;
        }
        if (change.isTombstone()) {
            remove(index, key, change.keyOffset(), change.keyLength(), revision);
        } else {
            update(index, key, change.keyOffset(), change.keyLength(), change, revision);
        }
    }

    /**
     * Indexes the newest version of a key. The version may lie in the page store; the key may not. Returns the number
     * of entries that the key has now, or 0 if nothing had to change.
     */
    int update(Index index, DirectBuffer key, int offset, int length, RevisionView version, long revision) {
        boolean isParsed = extractor.extract(
                index.source(), version.valueBuffer(), version.valueOffset(), version.valueLength(), labels);
        after.encode(revision, isParsed, labels, length - index.prefixLength());
        Slice stored =
                tree.at(index, IndexDescriptor.RECORDS, key, offset, length).seekForPut();
        if (stored != null && after.hasContentOf(stored)) {
            return 0;
        }
        before.load(stored);
        tree.putSought(after.buffer(), after.length());
        return 1 + replacePostings(index, key, offset, length, revision);
    }

    private void remove(Index index, DirectBuffer key, int offset, int length, long revision) {
        Slice stored =
                tree.at(index, IndexDescriptor.RECORDS, key, offset, length).get();
        if (stored == null && !index.isReady()) {
            return;
        }
        before.load(stored);
        after.load(null);
        tree.remove(stored);
        replacePostings(index, key, offset, length, revision);
    }

    private int replacePostings(Index index, DirectBuffer key, int offset, int length, long revision) {
        int beforeCount = before.computeTerms();
        int afterCount = after.computeTerms();
        boolean hasLostPosting = false;
        for (int i = 0; i < beforeCount; i++) {
            if (!after.hasTerm(before.term(i), afterCount)) {
                tree.at(index, before.term(i), key, offset, length).removePosting();
                hasLostPosting = true;
            }
        }
        for (int i = 0; i < afterCount; i++) {
            if (!before.hasTerm(after.term(i), beforeCount)) {
                tree.at(index, after.term(i), key, offset, length).putPosting();
            }
        }
        // A query at a revision before the index was ready reads no postings.
        if (hasLostPosting && index.isReady()) {
            marker.putLong(0, revision, LITTLE_ENDIAN);
            tree.atMarker(key, offset, length).put(marker, Long.BYTES);
            index.markedRevision = revision;
        }
        return afterCount;
    }

    @Override
    public boolean needsSweep() {
        return catalog.hasMarkers();
    }

    @Override
    public void onSwept(long revision, DirectBuffer key, int offset, int length) {
        boolean mayHaveMarker = catalog.hasMarkers()
                && (revision <= metadata.indexDropRevision() || catalog.containing(key, offset, length) != null);
        if (mayHaveMarker) {
            Slice stored = tree.atMarker(key, offset, length).get();
            if (stored != null && IndexDescriptor.markerRevision(stored) <= revision) {
                tree.remove(stored);
            }
        }
    }

    @Override
    public void fetchChange(DryRun dryRun, DirectBuffer key, int offset, int length, Slice value) {
        Index index = catalog.containing(key, offset, length);
        if (index == null) {
            return;
        }
        after.load(null);
        if (value != null) {
            boolean isParsed =
                    extractor.extract(index.source(), value.buffer(), value.offset(), value.length(), labels);
            after.encode(0, isParsed, labels, length - index.prefixLength());
        }
        Slice stored =
                tree.at(index, IndexDescriptor.RECORDS, key, offset, length).get();
        if (value != null && stored != null && after.hasContentOf(stored)) {
            return;
        }
        before.load(stored);
        tree.fetch();
        for (LabelRecord record : List.of(before, after)) {
            for (int i = record.computeTerms() - 1; i >= 0; i--) {
                dryRun.attempt(tree.at(index, record.term(i), key, offset, length)::fetch);
            }
        }
        tree.atMarker(key, offset, length).fetch();
    }

    @Override
    public void fetchSwept(DirectBuffer key, int offset, int length) {
        if (catalog.hasMarkers() && catalog.containing(key, offset, length) != null) {
            tree.atMarker(key, offset, length).fetch();
        }
    }
}
