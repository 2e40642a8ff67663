package io.stele.storage.page.io;

import io.stele.storage.file.StoredFile;
import java.util.ArrayDeque;
import org.agrona.BufferUtil;
import org.agrona.concurrent.UnsafeBuffer;

/** The buffers of a store's {@code ExtentBatch}es: all of one length, allocated on demand and kept. Node thread. */
public final class ScanBuffers {
    public static final int COUNT_MAX = 32;

    private final ArrayDeque<UnsafeBuffer> spare = new ArrayDeque<>();
    private int usedCount;

    public int usedCount() {
        return usedCount;
    }

    /** Null if all are in use. */
    public UnsafeBuffer take(int capacity) {
        if (usedCount == COUNT_MAX) {
            return null;
        }
        usedCount++;
        return spare.isEmpty()
                ? new UnsafeBuffer(BufferUtil.allocateDirectAligned(capacity, StoredFile.DIRECT_ALIGNMENT))
                : spare.pop();
    }

    public void give(UnsafeBuffer buffer) {
        usedCount--;
        spare.push(buffer);
    }
}
