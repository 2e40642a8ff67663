package io.stele.machine.auth;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.stele.machine.auth.GrantCache.Grants;
import io.stele.machine.kv.LeaseTable;
import io.stele.storage.page.Slice;
import io.stele.transport.MessageSequence;
import io.stele.transport.codec.CompareDecoder;
import io.stele.transport.codec.DeleteRangeRequestDecoder;
import io.stele.transport.codec.PutRequestDecoder;
import io.stele.transport.codec.RangeRequestDecoder;
import io.stele.transport.codec.SelectRequestDecoder;
import io.stele.transport.codec.TxnRequestDecoder;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Compares the keys that a request touches with the grants of a user without the root role. Allocates nothing. */
final class KeyAccess {
    private static final DirectBuffer FIRST_KEY = new UnsafeBuffer(new byte[1]);

    private final LeaseTable leases;
    private final PutRequestDecoder put = new PutRequestDecoder();
    private final DeleteRangeRequestDecoder delete = new DeleteRangeRequestDecoder();
    private final Slice attached = new Slice();

    KeyAccess(LeaseTable leases) {
        this.leases = leases;
    }

    /** A transaction is a flat sequence of messages, so this loop sees both branches at every depth. */
    boolean allowsOperations(Grants grants, MessageSequence request) {
        do {
            boolean isAllowed = switch (request.templateId()) {
                case PutRequestDecoder.TEMPLATE_ID -> allowsPut(grants, request);
                case RangeRequestDecoder.TEMPLATE_ID, SelectRequestDecoder.TEMPLATE_ID, CompareDecoder.TEMPLATE_ID ->
                    coversRange(grants.readable(), request);
                case DeleteRangeRequestDecoder.TEMPLATE_ID -> allowsDelete(grants, request);
                case TxnRequestDecoder.TEMPLATE_ID -> true; // its parts follow
                default -> false;
            };
            if (!isAllowed) {
                return false;
            }
        } while (request.next());
        return true;
    }

    /** For a message whose variable parts begin with key and range end. An empty key is the first key. */
    static boolean coversRange(KeyIntervals allowed, MessageSequence message) {
        DirectBuffer buffer = message.buffer();
        int keyAt = message.bodyOffset() + message.blockLength() + Integer.BYTES;
        int keyLength = buffer.getInt(keyAt - Integer.BYTES, LITTLE_ENDIAN);
        int endAt = keyAt + keyLength + Integer.BYTES;
        int endLength = buffer.getInt(endAt - Integer.BYTES, LITTLE_ENDIAN);
        return keyLength == 0
                ? allowed.contains(FIRST_KEY, 0, FIRST_KEY.capacity(), buffer, endAt, endLength)
                : allowed.contains(buffer, keyAt, keyLength, buffer, endAt, endLength);
    }

    /** Takes one seek for each interval that holds attached keys, however many keys there are. */
    boolean coversLease(KeyIntervals allowed, long leaseId) {
        DirectBuffer from = FIRST_KEY;
        while (from != null && leases.ceilingKey(leaseId, from, attached)) {
            KeyIntervals.Interval interval = allowed.find(attached.buffer(), attached.offset(), attached.length());
            if (interval == null) {
                return false;
            }
            from = interval.end();
        }
        return true;
    }

    private boolean allowsPut(Grants grants, MessageSequence request) {
        DirectBuffer buffer = request.buffer();
        put.wrap(buffer, request.bodyOffset(), request.blockLength(), request.version());
        int keyAt = put.limit() + PutRequestDecoder.keyHeaderLength();
        return grants.writable().find(buffer, keyAt, put.keyLength()) != null
                && (!put.flags().previous() || grants.readable().find(buffer, keyAt, put.keyLength()) != null)
                && (put.lease() == 0 || coversLease(grants.writable(), put.lease()));
    }

    private boolean allowsDelete(Grants grants, MessageSequence request) {
        delete.wrap(request.buffer(), request.bodyOffset(), request.blockLength(), request.version());
        return coversRange(grants.writable(), request)
                && (!delete.flags().previous() || coversRange(grants.readable(), request));
    }
}
