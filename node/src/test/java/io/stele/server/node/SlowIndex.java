package io.stele.server.node;

import io.stele.index.KeyIndex;
import io.stele.index.KeyRecord;
import org.agrona.DirectBuffer;

/** A key index whose lookups and removals take simulated time. */
final class SlowIndex implements KeyIndex {
    private final KeyIndex index;
    private final Runnable onLookup;
    private final Runnable onRemoval;

    SlowIndex(KeyIndex index, Runnable onLookup, Runnable onRemoval) {
        this.index = index;
        this.onLookup = onLookup;
        this.onRemoval = onRemoval;
    }

    @Override
    public void remove(DirectBuffer key, int offset, int length) {
        index.remove(key, offset, length);
        onRemoval.run();
    }

    @Override
    public boolean get(DirectBuffer key, int offset, int length, KeyRecord into) {
        onLookup.run();
        return index.get(key, offset, length, into);
    }

    @Override
    public void offer(DirectBuffer key, int offset, int length, KeyRecord record) {
        index.offer(key, offset, length, record);
    }

    @Override
    public void update(DirectBuffer key, int offset, int length, KeyRecord record) {
        index.update(key, offset, length, record);
    }

    @Override
    public long entryCount() {
        return index.entryCount();
    }

    @Override
    public long offHeapBytes() {
        return index.offHeapBytes();
    }

    @Override
    public void close() {
        index.close();
    }
}
