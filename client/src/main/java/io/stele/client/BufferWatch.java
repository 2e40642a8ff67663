package io.stele.client;

import io.stele.client.internal.kv.Namespace;
import io.stele.client.internal.watch.EventBuffer;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.codec.MessageHeaderDecoder;
import io.stele.protocol.codec.WatchEventDecoder;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * A watch whose events the thread of its {@link BufferClient} polls. Each arrives once and in order, also across
 * failovers. While 4 MiB wait to be polled, or the watches of its {@link BufferClient} have their share of {@link
 * ClientContext#memoryMax}, later events stay in the server's history.
 */
public final class BufferWatch implements AutoCloseable {
    /**
     * Receives what a watch reports besides its events, on the thread that polls. {@link BufferClient#await} returns
     * for each of these reports.
     */
    public interface Listener {
        /** All events up to this revision have been polled. Notifications that wait together are reported once. */
        default void onProgress(long revision) {}

        /** The watch has no member, or its member has no leader. Events that arrived earlier can still be polled. */
        default void onDisconnected() {}

        /** A member has taken the watch over. Missed events follow. */
        default void onReconnected() {}
    }

    private static final Listener NO_LISTENER = new Listener() {};

    private final EventBuffer buffer;
    private final Watch watch;
    private final MessageSequence messages = new MessageSequence();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final WatchEventDecoder following = new WatchEventDecoder();
    private final BufferEvent event;
    private boolean isDisconnected;
    private boolean isClosed;

    BufferWatch(Watch watch, EventBuffer buffer, int prefixLength) {
        this.buffer = buffer;
        this.watch = watch;
        event = new BufferEvent(prefixLength);
    }

    static BufferWatch open(
            SteleClient client, Namespace namespace, Bytes key, WatchOptions options, EventBuffer buffer) {
        int prefixLength = namespace.prefix().length();
        Watch watch = prefixLength == 0
                ? client.watch(key, options.withFragments(), buffer)
                : client.watch(
                        namespace.key(key, options.fields.range),
                        namespace.options(options).withFragments(),
                        buffer);
        return new BufferWatch(watch, buffer, prefixLength);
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
        return poll(handler, NO_LISTENER, limit);
    }

    /**
     * Like {@link #poll(Consumer, int)}, and also tells the listener of progress and of the connection. Those calls do
     * not count as events.
     */
    public int poll(Consumer<BufferEvent> handler, Listener listener, int limit) {
        WatchEnd end = buffer.end(); // first, because events may arrive until then
        int count = 0;
        while (true) {
            boolean hasEvent = count < limit && !isClosed && (hasNext() || buffer.take(messages));
            report(listener); // after the take, so that a reconnection precedes its events
            if (!hasEvent || isClosed) {
                break;
            }
            long revision = event.view.next(messages).pair.modRevision();
            event.isLastOfRevision = !hasNext() || followingRevision() != revision;
            count++;
            handler.accept(event);
        }
        if (count == 0 && limit > 0 && end != null && !isClosed) {
            buffer.close();
            throw BlockingClient.withCallerStack(buffer.failure());
        }
        return count;
    }

    /**
     * Returns the first revision of which not all events have been polled. A watch that starts there misses nothing.
     * It also advances while the keys do not change, and stays valid after the watch has ended. It is 0 until a watch
     * without a start revision has been created.
     */
    public long nextRevision() {
        return hasNext() ? followingRevision() : buffer.nextRevision();
    }

    /**
     * Asks for a call of {@link Listener#onProgress}. There is none if the watch is paused, ended or disconnected, or
     * if the member has not reached the watch's revision.
     */
    public void requestProgress() {
        watch.requestProgress();
    }

    /** Whether the last poll has found the watch without a member, or its member without a leader. */
    public boolean isDisconnected() {
        return isDisconnected;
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

    private void report(Listener listener) {
        while (!isClosed && buffer.takeConnectionChange()) {
            isDisconnected = !isDisconnected;
            if (isDisconnected) {
                listener.onDisconnected();
            } else {
                listener.onReconnected();
            }
        }
        if (!isClosed && buffer.hasProgress()) {
            long next = nextRevision();
            if (buffer.takeProgress(next)) {
                listener.onProgress(next - 1);
            }
        }
    }

    private long followingRevision() {
        return following
                .wrapAndApplyHeader(messages.buffer(), messages.position(), header)
                .modRevision();
    }

    private boolean hasNext() {
        return messages.position() < messages.limit();
    }
}
