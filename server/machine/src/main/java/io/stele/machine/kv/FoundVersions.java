package io.stele.machine.kv;

import io.stele.storage.page.ExtentPlace;
import io.stele.storage.page.layout.Slice;
import java.util.ArrayDeque;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A queue of the pairs that the measuring pass of a reply has found, so that the pass that writes reads no tree. It
 * has all of them or none: when its memory runs out, it gives that back.
 *
 * <pre>
 *   0      8     12            16             20
 *   | main | sub | head length | place length | head | [place] |
 * </pre>
 *
 * <p>The head is the version's header and key, and without a place also its value. If main is
 * {@link #ENCODED}, it is a KeyValue message instead.
 */
public final class FoundVersions {
    /** No version has this revision. */
    public static final long ENCODED = 0;

    private static final int SUB = 8;
    private static final int HEAD_LENGTH = 12;
    private static final int PLACE_LENGTH = 16;
    private static final int HEAD = 20;
    private static final int CHUNK_LENGTH = 256 * 1024;

    private final Pool pool;
    private final long poolBytesMax;
    private final ArrayDeque<Chunk> chunks = new ArrayDeque<>(1);
    private final Slice encoded = new Slice();
    private int count;
    private boolean isComplete = true;

    private static final class Chunk {
        final UnsafeBuffer buffer = new UnsafeBuffer(new byte[CHUNK_LENGTH]);
        int begin;
        int end;

        int after(int entry) {
            return entry + HEAD + buffer.getInt(entry + HEAD_LENGTH) + buffer.getInt(entry + PLACE_LENGTH);
        }
    }

    /** Bounds the memory of all queues, however many clients are slow. */
    static final class Pool {
        /** What an idle member keeps. */
        private static final int FREE_MAX = 8;

        private final ArrayDeque<Chunk> free = new ArrayDeque<>();
        private long takenBytes;

        private Chunk poll(long bytesMax) {
            if (takenBytes + CHUNK_LENGTH > bytesMax) {
                return null;
            }
            takenBytes += CHUNK_LENGTH;
            return free.isEmpty() ? new Chunk() : free.removeLast();
        }

        private void giveBack(Chunk chunk) {
            takenBytes -= CHUNK_LENGTH;
            chunk.begin = 0;
            chunk.end = 0;
            if (free.size() < FREE_MAX) {
                free.add(chunk);
            }
        }
    }

    public FoundVersions(Pool pool, long poolBytesMax) {
        this.pool = pool;
        this.poolBytesMax = poolBytesMax;
    }

    /** Whether it has had room for every pair since it was cleared. */
    public boolean isComplete() {
        return isComplete;
    }

    public int count() {
        return count;
    }

    public void addEncoded(DirectBuffer pair, int offset, int length) {
        add(ENCODED, 0, encoded.wrap(pair, offset, length), null);
    }

    /** {@code place} is null if {@code head} is the whole version. */
    public void add(long main, int sub, Slice head, ExtentPlace place) {
        int headLength = head.length();
        int placeLength = place == null ? 0 : ExtentPlace.ENCODED_LENGTH;
        Chunk chunk = isComplete ? chunkFor(HEAD + headLength + placeLength) : null;
        if (chunk == null) {
            clear();
            isComplete = false;
            return;
        }
        UnsafeBuffer buffer = chunk.buffer;
        buffer.putLong(chunk.end, main);
        buffer.putInt(chunk.end + SUB, sub);
        buffer.putInt(chunk.end + HEAD_LENGTH, headLength);
        buffer.putInt(chunk.end + PLACE_LENGTH, placeLength);
        buffer.putBytes(chunk.end + HEAD, head.buffer(), head.offset(), headLength);
        if (place != null) {
            place.encode(buffer, chunk.end + HEAD + headLength);
        }
        chunk.end = chunk.after(chunk.end);
        count++;
    }

    private Chunk chunkFor(int length) {
        if (!chunks.isEmpty() && chunks.getLast().end + length <= CHUNK_LENGTH) {
            return chunks.getLast();
        }
        Chunk chunk = length <= CHUNK_LENGTH ? pool.poll(poolBytesMax) : null;
        if (chunk != null) {
            chunks.add(chunk);
        }
        return chunk;
    }

    /** Of the first version. */
    public long main() {
        return chunks.getFirst().buffer.getLong(chunks.getFirst().begin);
    }

    public int sub() {
        return chunks.getFirst().buffer.getInt(chunks.getFirst().begin + SUB);
    }

    /** Takes the first version; true if it has a place. Its head is valid until the next {@link #add} to any queue. */
    public boolean take(Slice head, ExtentPlace place) {
        Chunk chunk = chunks.getFirst();
        int headLength = chunk.buffer.getInt(chunk.begin + HEAD_LENGTH);
        boolean hasPlace = chunk.buffer.getInt(chunk.begin + PLACE_LENGTH) > 0;
        head.wrap(chunk.buffer, chunk.begin + HEAD, headLength);
        if (hasPlace) {
            place.decode(chunk.buffer, chunk.begin + HEAD + headLength);
        }
        count--;
        chunk.begin = chunk.after(chunk.begin);
        if (chunk.begin == chunk.end) {
            pool.giveBack(chunks.removeFirst());
        }
        return hasPlace;
    }

    /** In a dry run: looks up the values that the first versions lack, for a slice of these rows and bytes. */
    public void fetch(Prefetcher lookups, int rows, int bytes) {
        int rowsLeft = rows;
        for (Chunk chunk : chunks) {
            for (int at = chunk.begin; at < chunk.end; at = chunk.after(at)) {
                if (rowsLeft-- == 0 || lookups.isExhausted() || lookups.valueBytes() >= lookups.lead(bytes)) {
                    return;
                }
                if (chunk.buffer.getInt(at + PLACE_LENGTH) > 0) {
                    long main = chunk.buffer.getLong(at);
                    int sub = chunk.buffer.getInt(at + SUB);
                    lookups.dryRun.attempt(() -> lookups.version(main, sub));
                }
            }
        }
    }

    public void clear() {
        while (!chunks.isEmpty()) {
            pool.giveBack(chunks.removeLast());
        }
        count = 0;
        isComplete = true;
    }
}
