package io.stele.storage.page;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.storage.file.FileStore;
import io.stele.storage.file.sim.SimDisk;
import io.stele.storage.page.io.Fetch;
import io.stele.storage.page.layout.Slice;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class ExtentCopyTest {
    private static final int KEYS = 200;
    private static final int HEAD_LENGTH = 10;

    private final FileStore files = new SimDisk().mount();
    private final PageStore store = PageStore.open(files, new PageStoreContext().regionBytes(1 << 20));
    private final BTree tree = store.tree(1);
    private final List<Runnable> reads = new ArrayList<>();
    private final byte[] value = new byte[60_000];
    private final byte[] target = new byte[value.length - HEAD_LENGTH];
    private ExtentCopy copy;

    @BeforeEach
    void startCopyOfTheLastValue() {
        new Random(1).nextBytes(value);
        tree.useExtents((key, stored, into) -> 0);
        for (int i = 0; i <= KEYS; i++) {
            tree.put(key(i), 0, 1, new UnsafeBuffer(value), 0, value.length, false);
        }
        store.checkpoint();
        store.pageCache().readers(reads::add);
        copy = new ExtentCopy(store);
        tree.get(key(KEYS), 0, 1, null);
        assertTrue(tree.copyFoundLater(copy, new Slice().wrap(new UnsafeBuffer(value), 0, HEAD_LENGTH), 0));
        copy.start(new Fetch(), ByteBuffer.wrap(target));
    }

    @AfterEach
    void close() {
        store.close();
        files.close();
    }

    @Test
    void shouldCountUntilAnExtentIsMoved() {
        assertFalse(copy.isComplete());
        reads.remove(0).run();
        assertTrue(copy.isComplete());
        assertArrayEquals(Arrays.copyOfRange(value, HEAD_LENGTH, value.length), target);

        for (int i = 0; i < KEYS; i++) {
            tree.remove(key(i), 0, 1);
        }
        for (int i = 0; i < 100; i++) {
            store.checkpoint();
            store.reclaim(1000);
        }
        assertFalse(copy.isComplete());
    }

    @Test
    void shouldLeaveTheBufferAloneOnceCancelled() {
        assertTrue(copy.cancel());
        reads.remove(0).run();
        assertFalse(copy.isComplete());
        assertArrayEquals(new byte[target.length], target);
    }

    private static UnsafeBuffer key(int number) {
        return new UnsafeBuffer(new byte[] {(byte) number});
    }
}
