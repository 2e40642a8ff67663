package io.stele.simulator.message;

import static io.stele.simulator.message.Messages.bytes;
import static io.stele.simulator.message.Messages.decode;
import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.stele.protocol.ApiError;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.ReplySplitter;
import io.stele.protocol.RequestFrame;
import io.stele.protocol.codec.AuthenticateReplyDecoder;
import io.stele.protocol.codec.ContinuationDecoder;
import io.stele.protocol.codec.ErrorReplyDecoder;
import io.stele.protocol.codec.ErrorReplyEncoder;
import io.stele.protocol.codec.IndexReplyDecoder;
import io.stele.protocol.codec.KeyValueDecoder;
import io.stele.protocol.codec.LeaseItemDecoder;
import io.stele.protocol.codec.LeaseLeasesReplyDecoder;
import io.stele.protocol.codec.LeaseTimeToLiveReplyDecoder;
import io.stele.protocol.codec.MessageHeaderDecoder;
import io.stele.protocol.codec.OpenSessionReplyDecoder;
import io.stele.protocol.codec.PutReplyDecoder;
import io.stele.protocol.codec.RangeReplyDecoder;
import io.stele.protocol.codec.ReplyFlagsEncoder;
import io.stele.protocol.codec.TxnReplyDecoder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Joins a reply's frames and removes what the model cannot predict: the term, a lease's remaining TTL, the order of
 * lease expiries, a new session's ID, and an index's build progress.
 */
public final class CanonicalReply {
    private static final int BODY = MessageHeaderDecoder.ENCODED_LENGTH;
    private static final int TERM = BODY + PutReplyDecoder.raftTermEncodingOffset();
    private static final int FLAGS = BODY + PutReplyDecoder.flagsEncodingOffset();

    private static final List<ApiError> WITH_DETAIL = List.of(
            ApiError.INDEX_EXISTS, ApiError.INDEX_OVERLAPS, ApiError.INDEX_NOT_FOUND, ApiError.RANGE_NOT_INDEXED);

    private CanonicalReply() {}

    /** The canonical form of a complete reply. */
    public static byte[] canonical(List<byte[]> frames) {
        if (frames.size() > 1 && errorText(frames.get(frames.size() - 1)) != null) {
            return canonical(frames.subList(frames.size() - 1, frames.size())); // the error voids the rows before it
        }
        ExpandableArrayBuffer parts = new ExpandableArrayBuffer(256);
        UnsafeBuffer root = new UnsafeBuffer(new byte[0]);
        MessageSequence sequence = new MessageSequence();
        int length = 0;
        long pairCount = 0;
        int rangeCount = 0;
        for (byte[] bytes : frames) {
            UnsafeBuffer frame = new UnsafeBuffer(bytes);
            sequence.wrap(frame, 0, bytes.length);
            sequence.next();
            if (sequence.templateId() != ContinuationDecoder.TEMPLATE_ID) {
                byte[] first = new byte[sequence.messageLength()];
                frame.getBytes(0, first);
                root.wrap(first);
            }
            if (sequence.templateId() == RangeReplyDecoder.TEMPLATE_ID) {
                pairCount += frame.getInt(BODY + RangeReplyDecoder.kvCountEncodingOffset(), LITTLE_ENDIAN);
                rangeCount++;
            }
            int rest = bytes.length - sequence.position();
            parts.putBytes(length, bytes, sequence.position(), rest);
            length += rest;
        }
        if (rangeCount > 0) {
            root.putInt(BODY + RangeReplyDecoder.kvCountEncodingOffset(), (int) pairCount, LITTLE_ENDIAN);
        }
        root.putLong(TERM, 0);
        root.putByte(FLAGS, ReplyFlagsEncoder.partial(root.getByte(FLAGS), false));
        forgetTime(root);
        forgetSessionId(root);
        forgetDetail(root);
        if (RequestFrame.templateId(root, 0) == IndexReplyDecoder.TEMPLATE_ID) {
            length = 0;
        }
        byte[] whole = new byte[root.capacity() + length];
        root.getBytes(0, whole, 0, root.capacity());
        parts.getBytes(0, whole, root.capacity(), length);
        forgetInnerHeaders(whole);
        forgetOrderOfEnds(whole);
        return whole;
    }

    /** Nested replies have meaningless headers, and an error carries the revision of an arbitrary instant. */
    private static void forgetInnerHeaders(byte[] answer) {
        UnsafeBuffer buffer = new UnsafeBuffer(answer);
        MessageSequence sequence = new MessageSequence().wrap(buffer, 0, answer.length);
        while (sequence.next()) {
            int id = sequence.templateId();
            boolean isReply = id >= PutReplyDecoder.TEMPLATE_ID && id <= TxnReplyDecoder.TEMPLATE_ID;
            if ((isReply && sequence.messageOffset() > 0) || id == ErrorReplyDecoder.TEMPLATE_ID) {
                buffer.putLong(sequence.bodyOffset() + PutReplyDecoder.revisionEncodingOffset(), 0);
                buffer.putLong(sequence.bodyOffset() + PutReplyDecoder.raftTermEncodingOffset(), 0);
            }
        }
    }

    private static void forgetDetail(UnsafeBuffer root) {
        String text = errorText(root.byteArray());
        for (ApiError error : WITH_DETAIL) {
            if (text != null && text.startsWith(error.text(""))) {
                int length = new ErrorReplyEncoder()
                        .wrap(root, BODY)
                        .text(error.text())
                        .limit();
                root.wrap(Arrays.copyOf(root.byteArray(), length));
            }
        }
    }

    private static void forgetTime(UnsafeBuffer root) {
        if (RequestFrame.templateId(root, 0) == LeaseTimeToLiveReplyDecoder.TEMPLATE_ID) {
            int at = BODY + LeaseTimeToLiveReplyDecoder.ttlEncodingOffset();
            if (root.getLong(at, LITTLE_ENDIAN) >= 0) {
                root.putLong(at, 1, LITTLE_ENDIAN);
            }
        }
    }

    private static void forgetSessionId(UnsafeBuffer root) {
        if (RequestFrame.templateId(root, 0) == OpenSessionReplyDecoder.TEMPLATE_ID) {
            root.putLong(BODY + OpenSessionReplyDecoder.sessionIdEncodingOffset(), 0);
        }
    }

    /** The ID of the opened session; 0 if the reply has none. */
    public static long openedSession(byte[] frame) {
        UnsafeBuffer buffer = new UnsafeBuffer(frame);
        return RequestFrame.templateId(buffer, 0) == OpenSessionReplyDecoder.TEMPLATE_ID
                ? buffer.getLong(BODY + OpenSessionReplyDecoder.sessionIdEncodingOffset(), LITTLE_ENDIAN)
                : 0;
    }

    /** The token in the reply to a successful login. */
    public static String token(byte[] frame) {
        return decode(frame, new AuthenticateReplyDecoder()::wrapAndApplyHeader).token();
    }

    /** The leader lists leases by their expiry time. This sorts them by ID instead. */
    private static void forgetOrderOfEnds(byte[] answer) {
        UnsafeBuffer buffer = new UnsafeBuffer(answer);
        if (RequestFrame.templateId(buffer, 0) != LeaseLeasesReplyDecoder.TEMPLATE_ID) {
            return;
        }
        MessageSequence sequence = new MessageSequence().wrap(buffer, 0, answer.length);
        sequence.next();
        List<byte[]> items = new ArrayList<>();
        int begin = sequence.position();
        while (sequence.next()) {
            int end = sequence.messageOffset() + sequence.messageLength();
            items.add(Arrays.copyOfRange(answer, sequence.messageOffset(), end));
        }
        int idOffset = BODY + LeaseItemDecoder.leaseIdEncodingOffset();
        items.sort(Comparator.comparingLong(item -> new UnsafeBuffer(item).getLong(idOffset, LITTLE_ENDIAN)));
        int position = begin;
        for (byte[] item : items) {
            buffer.putBytes(position, item);
            position += item.length;
        }
    }

    /** The same reply with another correlation ID. */
    public static byte[] addressed(byte[] answer, long correlationId) {
        byte[] copy = answer.clone();
        new UnsafeBuffer(copy)
                .putLong(BODY + PutReplyDecoder.correlationIdEncodingOffset(), correlationId, LITTLE_ENDIAN);
        return copy;
    }

    /** Whether more frames are to follow this one. */
    public static boolean isPartial(byte[] frame) {
        return ReplySplitter.isPartial(new UnsafeBuffer(frame), 0);
    }

    public static long correlationId(byte[] frame) {
        return ReplySplitter.correlationId(new UnsafeBuffer(frame), 0);
    }

    /** The text of an error reply; null for any other reply. */
    public static String errorText(byte[] answer) {
        boolean isError = Messages.templateId(answer) == ErrorReplyDecoder.TEMPLATE_ID;
        return isError
                ? decode(answer, new ErrorReplyDecoder()::wrapAndApplyHeader).text()
                : null;
    }

    /** Whether an error says that the request had no effect and never will. */
    public static boolean saysNoEffect(byte[] frame) {
        var error = decode(frame, new ErrorReplyDecoder()::wrapAndApplyHeader);
        return error.flags().notApplied();
    }

    /** The revision in a reply's header. */
    public static long revision(byte[] answer) {
        return new UnsafeBuffer(answer).getLong(BODY + PutReplyDecoder.revisionEncodingOffset(), LITTLE_ENDIAN);
    }

    /** A copy of a reply with another revision in its header. */
    public static byte[] withRevision(byte[] answer, long revision) {
        byte[] copy = answer.clone();
        new UnsafeBuffer(copy).putLong(BODY + PutReplyDecoder.revisionEncodingOffset(), revision, LITTLE_ENDIAN);
        return copy;
    }

    public static boolean isTxnThatSucceeded(byte[] answer) {
        UnsafeBuffer buffer = new UnsafeBuffer(answer);
        return RequestFrame.templateId(buffer, 0) == TxnReplyDecoder.TEMPLATE_ID && (buffer.getByte(FLAGS) & 4) != 0;
    }

    /** A readable form, with one message per line. */
    public static String text(byte[] answer) {
        StringBuilder text = new StringBuilder();
        for (MessageSequence sequence = Messages.of(answer); sequence.next(); ) {
            text.append("\n    ").append(line(sequence));
        }
        return text.toString();
    }

    private static String line(MessageSequence m) {
        return switch (m.templateId()) {
            case ErrorReplyDecoder.TEMPLATE_ID ->
                decode(m, new ErrorReplyDecoder()::wrap).toString();
            case RangeReplyDecoder.TEMPLATE_ID ->
                decode(m, new RangeReplyDecoder()::wrap).toString();
            case KeyValueDecoder.TEMPLATE_ID -> {
                String pair = decode(m, new KeyValueDecoder()::wrap).toString();
                yield pair.length() > 200 ? pair.substring(0, 200) + "..." : pair;
            }
            default ->
                "message " + m.templateId() + " "
                        + HexFormat.of().formatHex(m.buffer().byteArray(), m.messageOffset(), m.position());
        };
    }
}
