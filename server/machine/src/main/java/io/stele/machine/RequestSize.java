package io.stele.machine;

import io.stele.protocol.MessageSequence;
import io.stele.protocol.codec.CompareDecoder;
import io.stele.protocol.codec.CompareTarget;
import io.stele.protocol.codec.DeleteRangeRequestDecoder;
import io.stele.protocol.codec.PutRequestDecoder;
import io.stele.protocol.codec.RangeRequestDecoder;
import io.stele.protocol.codec.TxnRequestDecoder;
import org.agrona.DirectBuffer;

/**
 * Applies {@code --max-request-bytes} as etcd does: to the protobuf form of the request's log entry, which is shorter
 * than the native frame. So the longest value that etcd stores is the longest that Stele stores.
 */
public final class RequestSize {
    /** How much longer than the limit a native frame may be. Log entries and peer frames have room for that. */
    private static final int FRAMING_BYTES_MAX = 32 * 1024;

    /** etcd's entry header with a request ID of nine bytes, the most common length. */
    private static final int ENTRY_HEADER_LENGTH = 13;

    private final MessageSequence parts = new MessageSequence();

    private RequestSize() {}

    /** The request must be well formed. Allocates only for one that is close to the limit. */
    public static boolean exceeds(int limit, DirectBuffer request, int offset, int length) {
        if (length <= limit || length - limit > FRAMING_BYTES_MAX) {
            return length > limit;
        }
        RequestSize size = new RequestSize();
        size.parts.wrap(request, offset, length);
        return ENTRY_HEADER_LENGTH + message(size.next()) > limit;
    }

    /** The protobuf length of the next operation or comparison. */
    private long next() {
        parts.next();
        DirectBuffer buffer = parts.buffer();
        int at = parts.bodyOffset();
        int block = parts.blockLength();
        return switch (parts.templateId()) {
            case PutRequestDecoder.TEMPLATE_ID -> put(new PutRequestDecoder().wrap(buffer, at, block, parts.version()));
            case DeleteRangeRequestDecoder.TEMPLATE_ID ->
                delete(new DeleteRangeRequestDecoder().wrap(buffer, at, block, parts.version()));
            case RangeRequestDecoder.TEMPLATE_ID ->
                range(new RangeRequestDecoder().wrap(buffer, at, block, parts.version()));
            case CompareDecoder.TEMPLATE_ID -> compare(new CompareDecoder().wrap(buffer, at, block, parts.version()));
            case TxnRequestDecoder.TEMPLATE_ID -> txn(new TxnRequestDecoder().wrap(buffer, at, block, parts.version()));
            default -> Integer.MAX_VALUE; // other requests are limited by their native length
        };
    }

    private static long put(PutRequestDecoder put) {
        return number(put.lease())
                + flag(put.flags().previous())
                + flag(put.flags().ignoreValue())
                + flag(put.flags().ignoreLease())
                + bytes(put.skipKey())
                + bytes(put.skipValue());
    }

    private static long delete(DeleteRangeRequestDecoder delete) {
        return flag(delete.flags().previous()) + bytes(delete.skipKey()) + bytes(delete.skipRangeEnd());
    }

    private static long range(RangeRequestDecoder range) {
        return number(range.revision())
                + number(range.pairLimit())
                + number(range.minModRevision())
                + number(range.maxModRevision())
                + number(range.minCreateRevision())
                + number(range.maxCreateRevision())
                + number(range.sortOrderRaw())
                + number(range.sortTargetRaw())
                + flag(range.flags().keysOnly())
                + flag(range.flags().countOnly())
                + flag(range.flags().serializable())
                + bytes(range.skipKey())
                + bytes(range.skipRangeEnd());
    }

    private static long compare(CompareDecoder compare) {
        long length = number(compare.resultRaw()) + number(compare.targetRaw()) + bytes(compare.skipKey());
        int endLength = compare.skipRangeEnd();
        length += endLength == 0 ? 0 : 1 + message(endLength); // its tag has two bytes
        // The right side is a oneof, which is written even if it is 0 or empty.
        return length
                + (compare.target() == CompareTarget.VALUE
                        ? message(compare.skipValue())
                        : 1 + varint(compare.number()));
    }

    private long txn(TxnRequestDecoder txn) {
        long length = 0;
        for (long i = 0; i < txn.compareCount(); i++) {
            length += message(next());
        }
        for (long i = 0; i < txn.successCount() + txn.failureCount(); i++) {
            length += message(message(next()));
        }
        return length;
    }

    private static long message(long length) {
        return 1 + varint(length) + length;
    }

    private static long bytes(int length) {
        return length == 0 ? 0 : message(length);
    }

    private static long flag(boolean isSet) {
        return isSet ? 2 : 0;
    }

    private static long number(long value) {
        return value == 0 ? 0 : 1 + varint(value);
    }

    private static int varint(long value) {
        return Math.max(1, (Long.SIZE - Long.numberOfLeadingZeros(value) + 6) / 7);
    }
}
