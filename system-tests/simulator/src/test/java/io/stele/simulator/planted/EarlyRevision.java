package io.stele.simulator.planted;

import io.stele.index.KeyIndex;
import io.stele.simulator.Ports;
import io.stele.transport.server.ClientLink;
import io.stele.transport.server.IoReader;
import java.lang.reflect.Field;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;

/**
 * A member publishes an entry's revision after the entry's first put. The view is right again by the end of the entry,
 * so only a reader that runs within the apply can see the bug.
 */
final class EarlyRevision implements Ports {
    private IoReader reader;
    private long raisedAfterIndex;

    @Override
    public ClientLink clients(ClientLink link) {
        return PlantedReadBugsTest.inReaders(opened -> reader = opened).clients(link);
    }

    @Override
    public KeyIndex index(KeyIndex index) {
        return new KeyIndex() {
            @Override
            public Reader newReader() {
                return index.newReader();
            }

            @Override
            public void offer(DirectBuffer key, int offset, int length, Supplier<DirectBuffer> entry) {
                index.offer(key, offset, length, entry);
            }

            @Override
            public void invalidate(DirectBuffer key, int offset, int length) {
                index.invalidate(key, offset, length);
                publish();
            }

            @Override
            public void remove(DirectBuffer key, int offset, int length) {
                index.remove(key, offset, length);
            }

            @Override
            public void forEach(BiConsumer<DirectBuffer, DirectBuffer> visitor) {
                index.forEach(visitor);
            }

            @Override
            public void close() {
                index.close();
            }
        };
    }

    private void publish() {
        Object view = field(field(reader, "views"), "view");
        long appliedIndex = ((AtomicLong) field(view, "appliedIndex")).get();
        if (appliedIndex != raisedAfterIndex) {
            raisedAfterIndex = appliedIndex;
            ((AtomicLong) field(view, "revision")).incrementAndGet();
        }
    }

    /** The product has no way to publish a revision early. */
    private static Object field(Object owner, String name) {
        try {
            Field field = owner.getClass().getDeclaredField(name);
            field.setAccessible(true);
            return field.get(owner);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("cannot plant the bug", e);
        }
    }
}
