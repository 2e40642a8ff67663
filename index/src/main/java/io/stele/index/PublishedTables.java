package io.stele.index;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * The tables that readers see. Each reader announces the tables that it is reading, so that they are not freed
 * meanwhile.
 */
final class PublishedTables {
    private static final long POLL_NS = 50_000;

    /** {@code previous} is null unless its entries are being copied to {@code current}. */
    private record Tables(ChronicleTable current, ChronicleTable previous) {}

    private final List<Reader> readers = new CopyOnWriteArrayList<>();

    /** Null while there is no table. */
    private volatile Tables tables;

    KeyIndex.Reader newReader() {
        Reader reader = new Reader();
        readers.add(reader);
        return reader;
    }

    void publish(ChronicleTable current, ChronicleTable previous) {
        tables = current == null ? null : new Tables(current, previous);
    }

    /** Frees a table that is no longer published, once the lookups that are under way in it have ended. */
    void free(ChronicleTable table) {
        for (Reader reader : readers) {
            while (reader.isIn(table)) {
                LockSupport.parkNanos(POLL_NS);
            }
        }
        table.close();
    }

    private final class Reader implements KeyIndex.Reader {
        private final Span.Key sought = new Span.Key();
        private final MapValue value = new MapValue();
        private final MapValue mark = new MapValue();
        private volatile Tables entered;

        @Override
        @SuppressWarnings("ReferenceEquality") // compares publications, not their contents
        public int get(DirectBuffer key, int offset, int length, MutableDirectBuffer into) {
            Tables seen = tables;
            if (seen == null || length > KeyIndex.KEY_LENGTH_MAX) {
                return KeyIndex.MISS;
            }
            sought.of(key, offset, length);
            value.copyingTo(into);
            entered = seen;
            try {
                // Tables that were withdrawn before this reader had announced itself may be freed already.
                boolean isFound = tables == seen
                        && (seen.current.get(sought, value, mark)
                                || (seen.previous != null && seen.previous.get(sought, value, mark)));
                return isFound ? value.entryLength() : KeyIndex.MISS;
            } finally {
                entered = null;
            }
        }

        boolean isIn(ChronicleTable table) {
            Tables seen = entered;
            return seen != null && (seen.current == table || seen.previous == table);
        }
    }
}
