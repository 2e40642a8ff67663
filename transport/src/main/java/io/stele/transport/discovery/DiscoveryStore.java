package io.stele.transport.discovery;

import java.util.List;

/** One endpoint of a discovery service. Reads are linearizable. Failures are {@link DiscoveryStoreException}s. */
public interface DiscoveryStore extends AutoCloseable {
    /** A key and its value. */
    record Entry(String key, String value) {}

    /** Null if the key does not exist. */
    String get(String key);

    /** The first keys that were created under a prefix, in that order. */
    List<Entry> oldest(String prefix, int countMax);

    void put(String key, String value);

    @Override
    void close();
}
