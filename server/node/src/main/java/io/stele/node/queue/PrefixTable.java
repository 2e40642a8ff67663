package io.stele.node.queue;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.agrona.collections.Hashing;

/**
 * Usage by key prefix, in fixed memory and without allocation. A prefix has a few possible slots and evicts the least
 * used prefix among them, so heavy prefixes stay however many others appear.
 *
 * <p>Each I/O thread has one for its hits, which knows no periods and is {@linkplain Accounts#takePrefixes moved} into
 * the member's.
 */
public final class PrefixTable {
    static final int LENGTH_MAX = 48;

    private static final int SEGMENTS_MAX = 2;
    private static final int WAYS = 4;
    private static final int SLOTS = 1024;

    private final byte[] key = new byte[LENGTH_MAX];
    private final byte[] prefixes = new byte[SLOTS * LENGTH_MAX];
    private final int[] lengths = new int[SLOTS];
    private final int[] hashes = new int[SLOTS];
    private final Usage[] usages = new Usage[SLOTS];

    /** Those of the usages, side by side: where keys have no common prefix, each request compares them and evicts. */
    private final long[] weights = new long[SLOTS];

    private long weighedPeriod;
    private boolean hasHits;

    public PrefixTable() {
        Arrays.setAll(usages, slot -> new Usage());
        Arrays.fill(lengths, -1);
    }

    /** Counts one read in an I/O thread's table. */
    public void addHit(DirectBuffer buffer, int offset, int keyLength, long byteCount, long executionNs) {
        hasHits = true;
        add(slotOf(buffer, offset, keyLength, 0), 1, byteCount, executionNs);
    }

    /** Adds an I/O thread's table to this period, and empties it. */
    void take(PrefixTable hits, long period) {
        advance(period);
        for (int slot = 0; hits.hasHits && slot < SLOTS; slot++) {
            int length = hits.lengths[slot];
            if (length >= 0) {
                Usage usage = hits.usages[slot];
                System.arraycopy(hits.prefixes, slot * LENGTH_MAX, key, 0, length);
                add(find(hits.hashes[slot], length), usage.requests(), usage.bytes(), usage.nodeNs());
                hits.lengths[slot] = -1;
                hits.weights[slot] = 0;
            }
        }
        hits.hasHits = false;
    }

    private void advance(long period) {
        if (period != weighedPeriod) {
            weighedPeriod = period;
            for (int slot = 0; slot < SLOTS; slot++) {
                weights[slot] = usages[slot].weight(period);
            }
        }
    }

    /** The prefix is the key's first two segments, such as /registry/pods/, or the key itself if it has none. */
    int slotOf(DirectBuffer buffer, int offset, int keyLength, long period) {
        advance(period);
        int available = Math.min(keyLength, LENGTH_MAX);
        buffer.getBytes(offset, key, 0, available);
        int length = 0;
        int hash = 0;
        int running = 0;
        for (int i = 0, segments = 0; i < available && segments < SEGMENTS_MAX; i++) {
            running = 31 * running + key[i];
            if (key[i] == '/' && i > 0) {
                segments++;
                length = i + 1;
                hash = running;
            }
        }
        return length == 0 ? find(running, available) : find(hash, length);
    }

    /** Follows {@link #slotOf}. */
    void add(int slot, long requestCount, long byteCount, long nodeNs) {
        usages[slot].add(weighedPeriod, requestCount, byteCount, nodeNs);
        weights[slot] += Account.cost(requestCount, byteCount, nodeNs);
    }

    private int find(int hash, int length) {
        int first = Hashing.hash(hash, SLOTS - 1) & -WAYS;
        for (int slot = first; slot < first + WAYS; slot++) {
            if (hashes[slot] == hash
                    && lengths[slot] == length
                    && Arrays.equals(prefixes, slot * LENGTH_MAX, slot * LENGTH_MAX + length, key, 0, length)) {
                return slot;
            }
        }
        int lightest = first;
        for (int slot = first + 1; slot < first + WAYS; slot++) {
            lightest = weights[slot] < weights[lightest] ? slot : lightest;
        }
        System.arraycopy(key, 0, prefixes, lightest * LENGTH_MAX, length);
        hashes[lightest] = hash;
        lengths[lightest] = length;
        usages[lightest].clear();
        weights[lightest] = 0;
        return lightest;
    }

    /** A name has one character for each byte. */
    Stream<Usage.Row> rows(long period) {
        return IntStream.range(0, SLOTS)
                .filter(slot -> lengths[slot] >= 0)
                .mapToObj(slot -> usages[slot].row(
                        new String(prefixes, slot * LENGTH_MAX, lengths[slot], StandardCharsets.ISO_8859_1), period));
    }
}
