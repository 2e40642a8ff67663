package io.stele.index;

import org.agrona.DirectBuffer;

/** No index: every lookup goes to the page store. */
public final class AbsentKeyIndex implements KeyIndex {
    @Override
    public boolean get(DirectBuffer key, int offset, int length, KeyRecord into) {
        return false;
    }

    @Override
    public void offer(DirectBuffer key, int offset, int length, KeyRecord record) {}

    @Override
    public void update(DirectBuffer key, int offset, int length, KeyRecord record) {}

    @Override
    public void remove(DirectBuffer key, int offset, int length) {}

    @Override
    public long entryCount() {
        return 0;
    }

    @Override
    public long offHeapBytes() {
        return 0;
    }

    @Override
    public void close() {}
}
