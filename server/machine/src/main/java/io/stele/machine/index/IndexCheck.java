package io.stele.machine.index;

import io.stele.machine.kv.KeySpace;
import io.stele.machine.label.LabelExtractor;
import io.stele.machine.label.Labels;
import io.stele.machine.record.KeyDescriptor;
import io.stele.machine.record.KeyRecord;
import io.stele.machine.record.MachineMetadata;
import io.stele.machine.record.RevisionDescriptor;
import io.stele.machine.record.RevisionView;
import io.stele.machine.record.StateDigest;
import io.stele.storage.page.cursor.Cursor;
import io.stele.storage.page.layout.Slice;
import java.util.function.BiConsumer;
import org.agrona.concurrent.UnsafeBuffer;

/** Whether the label indexes agree with the keys and their history, by parsing every indexed value again. */
final class IndexCheck {
    private final IndexCatalog catalog;
    private final IndexTree tree;
    private final KeySpace space;
    private final MachineMetadata metadata;
    private final BiConsumer<String, Slice> problems;
    private final LabelExtractor extractor = new LabelExtractor();
    private final Labels labels = new Labels();

    IndexCheck(
            IndexCatalog catalog,
            IndexTree tree,
            KeySpace space,
            MachineMetadata metadata,
            BiConsumer<String, Slice> problems) {
        this.catalog = catalog;
        this.tree = tree;
        this.space = space;
        this.metadata = metadata;
        this.problems = problems;
    }

    /** Also adds the entries to the digest. */
    void run(StateDigest digest) {
        checkEntries(digest);
        for (Index index : catalog.all()) {
            checkKeys(index);
        }
        if (catalog.count() > 0) {
            checkHistory();
        }
    }

    private void checkEntries(StateDigest digest) {
        IndexTotals totals = new IndexTotals(digest);
        Cursor cursor = tree.cursor();
        for (boolean on = cursor.first(); on; on = cursor.next()) {
            Slice key = cursor.key();
            totals.add(key.buffer(), key.offset(), key.length(), cursor.value());
            int id = IndexDescriptor.id(key);
            boolean isCatalog = id == IndexDescriptor.CATALOG_ID;
            expect(isCatalog || catalog.withId(id) != null, "index entry without an index", key);
            expect(cursor.counted() != isCatalog, "index entry is counted wrongly", key);
            if (IndexDescriptor.isMarker(key)) {
                long revision = IndexDescriptor.markerRevision(cursor.value());
                boolean isKept = revision >= metadata.sweptMain() && revision <= metadata.revision();
                expect(isKept, "index change marker of revision " + revision + " is outside the history", key);
            }
        }
        String problem = totals.problem(metadata);
        expect(problem == null, problem, null);
    }

    private void checkKeys(Index index) {
        long entryCount = 0;
        KeyRecord version = new KeyRecord();
        LabelRecord scratch = new LabelRecord();
        RevisionView content = new RevisionView();
        Slice nextKey = new Slice().wrap(new UnsafeBuffer(index.nextKey), 0, index.nextKey.length);
        Cursor cursor = space.keys.cursor();
        boolean on = cursor.seek(index.prefix, 0, index.prefixLength());
        for (; on && index.contains(cursor.key()); on = cursor.next()) {
            Slice key = cursor.key();
            KeyDescriptor.decode(cursor.value(), version);
            if (entry(index, IndexDescriptor.RECORDS, key) == null) {
                boolean isAhead = !index.isReady() && TermCursor.compare(key, nextKey) >= 0;
                expect(isAhead, "key is missing from the index " + index.name(), key);
            } else if (space.hasContent(version.modRevision, version.modSubRevision, content)) {
                entryCount += checkKey(index, key, version, recordOf(index, content, scratch));
            }
        }
        long stored = tree.count(index.id);
        expect(
                stored == entryCount,
                "the index " + index.name() + " has " + stored + " entries, its keys need " + entryCount,
                null);
    }

    /** Returns the number of entries that the key should have. */
    private int checkKey(Index index, Slice key, KeyRecord version, LabelRecord expected) {
        Slice record = entry(index, IndexDescriptor.RECORDS, key);
        long since = LabelRecord.since(record);
        expect(expected.hasContentOf(record), "indexed labels differ from those of the value", key);
        expect(
                since >= version.createRevision && since <= version.modRevision,
                "indexed labels are of a revision at which the key did not change",
                key);
        int termCount = expected.computeTerms();
        for (int i = 0; i < termCount; i++) {
            expect(entry(index, expected.term(i), key) != null, "index posting is missing", key);
        }
        return 1 + termCount;
    }

    /** Each change of labels that a query can look behind must show in the key's record and marker. */
    private void checkHistory() {
        RevisionView content = new RevisionView();
        LabelRecord after = new LabelRecord();
        LabelRecord before = new LabelRecord();
        RevisionView replaced = new RevisionView();
        Cursor cursor = space.revisions.cursor();
        for (boolean on = cursor.first(); on; on = cursor.next()) {
            long revision =
                    RevisionDescriptor.main(cursor.key().buffer(), cursor.key().offset());
            Slice value = cursor.value();
            content.slice.wrap(value.buffer(), value.offset(), value.length());
            content.wrap();
            Index index = catalog.containing(content.buffer(), content.keyOffset(), content.keyLength());
            if (index != null
                    && index.isReady()
                    && revision > Math.max(index.readyRevision, metadata.compactRevision())
                    && content.previousMain() != 0
                    && !content.isPreviousTombstone()) {
                byte[] key = new byte[content.keyLength()];
                content.buffer().getBytes(content.keyOffset(), key);
                recordOf(index, content, after);
                // A missing version is reported by the check of the key's versions.
                if (space.hasContent(content.previousMain(), content.previousSub(), replaced)) {
                    checkChange(
                            index,
                            revision,
                            new Slice().wrap(new UnsafeBuffer(key), 0, key.length),
                            recordOf(index, replaced, before),
                            after);
                }
            }
        }
    }

    private void checkChange(Index index, long revision, Slice key, LabelRecord previous, LabelRecord expected) {
        if (expected.length() > 0 && expected.hasContentOf(new Slice().wrap(previous.buffer(), 0, previous.length()))) {
            return;
        }
        Slice record = entry(index, IndexDescriptor.RECORDS, key);
        expect(record == null || LabelRecord.since(record) >= revision, "index record predates a change", key);
        int termCount = expected.computeTerms();
        for (int i = previous.computeTerms() - 1; i >= 0; i--) {
            if (!expected.hasTerm(previous.term(i), termCount)) {
                Slice marker = tree.atMarker(key.buffer(), 0, key.length()).get();
                boolean isMarked = marker != null && IndexDescriptor.markerRevision(marker) >= revision;
                expect(isMarked, "index change marker of revision " + revision + " is missing", key);
                return;
            }
        }
    }

    /** The record that a version should have. */
    private LabelRecord recordOf(Index index, RevisionView content, LabelRecord into) {
        if (content.isTombstone()) {
            into.load(null);
            return into;
        }
        boolean isParsed = extractor.extract(
                index.source(), content.buffer(), content.valueOffset(), content.valueLength(), labels);
        into.encode(0, isParsed, labels, content.keyLength() - index.prefixLength());
        return into;
    }

    private Slice entry(Index index, long term, Slice key) {
        return tree.at(index, term, key.buffer(), key.offset(), key.length()).get();
    }

    private void expect(boolean holds, String problem, Slice place) {
        if (!holds) {
            problems.accept(problem, place);
        }
    }
}
