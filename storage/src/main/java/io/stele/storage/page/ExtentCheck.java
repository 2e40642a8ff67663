package io.stele.storage.page;

import static io.stele.storage.page.layout.PageDescriptor.UNITS_PER_BLOCK;

import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import org.agrona.DirectBuffer;
import org.agrona.collections.IntObjConsumer;

/** The part of a {@link PageCheck} that compares the extents which the trees refer to with the value maps. */
final class ExtentCheck {
    private final int regionBlocks;
    private final int unitBytes;
    private final IntObjConsumer<String> problems;
    private final Map<Integer, BitSet> reached = new HashMap<>();

    /** {@code problems} receives a block and its problem. */
    ExtentCheck(int blockBytes, int regionBlocks, IntObjConsumer<String> problems) {
        this.regionBlocks = regionBlocks;
        this.problems = problems;
        unitBytes = blockBytes / UNITS_PER_BLOCK;
    }

    /** A tree refers to this extent. */
    void reach(long position, int length) {
        int block = (int) (position / unitBytes / UNITS_PER_BLOCK);
        int first = (int) (position / unitBytes % ((long) regionBlocks * UNITS_PER_BLOCK));
        int end = first + (length + unitBytes - 1) / unitBytes;
        BitSet units = reached.computeIfAbsent(block / regionBlocks, region -> new BitSet());
        if (!units.get(first, end).isEmpty()) {
            problems.accept(block, "extent is reachable twice");
        }
        units.set(first, end);
    }

    /** Compares a region's value map, after all trees have been walked. */
    void compare(int region, DirectBuffer valueMap, int offset, BitSet liveBlocks) {
        int firstBlock = region * regionBlocks;
        if (!liveBlocks.get(firstBlock, firstBlock + regionBlocks).isEmpty()) {
            problems.accept(firstBlock, "begins a region that holds both values and pages");
        }
        byte[] bytes = new byte[ValueSpace.mapBytes(regionBlocks)];
        valueMap.getBytes(offset, bytes);
        BitSet live = BitSet.valueOf(bytes);
        BitSet different = reached.containsKey(region) ? reached.remove(region) : new BitSet();
        different.xor(live);
        int unit = different.nextSetBit(0);
        if (unit >= 0) {
            problems.accept(
                    firstBlock + unit / UNITS_PER_BLOCK,
                    live.get(unit) ? "has a unit that is neither reachable nor free" : "has a reachable, free unit");
        }
    }

    /** All value maps have been compared. */
    void finish() {
        reached.keySet().stream()
                .sorted()
                .forEach(region -> problems.accept(region * regionBlocks, "begins a region of extents without a map"));
    }
}
