package io.stele.machine.index;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.US_ASCII;

import io.stele.machine.kv.KeyRange;
import io.stele.machine.kv.KeySpace;
import io.stele.machine.kv.ReplyEncoder;
import io.stele.machine.label.LabelSource;
import io.stele.machine.label.Quoted;
import io.stele.machine.record.KeyDescriptor;
import io.stele.machine.record.KeyRecord;
import io.stele.machine.record.MachineMetadata;
import io.stele.machine.record.RevisionView;
import io.stele.protocol.ApiError;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.codec.IndexBuildRequestDecoder;
import io.stele.protocol.codec.IndexCreateRequestDecoder;
import io.stele.protocol.codec.IndexDropRequestDecoder;
import io.stele.protocol.codec.IndexPurgeRequestDecoder;
import io.stele.protocol.codec.IndexState;
import io.stele.protocol.codec.LabelFormat;
import io.stele.storage.page.cursor.Cursor;
import io.stele.storage.page.layout.Slice;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Executes the requests that create, build, list, drop and purge label indexes. */
public final class IndexOperations {
    private static final int PREFIX_LENGTH_MAX = 1024;
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._-]{1,63}");
    /** Of any variable part: enough to see that it is too long. */
    private static final int COPIED_LENGTH_MAX = PREFIX_LENGTH_MAX + 1;

    private final IndexCatalog catalog;
    private final IndexTree tree;
    private final IndexWriter writer;
    private final KeySpace space;
    private final MachineMetadata metadata;
    private final Cursor keyCursor;
    private final KeyRecord record = new KeyRecord();
    private final RevisionView content = new RevisionView();
    private final ExpandableArrayBuffer key = new ExpandableArrayBuffer();

    IndexOperations(
            IndexCatalog catalog, IndexTree tree, IndexWriter writer, KeySpace space, MachineMetadata metadata) {
        this.catalog = catalog;
        this.tree = tree;
        this.writer = writer;
        this.space = space;
        this.metadata = metadata;
        keyCursor = space.keys.cursor();
    }

    public void create(MessageSequence request, long logIndex, ReplyEncoder reply) {
        IndexCreateRequestDecoder create = request.decode(new IndexCreateRequestDecoder());
        byte[] name = new byte[Math.min(create.nameLength(), COPIED_LENGTH_MAX)];
        create.getName(name, 0, name.length);
        byte[] prefix = new byte[Math.min(create.prefixLength(), COPIED_LENGTH_MAX)];
        create.getPrefix(prefix, 0, prefix.length);
        byte[] pointer = new byte[Math.min(create.labelsPointerLength(), COPIED_LENGTH_MAX)];
        create.getLabelsPointer(pointer, 0, pointer.length);

        Refusal refusal = refusal(name, prefix, create.format(), pointer);
        if (refusal != null) {
            fail(refusal, create.correlationId(), reply);
            return;
        }
        LabelSource source = new LabelSource(create.format(), pointer);
        Index index = new Index(catalog.freeId(), new String(name, US_ASCII), prefix, source, logIndex);
        if (catalog.keyCount(index) == 0) {
            markReady(index);
        }
        catalog.save(index);
        describe(List.of(index), create.correlationId(), reply);
    }

    private record Refusal(ApiError error, String detail) {}

    private Refusal refusal(byte[] name, byte[] prefix, LabelFormat format, byte[] pointer) {
        if (!NAME.matcher(new String(name, ISO_8859_1)).matches()) {
            return new Refusal(
                    ApiError.INDEX_INVALID,
                    "the name " + Quoted.of(name) + " must have 1 to 63 letters, digits, '-', '_' and '.'");
        }
        String problem = prefix.length > PREFIX_LENGTH_MAX
                ? "the prefix is longer than " + PREFIX_LENGTH_MAX + " bytes"
                : LabelSource.problem(format, pointer);
        if (problem != null) {
            return new Refusal(ApiError.INDEX_INVALID, problem);
        }
        if (named(name) != null) {
            return new Refusal(ApiError.INDEX_EXISTS, Quoted.of(name));
        }
        for (Index other : catalog.all()) {
            byte[] taken = other.prefix.byteArray();
            int common = Math.min(prefix.length, taken.length);
            if (Arrays.equals(prefix, 0, common, taken, 0, common)) {
                return new Refusal(ApiError.INDEX_OVERLAPS, "\"" + other.name() + "\" has " + Quoted.of(taken));
            }
        }
        return catalog.freeId() != 0
                ? null
                : new Refusal(
                        ApiError.TOO_MANY_INDEXES,
                        "the limit is " + IndexDescriptor.ID_MAX + ", including those that are still being removed");
    }

    public void drop(MessageSequence request, ReplyEncoder reply) {
        IndexDropRequestDecoder drop = request.decode(new IndexDropRequestDecoder());
        byte[] name = new byte[Math.min(drop.nameLength(), COPIED_LENGTH_MAX)];
        drop.getName(name, 0, name.length);
        Index index = named(name);
        if (index == null) {
            fail(new Refusal(ApiError.INDEX_NOT_FOUND, Quoted.of(name)), drop.correlationId(), reply);
            return;
        }
        describe(List.of(index), drop.correlationId(), reply);
        index.state = Index.State.DROPPED;
        catalog.save(index);
        metadata.indexDropRevision(space.revision());
    }

    public void list(long correlationId, ReplyEncoder reply) {
        describe(catalog.all(), correlationId, reply);
    }

    /** Indexes the next keys. The slice depends on the replicated state and the request alone. */
    public void build(MessageSequence request) {
        Index index = catalog.building();
        if (index == null) {
            return;
        }
        IndexBuildRequestDecoder build = request.decode(new IndexBuildRequestDecoder());
        long entries = 0;
        long bytes = 0;
        boolean on = keyCursor.seek(new UnsafeBuffer(index.nextKey), 0, index.nextKey.length);
        while (on && index.contains(keyCursor.key())) {
            Slice next = keyCursor.key();
            if (entries >= build.entryLimit() || bytes >= build.byteLimit()) {
                index.nextKey = next.toByteArray();
                catalog.save(index);
                return;
            }
            int length = next.length();
            key.putBytes(0, next.buffer(), next.offset(), length);
            KeyDescriptor.decode(keyCursor.value(), record);
            space.content(record.modRevision, record.modSubRevision, content);
            bytes += length + content.valueLength();
            entries += Math.max(1, writer.update(index, key, 0, length, content, record.modRevision));
            on = keyCursor.seek(key, 0, length) && keyCursor.next(); // a write invalidates cursors
        }
        markReady(index);
        catalog.save(index);
    }

    /** In a dry run: the keys and values that {@link #build} reads. */
    public void fetchBuild(MessageSequence request) {
        Index index = catalog.building();
        if (index != null) {
            IndexBuildRequestDecoder build = request.decode(new IndexBuildRequestDecoder());
            int length = index.nextKey.length;
            UnsafeBuffer from = new UnsafeBuffer(Arrays.copyOf(index.nextKey, length + 1)); // and an unbounded end
            space.prefetcher.values(
                    new KeyRange().wrap(from, 0, length, length, 1), build.entryLimit(), build.byteLimit());
        }
    }

    /** Removes the next entries of a dropped index. Its markers are left to compaction. */
    public void purge(MessageSequence request) {
        Index index = catalog.dropped();
        int entryLimit = request.decode(new IndexPurgeRequestDecoder()).entryLimit();
        for (int i = 0; index != null && i < entryLimit; i++) {
            if (!tree.removeFirst(index.id)) {
                catalog.remove(index);
                return;
            }
        }
    }

    private void markReady(Index index) {
        index.state = Index.State.READY;
        index.readyRevision = space.revision();
        index.nextKey = new byte[0];
    }

    private Index named(byte[] name) {
        String wanted = new String(name, ISO_8859_1);
        return catalog.all().stream()
                .filter(index -> index.name().equals(wanted))
                .findFirst()
                .orElse(null);
    }

    private void describe(List<Index> indexes, long correlationId, ReplyEncoder reply) {
        if (reply == null) {
            return;
        }
        reply.indexes(correlationId, space.revision(), indexes.size());
        for (Index index : indexes) {
            byte[] pointer = index.source().pointer();
            reply.indexItem(item -> item.keyCount(catalog.keyCount(index))
                    .indexedCount(catalog.indexedCount(index))
                    .unparsableCount(catalog.unparsableCount(index))
                    .readyRevision(index.readyRevision)
                    .format(index.source().format())
                    .state(index.isReady() ? IndexState.READY : IndexState.BUILDING)
                    .name(index.name())
                    .putPrefix(index.prefix, 0, index.prefixLength())
                    .putLabelsPointer(pointer, 0, pointer.length));
        }
    }

    private void fail(Refusal refusal, long correlationId, ReplyEncoder reply) {
        if (reply != null) {
            reply.error(refusal.error, refusal.detail, correlationId, space.revision());
        }
    }
}
