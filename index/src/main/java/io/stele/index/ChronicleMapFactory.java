package io.stele.index;

import java.lang.ref.Reference;
import java.nio.ByteBuffer;
import net.openhft.chronicle.map.ChronicleMap;
import net.openhft.chronicle.map.ChronicleMapBuilder;
import org.agrona.BufferUtil;

/** The only class that initializes Chronicle's classes, so that nothing does so by accident. */
final class ChronicleMapFactory {
    private static final int SEGMENT_COUNT = 16;

    /** An empty map of fixed size, and the number of entries that it is laid out for. */
    record Layout(ChronicleMap<KeyRef, KeyRecord> map, long capacity) {}

    private ChronicleMapFactory() {}

    /** A map for the given number of entries, or for as many as fit in {@code bytesMax}. */
    static Layout create(long entries, int averageKeyLength, long bytesMax) {
        // Before the first Chronicle class is initialised: no usage events, no banner. Its analytics library is not
        // on the class path either.
        System.setProperty("chronicle.analytics.disable", "true");
        System.setProperty("chronicle.announcer.disable", "true");
        ChronicleClasses.define();
        long capacity = Math.min(entries, bytesMax / (averageKeyLength + ChronicleMarshalling.RECORD_LENGTH));
        while (true) {
            ChronicleMap<KeyRef, KeyRecord> map = newMap(capacity, averageKeyLength);
            long bytes = map.offHeapMemoryUsed();
            if (bytes <= bytesMax) {
                warmUp(map);
                return new Layout(map, capacity);
            }
            map.close(); // only Chronicle knows its overhead; the entry space has not been touched yet
            capacity = (long) (0.99 * (double) capacity * (double) bytesMax / (double) bytes);
        }
    }

    private static ChronicleMap<KeyRef, KeyRecord> newMap(long entries, int averageKeyLength) {
        return ChronicleMapBuilder.of(KeyRef.class, KeyRecord.class)
                .name("keys")
                .averageKeySize(averageKeyLength)
                .constantValueSizeBySample(new KeyRecord())
                .keyReaderAndDataAccess(new ChronicleMarshalling.KeyReader(), new ChronicleMarshalling.KeyAccess())
                .valueReaderAndDataAccess(
                        new ChronicleMarshalling.RecordReader(), new ChronicleMarshalling.RecordAccess())
                .entries(entries)
                .actualSegments(SEGMENT_COUNT)
                .allowSegmentTiering(false) // a full segment refuses an entry instead of allocating more memory
                .putReturnsNull(true)
                .removeReturnsNull(true)
                .skipCloseOnExitHook(true) // the node keeps serving for a while after SIGTERM
                .create();
    }

    /** Inserts and removes one key, because the first insertion would load a hundred classes on the node thread. */
    private static void warmUp(ChronicleMap<KeyRef, KeyRecord> map) {
        ByteBuffer key = ByteBuffer.allocateDirect(1);
        KeyRef ref = new KeyRef().set(BufferUtil.address(key), 1);
        try {
            map.put(ref, new KeyRecord());
            map.getUsing(ref, new ChronicleMarshalling.RecordPlace());
            map.remove(ref);
        } finally {
            Reference.reachabilityFence(key);
        }
    }
}
