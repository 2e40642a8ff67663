package io.stele.machine.index;

import org.agrona.DirectBuffer;

/** Read access to the label {@link Indexes}. */
public interface IndexesView {
    IndexCatalog catalog();

    IndexQueries queries();

    /** Entries that a leader puts into one slice of a build or a purge. */
    int sliceEntries();

    /** Whether an index covers the range of the SelectRequest or SelectWatchRequest at {@code offset}. */
    boolean covers(DirectBuffer request, int offset, int length);

    /** Bytes of index pages that a request may copy if it removes {@code keyCount} keys. */
    long removalBytes(DirectBuffer request, int offset, int length, long keyCount);
}
