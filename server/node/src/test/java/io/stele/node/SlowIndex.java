package io.stele.node;

import io.stele.index.KeyIndex;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;

/** A key index whose lookups, updates and removals take simulated time. */
final class SlowIndex implements KeyIndex {
    private final KeyIndex index;
    private final Runnable onLookup;
    private final Runnable onUpdate;
    private final Runnable onRemoval;

    SlowIndex(KeyIndex index, Runnable onLookup, Runnable onUpdate, Runnable onRemoval) {
        this.index = index;
        this.onLookup = onLookup;
        this.onUpdate = onUpdate;
        this.onRemoval = onRemoval;
    }

    @Override
    public void remove(DirectBuffer key, int offset, int length) {
        index.remove(key, offset, length);
        onRemoval.run();
    }

    @Override
    public Reader newReader() {
        Reader reader = index.newReader();
        return (key, offset, length, into) -> {
            onLookup.run();
            return reader.get(key, offset, length, into);
        };
    }

    @Override
    public void offer(DirectBuffer key, int offset, int length, Supplier<DirectBuffer> entry) {
        index.offer(key, offset, length, entry);
    }

    @Override
    public void invalidate(DirectBuffer key, int offset, int length) {
        index.invalidate(key, offset, length);
        onUpdate.run();
    }

    @Override
    public void forEach(BiConsumer<DirectBuffer, DirectBuffer> visitor) {
        index.forEach(visitor);
    }

    @Override
    public void close() {
        index.close();
    }
}
