package io.stele.index;

import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;

/** No index: every lookup goes to the page store. */
public final class AbsentKeyIndex implements KeyIndex {
    @Override
    public Reader newReader() {
        return (key, offset, length, into) -> MISS;
    }

    @Override
    public void offer(DirectBuffer key, int offset, int length, Supplier<DirectBuffer> entry) {}

    @Override
    public void invalidate(DirectBuffer key, int offset, int length) {}

    @Override
    public void remove(DirectBuffer key, int offset, int length) {}

    @Override
    public void forEach(BiConsumer<DirectBuffer, DirectBuffer> visitor) {}

    @Override
    public void close() {}
}
