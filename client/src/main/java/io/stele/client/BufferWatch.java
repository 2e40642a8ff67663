package io.stele.client;

import io.stele.transport.MessageSequence;
import io.stele.transport.codec.MessageHeaderDecoder;
import io.stele.transport.codec.WatchEventDecoder;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * A watch whose events the thread of its {@link BufferClient} polls. Each arrives once and in order, also across
 * failovers. While 4 MiB wait to be polled, or the watches of its {@link BufferClient} have their share of {@link
 * ClientContext#memoryMax}, later events stay in the server's history.
 */
public final class BufferWatch implements AutoCloseable {
    private final EventBuffer buffer;
    private final Watch watch;
    private final MessageSequence messages = new MessageSequence();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final WatchEventDecoder following = new WatchEventDecoder();
    private final BufferEvent event = new BufferEvent();
    private boolean isClosed;

    BufferWatch(WatchClient client, Bytes key, WatchOptions options, EventBuffer buffer) {
        this.buffer = buffer;
        watch = client.watch(key, options.withFragments(), buffer);
    }

    /** See {@link Watch#created}. */
    public CompletableFuture<Long> created() {
        return watch.created();
    }

    /**
     * Passes on up to {@code limit} events, and returns their number. If the handler throws, its event counts as
     * polled.
     *
     * @throws SteleException after the last event of a watch that was compacted or refused, or whose client was closed
     */
    public int poll(Consumer<BufferEvent> handler, int limit) {
        WatchEnd end = buffer.end(); // first, because events may arrive until then
        int count = 0;
        for (; count < limit && !isClosed && (hasNext() || buffer.take(messages)); count++) {
            long revision = event.next(messages).pair.modRevision();
            event.isLastOfRevision = !hasNext()
                    || following
                                    .wrapAndApplyHeader(messages.buffer(), messages.position(), header)
                                    .modRevision()
                            != revision;
            handler.accept(event);
        }
        if (count == 0 && limit > 0 && end != null && !isClosed) {
            buffer.close();
            throw end.toException();
        }
        return count;
    }

    /** Why the watch has ended; empty while it lasts. */
    public Optional<WatchEnd> end() {
        return Optional.ofNullable(buffer.end());
    }

    /** Cancels the watch, and drops the events that have not been polled. */
    @Override
    public void close() {
        isClosed = true;
        buffer.close();
        watch.close();
    }

    private boolean hasNext() {
        return messages.position() < messages.limit();
    }
}
