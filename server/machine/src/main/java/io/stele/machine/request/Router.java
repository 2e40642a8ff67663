package io.stele.machine.request;

import io.stele.protocol.MessageSequence;
import io.stele.protocol.codec.AlarmAction;
import io.stele.protocol.codec.AlarmRequestDecoder;
import io.stele.protocol.codec.DowngradeAction;
import io.stele.protocol.codec.DowngradeRequestDecoder;
import io.stele.protocol.codec.MemberListRequestDecoder;
import io.stele.protocol.codec.RangeRequestDecoder;
import io.stele.protocol.codec.SelectRequestDecoder;
import io.stele.protocol.codec.TxnRequestDecoder;
import org.agrona.DirectBuffer;

/** Evaluates {@link RouteRule}s as far as they need no state. Reusable on one thread; allocates nothing. */
public final class Router {
    private final MessageSequence sequence = new MessageSequence();
    private final RangeRequestDecoder range = new RangeRequestDecoder();
    private final TxnRequestDecoder txn = new TxnRequestDecoder();
    private final SelectRequestDecoder select = new SelectRequestDecoder();
    private final MemberListRequestDecoder memberList = new MemberListRequestDecoder();
    private final AlarmRequestDecoder alarm = new AlarmRequestDecoder();
    private final DowngradeRequestDecoder downgrade = new DowngradeRequestDecoder();

    public Route route(RequestType type, DirectBuffer request, int offset, int length) {
        return switch (type.routeRule()) {
            case LOCAL, BY_LABEL_INDEX -> Route.LOCAL;
            case READ_INDEX -> Route.READ_INDEX;
            case LEADER_READ_INDEX -> Route.LEADER_READ_INDEX;
            case PROPOSE -> Route.PROPOSE;
            case RECONFIGURE -> Route.RECONFIGURE;
            case BY_RANGE_FLAGS ->
                read(sequence.first(request, offset, length)
                        .decode(range)
                        .flags()
                        .serializable());
            case BY_SELECT_FLAGS ->
                read(sequence.first(request, offset, length)
                        .decode(select)
                        .flags()
                        .serializable());
            case BY_TXN_OPERATIONS -> txnRoute(sequence.first(request, offset, length));
            case BY_MEMBER_LIST_FLAG ->
                read(sequence.first(request, offset, length).decode(memberList).linearizable() == 0);
            case BY_ALARM_ACTION ->
                readOrWrite(
                        sequence.first(request, offset, length).decode(alarm).action() == AlarmAction.LIST);
            case BY_DOWNGRADE_ACTION ->
                readOrWrite(sequence.first(request, offset, length)
                                .decode(downgrade)
                                .action()
                        == DowngradeAction.VALIDATE);
        };
    }

    /** Whether a range, or the first range of a transaction, waits until the member's commit index is applied. */
    public boolean awaitsCommit(DirectBuffer request, int offset, int length) {
        sequence.wrap(request, offset, length);
        while (sequence.next()) {
            if (sequence.templateId() == RangeRequestDecoder.TEMPLATE_ID) {
                return sequence.decode(range).flags().committed();
            }
        }
        return false;
    }

    private static Route read(boolean isSerializable) {
        return isSerializable ? Route.LOCAL : Route.READ_INDEX;
    }

    private static Route readOrWrite(boolean isRead) {
        return isRead ? Route.READ_INDEX : Route.PROPOSE;
    }

    /** As in etcd, a transaction without operations is served locally. */
    private Route txnRoute(MessageSequence parts) {
        parts.decode(txn);
        long compares = txn.compareCount();
        long operations = txn.successCount() + txn.failureCount();
        for (long i = 0; i < compares; i++) {
            parts.next();
        }
        Route route = Route.LOCAL;
        for (long i = 0; i < operations; i++) {
            parts.next();
            if (parts.templateId() != RangeRequestDecoder.TEMPLATE_ID) {
                return Route.PROPOSE;
            }
            if (!parts.decode(range).flags().serializable()) {
                route = Route.READ_INDEX;
            }
        }
        return route;
    }
}
