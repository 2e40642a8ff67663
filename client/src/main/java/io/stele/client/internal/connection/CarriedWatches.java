package io.stele.client.internal.connection;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.stele.client.internal.codec.RequestWriter;
import io.stele.protocol.HeapBuffer;
import io.stele.protocol.RequestFrame;
import io.stele.protocol.SendResult;
import io.stele.protocol.codec.MessageHeaderDecoder;
import io.stele.protocol.codec.WatchCanceledReplyDecoder;
import io.stele.protocol.codec.WatchCreatedReplyDecoder;
import io.stele.protocol.codec.WatchEventsDecoder;
import io.stele.protocol.codec.WatchProgressReplyDecoder;
import io.stele.transport.dial.ServerIdentity;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;

/**
 * Passes the watches' frames from a {@link MemberConnection} to its {@link WatchLink}s, and cancels the watches that
 * those no longer take. Used only by the connection's network thread.
 *
 * <pre>
 *   correlationId:  | 0 1 | link (22 bits) | request (40 bits) |      link 0 stands for the cancellations
 * </pre>
 */
final class CarriedWatches {
    private static final long FIRST_ID = 1L << 62;
    private static final int REQUEST_BITS = 40;
    private static final int LINK_COUNT = 1 << 22;

    /** So that the connection's requests do not wait behind the cancellations of very many watches. */
    private static final int CANCELLATIONS_MAX = 256;

    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(1);

    private final MemberConnection connection;
    private final List<WatchLink> links = new ArrayList<>(2);
    private final ArrayDeque<Long> unwanted = new ArrayDeque<>(1);
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final WatchEventsDecoder events = new WatchEventsDecoder();
    private int lastNumber;
    private int cancellationCount;
    private boolean isRetrying;

    CarriedWatches(MemberConnection connection) {
        this.connection = connection;
    }

    /** Whether the ID is of a watches' request, for which the connection has no slot. */
    static boolean owns(long correlationId) {
        return correlationId >= FIRST_ID;
    }

    static boolean owns(long correlationId, int templateId) {
        return owns(correlationId)
                || templateId == WatchEventsDecoder.TEMPLATE_ID
                || (correlationId == 0
                        && (templateId == WatchProgressReplyDecoder.TEMPLATE_ID
                                || templateId == WatchCanceledReplyDecoder.TEMPLATE_ID));
    }

    boolean isEmpty() {
        return links.isEmpty();
    }

    void attach(WatchLink link) {
        lastNumber = lastNumber % (LINK_COUNT - 1) + 1;
        links.add(link);
        link.onAttached(FIRST_ID + ((long) lastNumber << REQUEST_BITS), connection.identity());
    }

    void detach(WatchLink link) {
        if (links.remove(link)) {
            link.watchIds.forEach(unwanted::add);
            link.onClosed("closed");
            cancelSome();
        }
    }

    /** The connection has closed, or will as soon as its requests allow. */
    void endAll(String text) {
        links.forEach(link -> link.onClosed(text));
        links.clear();
    }

    void onTimeline(ServerIdentity server) {
        links.forEach(link -> link.onTimeline(server));
    }

    /** Bytes have arrived, so the connection works. */
    void onRead() {
        for (int i = 0; i < links.size(); i++) {
            links.get(i).onRead();
        }
    }

    void onFrame(long correlationId, DirectBuffer buffer, int offset, int length) {
        if (correlationId == FIRST_ID) {
            cancellationCount--;
        } else if (correlationId != 0) {
            onReply(correlationId, buffer, offset, length);
        } else {
            for (WatchLink link : links) {
                onPush(link, buffer, offset, length);
            }
        }
        cancelSome();
    }

    private void onReply(long correlationId, DirectBuffer buffer, int offset, int length) {
        WatchLink asker = null;
        for (WatchLink link : links) {
            asker = link.firstCorrelationId() >> REQUEST_BITS == correlationId >> REQUEST_BITS ? link : asker;
        }
        int templateId = RequestFrame.templateId(buffer, offset);
        if (templateId == WatchCreatedReplyDecoder.TEMPLATE_ID) {
            long watchId = new WatchCreatedReplyDecoder()
                    .wrapAndApplyHeader(buffer, offset, header)
                    .watchId();
            if (asker == null) {
                unwanted.add(watchId);
            } else {
                asker.watchIds.add(watchId);
            }
        } else if (templateId == WatchCanceledReplyDecoder.TEMPLATE_ID && asker != null) {
            asker.watchIds.remove(canceledId(buffer, offset));
        }
        if (asker != null) {
            asker.pass(buffer, offset, length);
        }
    }

    private void onPush(WatchLink link, DirectBuffer buffer, int offset, int length) {
        boolean isWanted = switch (RequestFrame.templateId(buffer, offset)) {
            case WatchEventsDecoder.TEMPLATE_ID -> takesEvents(link, buffer, offset);
            case WatchCanceledReplyDecoder.TEMPLATE_ID -> link.watchIds.remove(canceledId(buffer, offset));
            default ->
                !link.isFull()
                        && link.watchIds.contains(new WatchProgressReplyDecoder()
                                .wrapAndApplyHeader(buffer, offset, header)
                                .watchId());
        };
        if (isWanted) {
            link.pass(buffer, offset, length);
        }
    }

    private long canceledId(DirectBuffer buffer, int offset) {
        return new WatchCanceledReplyDecoder()
                .wrapAndApplyHeader(buffer, offset, header)
                .watchId();
    }

    /** A full link loses the watches that the events are for. Its other watches have missed nothing, and stay. */
    private boolean takesEvents(WatchLink link, DirectBuffer buffer, int offset) {
        events.wrapAndApplyHeader(buffer, offset, header);
        int first = events.limit() + WatchEventsDecoder.watchIdsHeaderLength();
        for (int i = 0; i < events.watchIdsLength() / Long.BYTES; i++) {
            long watchId = buffer.getLong(first + i * Long.BYTES, LITTLE_ENDIAN);
            if (link.watchIds.contains(watchId)) {
                if (!link.isFull()) {
                    return true;
                }
                link.watchIds.remove(watchId);
                link.onDropped(watchId);
                unwanted.add(watchId);
            }
        }
        return false;
    }

    private void cancelSome() {
        while (cancellationCount < CANCELLATIONS_MAX && !unwanted.isEmpty() && !isRetrying) {
            HeapBuffer request = new HeapBuffer(new RequestWriter().cancelWatch(unwanted.peek()));
            int result = connection.sendForWatches(request, 0, request.capacity(), FIRST_ID);
            if (result == SendResult.QUEUED) {
                unwanted.remove();
                cancellationCount++;
            } else if (result == SendResult.CLOSED) {
                unwanted.clear();
            } else {
                isRetrying = true;
                connection.schedule(this::retry, RETRY_NS);
            }
        }
    }

    private void retry() {
        isRetrying = false;
        cancelSome();
    }
}
