package io.stele.storage.page;

import io.stele.storage.page.access.Pages;
import java.util.function.IntConsumer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * What all trees of a store share. Only constructors take it, and keep the parts that they need.
 *
 * @param scratch for compacting a page
 * @param onRemoved takes the length of each removed entry
 */
record TreeParts(
        Pages pages,
        Epochs epochs,
        BlockSupply supply,
        Extents extents,
        WrittenBlocks written,
        UnsafeBuffer scratch,
        int keyLengthMax,
        int valueLengthMax,
        IntConsumer onRemoved) {}
