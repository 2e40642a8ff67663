package io.stele.storage.page;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

final class FolioSizeTest {
    private final HeapFileStore files = new HeapFileStore(64 << 20);
    private final PageStore store = PageStore.open(files, new PageStoreContext());
    private final UnsafeBuffer key = new UnsafeBuffer(new byte[Integer.BYTES]);

    @Test
    void shouldGrowInLargeWritesOnlyWhileLongValuesAreStored() {
        assertEquals(4 * 1024, writeLengthWith(4000));
        assertEquals(64 * 1024, writeLengthWith(512 * 1024));
        assertEquals(4 * 1024, writeLengthWith(4000));
    }

    /** Puts values until the file grows. */
    private int writeLengthWith(int valueLength) {
        UnsafeBuffer value = new UnsafeBuffer(new byte[valueLength]);
        long length = store.fileLength();
        while (store.fileLength() == length) {
            key.putInt(0, key.getInt(0) + 1);
            store.tree(1).put(key, 0, Integer.BYTES, value, 0, valueLength, false);
        }
        return files.lastWriteLength;
    }
}
