package io.stele.storage.file.sim;

import io.stele.storage.file.StorageException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The bytes of one simulated file, in three versions:
 *
 * <pre>
 *   cache    what readers see; ranges that are mapped live in their mapping, and are collected from there when
 *            they are read or the mapping ends: until then, the bytes here are stale
 *   clean    what the kernel believes to be on the disk; a sector is dirty where the cache differs from it
 *   durable  what is on the disk; differs from clean only after a sync that failed or lied
 * </pre>
 */
final class SimImage {
    private static final int SECTOR_LENGTH = SimDisk.SECTOR_LENGTH;
    private static final int MARKER_LENGTH = 16;

    /** Fills the truncated part of a mapping, where a real access would kill the process. */
    private static final byte CUT = 0x5A;

    private final SimBytes cache;
    private final SimBytes clean;
    private final SimBytes durable;
    private final List<Mapping> mappings = new ArrayList<>();
    /** Sectors that cannot be read. */
    private final BitSet unreadable = new BitSet();
    /** Sectors that are not in the page cache. A mapping shows them all the same, as a page fault would. */
    private final BitSet evicted = new BitSet();

    /** A file that holds these bytes durably; takes ownership of the array. */
    SimImage(byte[] bytes) {
        this(new SimBytes(bytes));
    }

    private SimImage(SimBytes bytes) {
        cache = bytes;
        clean = new SimBytes(bytes);
        durable = new SimBytes(bytes);
    }

    /** A copy whose durable content is this file's current content. */
    SimImage copy() {
        collect();
        SimImage copy = new SimImage(new SimBytes(cache));
        copy.unreadable.or(unreadable);
        return copy;
    }

    long length() {
        return cache.length();
    }

    byte[] bytes() {
        collect();
        return cache.copy();
    }

    byte[] durableBytes() {
        return durable.copy();
    }

    boolean isMapped(byte[] memory) {
        for (Mapping mapping : mappings) {
            if (mapping.bytes == memory) {
                return true;
            }
        }
        return false;
    }

    boolean isDurable(DirectBuffer memory, int offset, int length) {
        int from = memory.wrapAdjustment() + offset;
        for (Mapping mapping : mappings) {
            if (mapping.bytes == memory.byteArray()) {
                int at = mapping.position + from;
                return at + length <= durable.length()
                        && Arrays.equals(mapping.bytes, from, from + length, durable.array(), at, at + length);
            }
        }
        return false;
    }

    /** Appends zeros, which are durable at once. */
    SimImage extend(int newLength) {
        int oldLength = cache.length();
        cache.resize(newLength);
        clean.resize(newLength);
        durable.resize(Math.min(durable.length(), oldLength));
        durable.resize(newLength);
        fillMappings(oldLength, (byte) 0);
        return this;
    }

    /** Durable with the next sync: a crash before it may undo the truncation. */
    SimImage truncate(int newLength) {
        cache.resize(newLength);
        clean.resize(newLength);
        int cut = (newLength + SECTOR_LENGTH - 1) / SECTOR_LENGTH;
        unreadable.clear(cut, Math.max(cut, unreadable.length()));
        evicted.clear(cut, Math.max(cut, evicted.length()));
        fillMappings(newLength, CUT);
        return this;
    }

    private void fillMappings(int begin, byte value) {
        for (Mapping mapping : mappings) {
            int from = Math.max(0, begin - mapping.position);
            if (from < mapping.bytes.length) {
                SimBytes.fill(mapping.bytes, from, mapping.bytes.length, value);
            }
        }
    }

    boolean isReadable(long position, int count) {
        int bad = unreadable.nextSetBit((int) (position / SECTOR_LENGTH));
        return bad < 0 || (long) bad * SECTOR_LENGTH >= position + count;
    }

    /** Evicts each run of {@code runSectors} with this probability. */
    void evict(SplittableRandom random, double share, int runSectors) {
        for (int sector = 0; sector < cache.length() / SECTOR_LENGTH; sector += runSectors) {
            if (random.nextDouble() < share) {
                evicted.set(sector, sector + runSectors);
            }
        }
    }

    boolean isCached(long position, int count) {
        int missing = evicted.nextSetBit((int) (position / SECTOR_LENGTH));
        return (missing < 0 || (long) missing * SECTOR_LENGTH >= position + count) && isReadable(position, count);
    }

    void onCached(long position, int count) {
        evicted.clear((int) (position / SECTOR_LENGTH), (int) ((position + count + SECTOR_LENGTH - 1) / SECTOR_LENGTH));
    }

    /**
     * Makes a sector unreadable. Code that accesses it without a test read sees garbage, where a real disk would fault.
     */
    void wearOut(int position) {
        unreadable.set(position / SECTOR_LENGTH);
        collect();
        int from = position / SECTOR_LENGTH * SECTOR_LENGTH;
        for (SimBytes bytes : List.of(durable, cache, clean)) {
            int to = Math.min(from + SECTOR_LENGTH, bytes.length());
            SimBytes.fill(bytes.writable(), Math.min(from, to), to, CUT);
        }
        scatter();
    }

    int read(long position, MutableDirectBuffer buffer, int offset, int count) {
        if (!isReadable(position, count)) {
            throw new StorageException(StorageException.Kind.IO, "Input/output error");
        }
        int length = cache.length();
        collect((int) Math.min(position, length), (int) Math.min(position + count, length));
        int available = (int) Math.max(0, Math.min(count, length - position));
        if (available > 0) {
            buffer.putBytes(offset, cache.array(), (int) position, available);
        }
        return available;
    }

    SimImage write(int position, DirectBuffer buffer, int offset, int count) {
        if (!unreadable.isEmpty()) {
            writeUnreadable(position, position + count);
        }
        onCached(position, count);
        if (position + count > cache.length()) {
            cache.resize(position + count);
            clean.resize(position + count);
        }
        byte[] written = cache.writable();
        byte[] before = clean.writable();
        buffer.getBytes(offset, written, position, count);
        // A write makes each sector dirty even if it changes no byte, unlike a store through a mapping. The marker
        // varies by position, so that no later store, such as of a full bitmap, makes a sector look clean.
        int end = position + count;
        for (int at = position; at < end; at += SECTOR_LENGTH - at % SECTOR_LENGTH) {
            for (int i = at; i < Math.min(at + MARKER_LENGTH, end); i++) {
                before[i] = (byte) (written[i] ^ (i | 1));
            }
        }
        for (Mapping mapping : mappings) {
            int from = Math.max(position, mapping.position);
            int to = Math.min(position + count, mapping.position + mapping.bytes.length);
            if (from < to) {
                System.arraycopy(written, from, mapping.bytes, from - mapping.position, to - from);
            }
        }
        return this;
    }

    /** The disk remaps a bad sector when it is overwritten in full. */
    private void writeUnreadable(int from, int to) {
        int first = (from + SECTOR_LENGTH - 1) / SECTOR_LENGTH;
        int end = to >= cache.length() ? (to + SECTOR_LENGTH - 1) / SECTOR_LENGTH : to / SECTOR_LENGTH;
        if (first < end) {
            unreadable.clear(first, end);
        }
        if (!isReadable(from, to - from)) { // a partial write has to read the sector first
            throw new StorageException(StorageException.Kind.IO, "Input/output error");
        }
    }

    /** Makes the sectors that {@code [from, to)} touches durable, and no others. */
    SimImage sync(int from, int to) {
        writeBack(from, to, () -> true);
        return this;
    }

    /** Some dirty sectors reach the disk; the kernel may forget that the others did not. */
    void syncPartly(int from, int to, SplittableRandom random, boolean forget) {
        writeBack(from, to, random::nextBoolean);
        if (forget) {
            clean(from, to);
        }
    }

    /** A lost sync: reports success and makes nothing durable. */
    SimImage loseSync(int from, int to) {
        collect(from / SECTOR_LENGTH * SECTOR_LENGTH, cache.length());
        clean(from, to);
        return this;
    }

    private void clean(int from, int to) {
        int first = from / SECTOR_LENGTH * SECTOR_LENGTH;
        int end = Math.min((to + SECTOR_LENGTH - 1) / SECTOR_LENGTH * SECTOR_LENGTH, cache.length());
        System.arraycopy(cache.array(), first, clean.writable(), first, end - first);
    }

    private void writeBack(int begin, int end, BooleanSupplier written) {
        int first = begin / SECTOR_LENGTH * SECTOR_LENGTH;
        int last = Math.min((end + SECTOR_LENGTH - 1) / SECTOR_LENGTH * SECTOR_LENGTH, cache.length());
        collect(first, last);
        if (durable.length() != cache.length()) {
            durable.resize(cache.length());
        }
        byte[] now = cache.array();
        int from = first;
        while (from < end) {
            int to = Math.min(from + SECTOR_LENGTH, cache.length());
            int same = Arrays.mismatch(now, from, last, clean.array(), from, last);
            if (same < 0) {
                return;
            }
            if (same >= SECTOR_LENGTH) {
                from += same / SECTOR_LENGTH * SECTOR_LENGTH;
                continue;
            }
            if (written.getAsBoolean()) {
                System.arraycopy(now, from, durable.writable(), from, to - from);
                System.arraycopy(now, from, clean.writable(), from, to - from);
            }
            from = to;
        }
    }

    void crash(SplittableRandom random) {
        collect();
        int length = random.nextBoolean() ? durable.length() : cache.length();
        durable.resize(length);
        cache.resize(length);
        clean.resize(length);
        int from = 0;
        while (from < length) {
            int same = Arrays.mismatch(cache.array(), from, length, clean.array(), from, length);
            if (same < 0) {
                break;
            }
            from += same / SECTOR_LENGTH * SECTOR_LENGTH;
            int to = Math.min(from + SECTOR_LENGTH, length);
            tear(random, from, to);
            from = to;
        }
        cache.set(durable);
        clean.set(durable);
        mappings.clear();
    }

    private void tear(SplittableRandom random, int from, int to) {
        int fate = random.nextInt(6);
        int cut = from + 8 * random.nextInt((to - from + 7) / 8 + 1);
        for (int word = from; word < to; word += 8) {
            boolean isNew = fate < 2 || (fate == 2 && word < cut) || (fate == 3 && random.nextBoolean());
            if (isNew) {
                System.arraycopy(cache.array(), word, durable.writable(), word, Math.min(8, to - word));
            }
        }
    }

    /** The process has ended; the page cache survives. */
    void kill() {
        collect();
        mappings.clear();
    }

    void flipBit(int position, int bit) {
        collect();
        byte mask = (byte) (1 << bit);
        for (SimBytes bytes : versionsOfLength(position + 1)) {
            bytes.writable()[position] ^= mask;
        }
        scatter();
    }

    void copySector(int from, int to) {
        collect();
        for (SimBytes bytes : versionsOfLength(Math.max(from, to) + SECTOR_LENGTH)) {
            System.arraycopy(bytes.array(), from, bytes.writable(), to, SECTOR_LENGTH);
        }
        scatter();
    }

    /** The cache, and the other versions if they are this long: a file's growth may not have been synced. */
    private List<SimBytes> versionsOfLength(int length) {
        return Stream.of(durable, cache, clean)
                .filter(bytes -> bytes.equals(cache) || bytes.length() >= length)
                .toList();
    }

    /** A range's memory; a range inside one that is mapped already shares it, as real pages do. */
    UnsafeBuffer map(int position, int length) {
        for (Mapping mapping : mappings) {
            int end = mapping.position + mapping.bytes.length;
            if (position >= mapping.position && position + length <= end) {
                mapping.useCount++;
                return new UnsafeBuffer(mapping.bytes, position - mapping.position, length);
            }
            if (position < end && position + length > mapping.position) {
                throw new UnsupportedOperationException("mappings that overlap in part are not simulated");
            }
        }
        byte[] bytes = Arrays.copyOfRange(cache.array(), position, position + length);
        SimBytes.fill(bytes, Math.min(length, cache.length() - position), length, CUT);
        Mapping mapping = new Mapping(position, bytes);
        mappings.add(mapping);
        return new UnsafeBuffer(mapping.bytes);
    }

    void unmap(UnsafeBuffer buffer) {
        for (int i = 0; i < mappings.size(); i++) {
            Mapping mapping = mappings.get(i);
            if (mapping.bytes == buffer.byteArray()) {
                if (--mapping.useCount == 0) {
                    collect(mapping, 0, cache.length());
                    mappings.remove(i);
                }
                return;
            }
        }
    }

    private void collect() {
        collect(0, cache.length());
    }

    /** Copies what was stored through mappings of {@code [begin, end)} into the cache. */
    private void collect(int begin, int end) {
        for (Mapping mapping : mappings) {
            collect(mapping, begin, end);
        }
    }

    private void collect(Mapping mapping, int begin, int end) {
        int from = Math.max(begin, mapping.position);
        int to = Math.min(end, mapping.position + mapping.bytes.length);
        if (from < to) {
            System.arraycopy(mapping.bytes, from - mapping.position, cache.writable(), from, to - from);
        }
    }

    private void scatter() {
        for (Mapping mapping : mappings) {
            int count = Math.min(mapping.bytes.length, cache.length() - mapping.position);
            System.arraycopy(cache.array(), mapping.position, mapping.bytes, 0, Math.max(0, count));
        }
    }

    private static final class Mapping {
        final int position;
        final byte[] bytes;
        int useCount = 1;

        Mapping(int position, byte[] bytes) {
            this.position = position;
            this.bytes = bytes;
        }
    }
}
