package io.stele.machine.auth;

import io.stele.machine.auth.GrantCache.Grants;
import io.stele.machine.kv.LeaseTable;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.codec.CompareDecoder;
import io.stele.protocol.codec.DeleteRangeRequestDecoder;
import io.stele.protocol.codec.PutRequestDecoder;
import io.stele.protocol.codec.RangeRequestDecoder;
import io.stele.protocol.codec.SelectRequestDecoder;
import io.stele.protocol.codec.TxnRequestDecoder;
import io.stele.protocol.view.BytesView;
import io.stele.protocol.view.KeyRangeView;
import io.stele.protocol.view.PutView;
import io.stele.storage.page.layout.Slice;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Compares the keys that a request touches with the grants of a user without the root role. Allocates nothing. */
final class KeyAccess {
    private static final DirectBuffer FIRST_KEY = new UnsafeBuffer(new byte[1]);

    private final LeaseTable leases;
    private final PutView put = new PutView();
    private final KeyRangeView range = new KeyRangeView();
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

    /** For a message that names a key range. An empty key is the first key. */
    boolean coversRange(KeyIntervals allowed, MessageSequence message) {
        BytesView key = range.wrap(message).key();
        BytesView end = range.rangeEnd();
        return key.isEmpty()
                ? allowed.contains(FIRST_KEY, 0, FIRST_KEY.capacity(), end.buffer(), end.offset(), end.length())
                : allowed.contains(key.buffer(), key.offset(), key.length(), end.buffer(), end.offset(), end.length());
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
        put.wrap(request);
        return coversKey(grants.writable(), put.key())
                && (!put.flags().previous() || coversKey(grants.readable(), put.key()))
                && (put.lease() == 0 || coversLease(grants.writable(), put.lease()));
    }

    private static boolean coversKey(KeyIntervals allowed, BytesView key) {
        return allowed.find(key.buffer(), key.offset(), key.length()) != null;
    }

    private boolean allowsDelete(Grants grants, MessageSequence request) {
        request.decode(delete);
        return coversRange(grants.writable(), request)
                && (!delete.flags().previous() || coversRange(grants.readable(), request));
    }
}
