package io.stele.machine.request;

import io.stele.transport.MessageSequence;
import io.stele.transport.codec.AlarmRequestDecoder;
import io.stele.transport.codec.DowngradeRequestDecoder;
import io.stele.transport.codec.MemberListRequestDecoder;
import io.stele.transport.codec.MessageHeaderDecoder;
import io.stele.transport.codec.RangeRequestDecoder;
import io.stele.transport.codec.SelectFlagsDecoder;
import io.stele.transport.codec.SelectRequestDecoder;
import io.stele.transport.codec.TxnRequestDecoder;
import org.agrona.DirectBuffer;

/** Evaluates {@link RouteRule}s. Reusable on one thread; allocates nothing. */
public final class Router {
    private final MessageSequence sequence = new MessageSequence();
    private final RangeRequestDecoder range = new RangeRequestDecoder();
    private final TxnRequestDecoder txn = new TxnRequestDecoder();

    public Route route(RequestType type, DirectBuffer request, int offset, int length) {
        return switch (type.routeRule()) {
            case LOCAL -> Route.LOCAL;
            case READ_INDEX -> Route.READ_INDEX;
            case LEADER_READ_INDEX -> Route.LEADER_READ_INDEX;
            case PROPOSE -> Route.PROPOSE;
            case RECONFIGURE -> Route.RECONFIGURE;
            case BY_RANGE_FLAGS -> {
                begin(request, offset, length);
                yield rangeRoute();
            }
            case BY_SELECT_FLAGS -> {
                int flagsAt = offset + MessageHeaderDecoder.ENCODED_LENGTH + SelectRequestDecoder.flagsEncodingOffset();
                yield SelectFlagsDecoder.serializable(request.getByte(flagsAt)) ? Route.LOCAL : Route.READ_INDEX;
            }
            case BY_TXN_OPERATIONS -> {
                begin(request, offset, length);
                yield txnRoute();
            }
            case BY_MEMBER_LIST_FLAG ->
                isZero(request, offset, MemberListRequestDecoder.linearizableEncodingOffset())
                        ? Route.LOCAL
                        : Route.READ_INDEX;
            case BY_ALARM_ACTION -> actionRoute(request, offset, AlarmRequestDecoder.actionEncodingOffset());
            case BY_DOWNGRADE_ACTION -> actionRoute(request, offset, DowngradeRequestDecoder.actionEncodingOffset());
        };
    }

    private void begin(DirectBuffer request, int offset, int length) {
        sequence.wrap(request, offset, length);
        sequence.next();
    }

    private Route rangeRoute() {
        range.wrap(sequence.buffer(), sequence.bodyOffset(), sequence.blockLength(), sequence.version());
        return range.flags().serializable() ? Route.LOCAL : Route.READ_INDEX;
    }

    /** As in etcd, a transaction without operations is served locally. */
    private Route txnRoute() {
        txn.wrap(sequence.buffer(), sequence.bodyOffset(), sequence.blockLength(), sequence.version());
        long compares = txn.compareCount();
        long operations = txn.successCount() + txn.failureCount();
        for (long i = 0; i < compares; i++) {
            sequence.next();
        }
        Route route = Route.LOCAL;
        for (long i = 0; i < operations; i++) {
            sequence.next();
            if (sequence.templateId() != RangeRequestDecoder.TEMPLATE_ID) {
                return Route.PROPOSE;
            }
            if (rangeRoute() == Route.READ_INDEX) {
                route = Route.READ_INDEX;
            }
        }
        return route;
    }

    /** Action 0 only reads. */
    private static Route actionRoute(DirectBuffer request, int offset, int actionOffset) {
        return isZero(request, offset, actionOffset) ? Route.READ_INDEX : Route.PROPOSE;
    }

    private static boolean isZero(DirectBuffer request, int offset, int fieldOffset) {
        return request.getByte(offset + MessageHeaderDecoder.ENCODED_LENGTH + fieldOffset) == 0;
    }
}
