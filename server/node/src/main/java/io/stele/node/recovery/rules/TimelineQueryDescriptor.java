package io.stele.node.recovery.rules;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.stele.machine.record.MemberRecord;
import io.stele.protocol.codec.LineageRequestDecoder;
import io.stele.protocol.codec.LineageRequestEncoder;
import io.stele.protocol.codec.MessageHeaderDecoder;
import io.stele.protocol.codec.MessageHeaderEncoder;
import io.stele.storage.wal.TimelineId;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * The bytes of a {@link TimelineQuery}. The sender's listed peer URL follows the schema's fields within the block,
 * where release 0.10.0 expects it.
 *
 * <pre>
 *   | header | the fields of LineageRequest | length, 2 | peer URL in UTF-8 |
 * </pre>
 */
public final class TimelineQueryDescriptor {
    private static final int URL_LENGTH_MAX = 1024;
    private static final int LENGTH_OFFSET = MessageHeaderEncoder.ENCODED_LENGTH + LineageRequestEncoder.BLOCK_LENGTH;
    private static final int URL_OFFSET = LENGTH_OFFSET + Short.BYTES;

    private TimelineQueryDescriptor() {}

    /** Returns the offset at which the request ends. */
    public static int encode(MutableDirectBuffer buffer, int offset, long correlationId, MemberTimeline sender) {
        MessageHeaderEncoder header = new MessageHeaderEncoder();
        new LineageRequestEncoder()
                .wrapAndApplyHeader(buffer, offset, header)
                .correlationId(correlationId)
                .clusterId(sender.clusterId())
                .memberId(sender.memberId())
                .originId(sender.timelineId().id())
                .originStatus(sender.timelineId().status().code());
        String url = sender.listedUrl();
        byte[] bytes = url == null ? new byte[0] : url.getBytes(UTF_8);
        int length = bytes.length > URL_LENGTH_MAX ? 0 : bytes.length;
        buffer.putShort(offset + LENGTH_OFFSET, (short) length, LITTLE_ENDIAN);
        buffer.putBytes(offset + URL_OFFSET, bytes, 0, length);
        header.blockLength(URL_OFFSET + length - MessageHeaderEncoder.ENCODED_LENGTH);
        return offset + URL_OFFSET + length;
    }

    /** The sender of a request whose block fits its frame. Its member list has at most the sender itself. */
    public static MemberTimeline decode(DirectBuffer buffer, int offset) {
        MessageHeaderDecoder header = new MessageHeaderDecoder();
        LineageRequestDecoder request = new LineageRequestDecoder().wrapAndApplyHeader(buffer, offset, header);
        int room = MessageHeaderDecoder.ENCODED_LENGTH + header.blockLength() - URL_OFFSET;
        int length = room < 0 ? 0 : buffer.getShort(offset + LENGTH_OFFSET, LITTLE_ENDIAN);
        if (length <= 0 || length > Math.min(room, URL_LENGTH_MAX)) {
            return MemberTimeline.of(request.clusterId(), timelineId(request), request.memberId());
        }
        List<String> urls = List.of(buffer.getStringWithoutLengthUtf8(offset + URL_OFFSET, length));
        MemberRecord sender = new MemberRecord(request.memberId(), "", urls, List.of());
        return new MemberTimeline(
                request.clusterId(), timelineId(request), request.memberId(), urls, List.of(sender), 0);
    }

    /** A timeline ID that this release cannot read counts as unknown. */
    private static TimelineId timelineId(LineageRequestDecoder request) {
        TimelineId.Status status = TimelineId.Status.of(request.originStatus());
        return status == null || request.originId() >>> TimelineId.ID_BITS != 0
                ? TimelineId.UNDRAWN
                : new TimelineId(request.originId(), status);
    }
}
