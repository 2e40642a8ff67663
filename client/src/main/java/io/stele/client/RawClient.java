package io.stele.client;

import io.stele.client.internal.connection.ConnectionSlot;
import io.stele.client.internal.connection.MemberConnection;
import io.stele.protocol.RequestFrame;
import io.stele.protocol.SendResult;
import io.stele.protocol.codec.AuthReadRequestDecoder;
import io.stele.protocol.codec.IndexListRequestDecoder;
import io.stele.protocol.codec.LeaseKeepAliveRequestDecoder;
import io.stele.protocol.codec.LeaseLeasesRequestDecoder;
import io.stele.protocol.codec.LeaseTimeToLiveRequestDecoder;
import io.stele.protocol.codec.RangeRequestDecoder;
import io.stele.protocol.codec.SelectRequestDecoder;
import io.stele.protocol.codec.StatusRequestDecoder;
import org.agrona.DirectBuffer;

/**
 * A low-level interface without futures, per-request allocation or retries.
 *
 * <p>Methods return a {@link SendResult}: {@code QUEUED}, {@code BACK_PRESSURED} or {@code NOT_CONNECTED}. The handler
 * is called only for {@code QUEUED}: once, or once per frame of a chunked reply. A thread's requests are sent in order
 * while its connection is open and has capacity. Requests that carry an expired auth token fail; the client then logs
 * in again for later ones.
 *
 * <p>Handlers run on the network thread, and must never block.
 */
public final class RawClient {
    private final ConnectionSlot[] connectionSlots;

    RawClient(ConnectionSlot[] connectionSlots) {
        this.connectionSlots = connectionSlots;
    }

    /** Sends a put without options, of at most 64 KiB. Use {@link #send} for larger ones. */
    public int put(
            DirectBuffer key,
            int keyOffset,
            int keyLength,
            DirectBuffer value,
            int valueOffset,
            int valueLength,
            ReplyHandler handler,
            long token) {
        int result = SendResult.NOT_CONNECTED;
        int first = firstSlot();
        for (int i = 0; i < connectionSlots.length && result != SendResult.QUEUED; i++) {
            ConnectionSlot slot = connectionSlots[(first + i) % connectionSlots.length];
            MemberConnection connection = slot.connection();
            if (slot.awaitsEarlierWrites()) {
                return SendResult.BACK_PRESSURED;
            }
            if (connection != null) {
                result = connection.rawPuts.send(
                        key, keyOffset, keyLength, value, valueOffset, valueLength, handler, token);
            }
        }
        return result == SendResult.CLOSED ? SendResult.NOT_CONNECTED : result;
    }

    /** Sends a request encoded with the generated SBE codecs. The client assigns the correlation ID. */
    public int send(DirectBuffer request, int offset, int length, ReplyHandler handler, long token) {
        boolean isWrite = isWrite(RequestFrame.templateId(request, offset));
        int result = SendResult.NOT_CONNECTED;
        int first = firstSlot();
        for (int i = 0; i < connectionSlots.length && result != SendResult.QUEUED; i++) {
            ConnectionSlot slot = connectionSlots[(first + i) % connectionSlots.length];
            MemberConnection connection = slot.connection();
            if (isWrite && slot.awaitsEarlierWrites()) {
                return SendResult.BACK_PRESSURED;
            }
            if (connection != null) {
                result = connection.send(request, offset, length, isWrite, handler, token);
            }
        }
        return result == SendResult.CLOSED ? SendResult.NOT_CONNECTED : result;
    }

    private int firstSlot() {
        return connectionSlots.length == 1
                ? 0
                : Math.floorMod(Thread.currentThread().getId(), connectionSlots.length);
    }

    private static boolean isWrite(int templateId) {
        return switch (templateId) {
            case RangeRequestDecoder.TEMPLATE_ID,
                    SelectRequestDecoder.TEMPLATE_ID,
                    IndexListRequestDecoder.TEMPLATE_ID,
                    StatusRequestDecoder.TEMPLATE_ID,
                    LeaseTimeToLiveRequestDecoder.TEMPLATE_ID,
                    LeaseKeepAliveRequestDecoder.TEMPLATE_ID,
                    LeaseLeasesRequestDecoder.TEMPLATE_ID,
                    AuthReadRequestDecoder.TEMPLATE_ID -> false;
            default -> true;
        };
    }
}
