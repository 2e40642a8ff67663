package io.stele.storage.page.checkpoint;

import static io.stele.storage.page.layout.PageDescriptor.META_AREA_BYTES;

import io.stele.storage.page.access.Pages;
import io.stele.storage.page.layout.MetaPage;
import java.util.Arrays;
import org.agrona.concurrent.UnsafeBuffer;

/** A root's allocation bitmap and list of value maps, saved with each checkpoint; see {@code PageDescriptor}. */
public final class FreeMap {
    /** For each region, where its value map is saved; 0 if it holds no values. */
    public final long[] valueMaps;

    /** One bit for each block that the root's pages use. */
    public final long[] liveBlocks;

    public FreeMap(long[] valueMaps, long[] liveBlocks) {
        this.valueMaps = valueMaps;
        this.liveBlocks = liveBlocks;
    }

    public static long entry(int block, int crc) {
        return (long) block << Integer.SIZE | Integer.toUnsignedLong(crc);
    }

    public static int block(long entry) {
        return (int) (entry >>> Integer.SIZE);
    }

    public static int crc(long entry) {
        return (int) entry;
    }

    /** Reads and verifies the free map of a root. */
    public static FreeMap read(Pages pages, MetaPage meta) {
        if (meta.mapPieceCount == 0) { // a new file
            return new FreeMap(new long[0], new long[] {(1L << (META_AREA_BYTES / meta.blockBytes)) - 1});
        }
        long[] words = new long[Arrays.stream(meta.mapLengths).sum() / Long.BYTES];
        int word = 0;
        for (int i = 0; i < meta.mapPieceCount; i++) {
            pages.checkRun(meta.mapBlocks[i], meta.mapLengths[i], meta.mapCrcs[i]);
            UnsafeBuffer b = pages.buffer(meta.mapBlocks[i]);
            int p = pages.offset(meta.mapBlocks[i]);
            for (int offset = 0; offset < meta.mapLengths[i]; offset += Long.BYTES) {
                words[word++] = b.getLong(p + offset);
            }
        }
        return new FreeMap(
                Arrays.copyOf(words, meta.regionCount), Arrays.copyOfRange(words, meta.regionCount, words.length));
    }

    /** Fills the root's pieces, which are allocated, and gives the root their checksums. */
    void write(Pages pages, MetaPage meta) {
        int word = -valueMaps.length;
        for (int i = 0; i < meta.mapPieceCount; i++) {
            UnsafeBuffer b = pages.buffer(meta.mapBlocks[i]);
            int p = pages.offset(meta.mapBlocks[i]);
            for (int offset = 0; offset < meta.mapLengths[i]; offset += Long.BYTES, word++) {
                b.putLong(p + offset, word < 0 ? valueMaps[valueMaps.length + word] : liveWord(word));
            }
            meta.mapCrcs[i] = pages.checksum(meta.mapBlocks[i]).of(b, p, meta.mapLengths[i]);
        }
        if (word < liveBlocks.length) { // the next start would refuse such a root
            throw new IllegalStateException("the free map is too short for the file");
        }
    }

    public long liveWord(int word) {
        return word < liveBlocks.length ? liveBlocks[word] : 0;
    }
}
