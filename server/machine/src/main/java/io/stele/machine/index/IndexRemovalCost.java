package io.stele.machine.index;

import io.stele.machine.kv.KeyRange;
import io.stele.machine.kv.LeaseTable;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.codec.DeleteRangeRequestDecoder;
import io.stele.protocol.codec.LeaseExpireRequestDecoder;
import io.stele.protocol.codec.LeaseRevokeRequestDecoder;
import io.stele.protocol.view.DeleteRangeView;
import io.stele.storage.page.layout.Slice;
import org.agrona.DirectBuffer;

/**
 * Estimates the pages that a deletion copies in the tree of label indexes, for admission on a full disk. Unlike the
 * keys of a range, their postings are spread over the tree.
 */
final class IndexRemovalCost {
    /** A leaf and the branch above it. */
    private static final long BYTES_PER_ENTRY = 16 * 1024;
    /** The page overhead of an entry, beyond its key and value. */
    private static final long ENTRY_OVERHEAD = 16;
    /** Pages may be half empty, and a deletion adds markers. */
    private static final long PAGE_BYTES_PER_BYTE = 3;

    private final IndexCatalog catalog;
    private final IndexTree tree;
    private final LeaseTable leases;
    private final Slice attached = new Slice();
    private final MessageSequence parts = new MessageSequence();
    private final DeleteRangeView delete = new DeleteRangeView();
    private final LeaseRevokeRequestDecoder revoke = new LeaseRevokeRequestDecoder();
    private final LeaseExpireRequestDecoder expire = new LeaseExpireRequestDecoder();
    private final KeyRange range = new KeyRange();

    IndexRemovalCost(IndexCatalog catalog, IndexTree tree, LeaseTable leases) {
        this.catalog = catalog;
        this.tree = tree;
        this.leases = leases;
    }

    /** For a request that removes at most {@code keyCount} keys. */
    long bytes(DirectBuffer request, int offset, int length, long keyCount) {
        long entriesPerKey = 0;
        for (int i = 0; i < catalog.count(); i++) {
            Index index = catalog.at(i);
            if (mayDeleteFrom(index, request, offset, length)) {
                long average = tree.count(index.id) / Math.max(1, catalog.indexedCount(index));
                entriesPerKey = Math.max(entriesPerKey, 2 * average + 1);
            }
        }
        return Math.min(keyCount * entriesPerKey * BYTES_PER_ENTRY, treeBytes());
    }

    /** An upper estimate of the tree's pages: no write copies more between two checkpoints. */
    long treeBytes() {
        return PAGE_BYTES_PER_BYTE * (catalog.byteCount() + ENTRY_OVERHEAD * (tree.count() + tree.catalogCount()));
    }

    private boolean mayDeleteFrom(Index index, DirectBuffer request, int offset, int length) {
        parts.wrap(request, offset, length);
        while (parts.next()) {
            boolean mayDelete = switch (parts.templateId()) {
                case DeleteRangeRequestDecoder.TEMPLATE_ID -> overlaps(index);
                case LeaseRevokeRequestDecoder.TEMPLATE_ID ->
                    hasLeasedKey(index, parts.decode(revoke).leaseId());
                case LeaseExpireRequestDecoder.TEMPLATE_ID ->
                    hasLeasedKey(index, parts.decode(expire).leaseId());
                default -> false;
            };
            if (mayDelete) {
                return true;
            }
        }
        return false;
    }

    private boolean hasLeasedKey(Index index, long leaseId) {
        return leases.ceilingKey(leaseId, index.prefix, attached) && index.contains(attached);
    }

    private boolean overlaps(Index index) {
        delete.wrap(parts);
        range.wrap(delete.key(), delete.rangeEnd());
        return index.contains(range.buffer(), range.keyOffset(), range.keyLength())
                || range.contains(index.prefix, 0, index.prefixLength());
    }
}
