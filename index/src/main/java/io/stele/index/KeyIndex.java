package io.stele.index;

import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * A cache from keys to entries, whose bytes only the owner understands. One thread owns and changes it; any thread may
 * read it through its own {@link Reader}.
 *
 * <p>It may drop any entry at any time, so a miss says nothing. Its owner reports every change of a key, so a lookup
 * never returns an entry that was outdated or removed before the lookup began.
 *
 * <p>The owner passes an entry as a supplier of a buffer of the entry's length, which is called only if the index wants
 * the entry.
 */
public interface KeyIndex extends AutoCloseable {
    /** The owner offers no longer key. */
    int KEY_LENGTH_MAX = 1024;

    int ENTRY_LENGTH_MAX = 4 * 1024;

    /** The result of a lookup that has found no entry. */
    int MISS = -1;

    /** Lookups for one thread at a time. They miss once the index is closed. */
    interface Reader {
        /**
         * Copies the key's entry to the start of a buffer of {@link KeyIndex#ENTRY_LENGTH_MAX} bytes. Returns its
         * length, or {@link KeyIndex#MISS}.
         */
        int get(DirectBuffer key, int offset, int length, MutableDirectBuffer into);
    }

    /** Creates a reader, which lives as long as the index. The only method that any thread may call. */
    Reader newReader();

    /** A read has found no usable entry. The index may hold this one from now on, and holds no earlier one. */
    void offer(DirectBuffer key, int offset, int length, Supplier<DirectBuffer> entry);

    /** The key has a new version. Takes no lock, and leaves the entry's memory to the next offer or sweep. */
    void invalidate(DirectBuffer key, int offset, int length);

    /** The key will probably change soon. Only a hint, for {@link #loadAnnounced}. */
    default void announce(DirectBuffer key, int offset, int length) {}

    /** Brings what the changes of the announced keys will touch into the processor's cache, all at once. */
    default void loadAnnounced() {}

    /** Removes the key if it is held. */
    void remove(DirectBuffer key, int offset, int length);

    /** Removes an entry that has failed the owner's verification. */
    default void removeDamaged(DirectBuffer key, int offset, int length) {
        remove(key, offset, length);
    }

    /** Does a slice of resizing or eviction. Returns 0 unless the next slice should follow soon. */
    default int doWork(long nowNs) {
        return 0;
    }

    /** For checks: visits each key with its current entry, at least once. The visitor must not use the index. */
    void forEach(BiConsumer<DirectBuffer, DirectBuffer> visitor);

    /** Readers may be in a lookup meanwhile. */
    @Override
    void close();
}
