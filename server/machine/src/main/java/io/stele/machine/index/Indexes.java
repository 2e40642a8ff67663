package io.stele.machine.index;

import io.stele.machine.kv.KeyRange;
import io.stele.machine.kv.KeySpace;
import io.stele.machine.kv.LeaseTable;
import io.stele.machine.record.MachineLimits;
import io.stele.machine.record.MachineMetadata;
import io.stele.machine.record.StateDigest;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.view.SelectorView;
import io.stele.storage.page.PageStore;
import io.stele.storage.page.layout.Slice;
import java.util.function.BiConsumer;
import org.agrona.DirectBuffer;

/** The label indexes of one state machine. See {@code docs/design/storage.md#label-indexes}. */
public final class Indexes implements IndexesView {
    private final KeySpace space;
    private final MachineMetadata metadata;
    private final MachineLimits limits;
    private final IndexTree tree;
    private final IndexCatalog catalog;
    private final IndexOperations operations;
    private final IndexQueries queries;
    private final IndexRemovalCost removalCost;

    /** Loads the definitions, and from now on updates the indexes with every change of the key space. */
    public Indexes(
            PageStore store, KeySpace space, MachineMetadata metadata, StateDigest digest, MachineLimits limits) {
        this.space = space;
        this.metadata = metadata;
        this.limits = limits;
        tree = new IndexTree(store, metadata, digest);
        catalog = new IndexCatalog(tree, space, metadata);
        IndexWriter writer = new IndexWriter(catalog, tree, metadata);
        space.observer(writer);
        operations = new IndexOperations(catalog, tree, writer, space, metadata);
        queries = new IndexQueries(catalog, tree, space, limits);
        removalCost = new IndexRemovalCost(catalog, tree, new LeaseTable(store, metadata, digest));
    }

    @Override
    public IndexCatalog catalog() {
        return catalog;
    }

    /** Only the state machine may call those that change the state. */
    public IndexOperations operations() {
        return operations;
    }

    @Override
    public IndexQueries queries() {
        return queries;
    }

    @Override
    public int sliceEntries() {
        return limits.indexSliceEntries();
    }

    @Override
    public boolean covers(DirectBuffer request, int offset, int length) {
        SelectorView select = new SelectorView().wrap(new MessageSequence().first(request, offset, length));
        return catalog.covering(new KeyRange().wrap(select.key(), select.rangeEnd())) != null;
    }

    @Override
    public long removalBytes(DirectBuffer request, int offset, int length, long keyCount) {
        return removalCost.bytes(request, offset, length, keyCount);
    }

    /** Bytes of index pages that writes can copy between two checkpoints, at most. */
    public long copiedBytesMax() {
        return removalCost.treeBytes();
    }

    /** Reports each inconsistency, with its key or null, and adds the index entries to a digest. */
    public void check(StateDigest digest, BiConsumer<String, Slice> problems) {
        new IndexCheck(catalog, tree, space, metadata, problems).run(digest);
    }
}
