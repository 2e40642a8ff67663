package io.stele.index;

import org.agrona.DirectBuffer;

/**
 * A cache of the newest version's metadata for keys that are read, off heap. Single-threaded, and without order.
 *
 * <p>It may drop any entry at any time, so a miss says nothing and goes to the page store. Its owner reports every
 * change of a key, so a hit is never stale.
 */
public interface KeyIndex extends AutoCloseable {

    /** Fills {@code into} and returns true if the key is held. */
    boolean get(DirectBuffer key, int offset, int length, KeyRecord into);

    /** Whether keys should be {@linkplain #offer offered} while the store has this many. */
    default boolean wantsOffers(long storeKeyCount) {
        return true;
    }

    /** A read missed this key and found it in the page store. The index may hold it from now on. */
    void offer(DirectBuffer key, int offset, int length, KeyRecord record);

    /** The key has a new version. Replaces its record if the key is held. */
    void update(DirectBuffer key, int offset, int length, KeyRecord record);

    /** Removes the key if it is held. */
    void remove(DirectBuffer key, int offset, int length);

    long entryCount();

    /** Bytes allocated outside the heap. */
    long offHeapBytes();

    @Override
    void close();
}
