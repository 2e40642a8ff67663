package io.stele.index;

import net.openhft.chronicle.map.ChronicleMap;
import net.openhft.chronicle.map.ChronicleMapBuilder;

/**
 * Lays out maps. They differ only in their number of segments, so a map's size needs no guess about its entries. This
 * is the only class that initializes Chronicle's classes, so that nothing does so by accident.
 */
final class ChronicleMapFactory {
    /** A cache line. An entry takes whole chunks. */
    private static final int CHUNK_BYTES = 64;

    /** A segment is the unit of locking, sweeping and copying. One of this size takes a fraction of a millisecond. */
    private static final int SEGMENT_CHUNKS = 2048;

    /** Fills two thirds of a hash table of one page. Lookups wait for memory, so a larger table is slower. */
    static final int SEGMENT_ENTRIES = SEGMENT_CHUNKS / 3;

    /** A segment's share of the {@link EntryTags}, which its entries also fill to two thirds. */
    static final int SEGMENT_TAG_BYTES = SEGMENT_CHUNKS / 2 * Long.BYTES;

    /** A segment's chunks and tags, and an upper bound for its hash table, free list and share of the headers. */
    static final int SEGMENT_BYTES = SEGMENT_CHUNKS * CHUNK_BYTES + SEGMENT_TAG_BYTES + 8 * 1024;

    /** The most whose tags fit one buffer: a map of 36 GiB. */
    static final int SEGMENTS_MAX = Integer.MAX_VALUE / SEGMENT_TAG_BYTES;

    private ChronicleMapFactory() {}

    /** An empty map. Its chunks take no physical memory until they are written. */
    static ChronicleMap<Span, Span> create(int segmentCount) {
        // Before the first Chronicle class is initialised: no usage events, no banner. Its analytics library is not
        // on the class path either.
        System.setProperty("chronicle.analytics.disable", "true");
        System.setProperty("chronicle.announcer.disable", "true");
        ChronicleClasses.define();
        return ChronicleMapBuilder.of(Span.class, Span.class)
                .name("keys")
                .keyReaderAndDataAccess(new ChronicleMarshalling.SpanReader(), new ChronicleMarshalling.SpanAccess())
                .valueReaderAndDataAccess(new ChronicleMarshalling.SpanReader(), new ChronicleMarshalling.SpanAccess())
                .actualChunkSize(CHUNK_BYTES)
                .actualChunksPerSegmentTier(SEGMENT_CHUNKS)
                .entriesPerSegment(SEGMENT_ENTRIES)
                .actualSegments(segmentCount)
                .allowSegmentTiering(false) // a full segment refuses an entry instead of allocating more memory
                .checksumEntries(false) // Chronicle checks these only in a recovery; the owner verifies every hit
                .skipCloseOnExitHook(true) // the node keeps serving for a while after SIGTERM
                .create();
    }
}
