package io.stele.node.request;

import io.stele.node.watch.NewWatch;
import io.stele.node.watch.WatchLimits;
import io.stele.protocol.RequestFrame;
import io.stele.protocol.codec.MessageHeaderDecoder;
import io.stele.protocol.codec.WatchCanceledReplyDecoder;
import io.stele.protocol.codec.WatchCreatedReplyDecoder;
import io.stele.transport.client.ClientBudget;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2LongHashMap;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * Charges each watch to its client's account in the {@link ClientBudget}, from the reply that creates it until the one
 * that cancels it, or until its connection closes.
 */
final class WatchCharges {
    private static final long NOT_CHARGED = -1;

    /** A watch's entry here, in a table that is half empty. */
    private static final int ENTRY_BYTES = 4 * Long.BYTES;

    private record Account(ClientBudget.Holder holder, Long2LongHashMap bytesByWatch) {}

    private final Long2ObjectHashMap<Account> accounts = new Long2ObjectHashMap<>();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final WatchCreatedReplyDecoder created = new WatchCreatedReplyDecoder();
    private final WatchCanceledReplyDecoder canceled = new WatchCanceledReplyDecoder();
    /** The charge of the watch that is being created, until a reply gives it an ID; else 0. */
    private long creatingBytes;

    private ClientBudget.Holder creator;

    /** Runs {@code create} if the client may have the watch. It must pass its replies to {@link #onReply}. */
    boolean tryCreate(ClientBudget.Holder holder, NewWatch watch, Runnable create) {
        int selectorBytes = watch.selection() == null || watch.selection().error() != null
                ? 0
                : watch.selection().selector().heapBytes();
        long bytes = (long) WatchLimits.WATCH_BYTES
                + ENTRY_BYTES
                + watch.key().length
                + watch.rangeEnd().length
                + selectorBytes;
        if (!holder.tryHoldWatch(bytes)) {
            return false;
        }
        creator = holder;
        creatingBytes = bytes;
        create.run();
        if (creatingBytes > 0) {
            holder.releaseWatch(creatingBytes);
            creatingBytes = 0;
        }
        return true;
    }

    void onReply(long connectionId, DirectBuffer reply, int offset) {
        int templateId = RequestFrame.templateId(reply, offset);
        if (templateId == WatchCreatedReplyDecoder.TEMPLATE_ID) {
            Account account = accounts.get(connectionId);
            if (account == null) {
                account = new Account(creator, new Long2LongHashMap(NOT_CHARGED));
                accounts.put(connectionId, account);
            }
            long watchId = created.wrapAndApplyHeader(reply, offset, header).watchId();
            account.bytesByWatch.put(watchId, creatingBytes);
            creatingBytes = 0;
        } else if (templateId == WatchCanceledReplyDecoder.TEMPLATE_ID && accounts.containsKey(connectionId)) {
            Account account = accounts.get(connectionId);
            long watchId = canceled.wrapAndApplyHeader(reply, offset, header).watchId();
            long bytes = account.bytesByWatch.remove(watchId);
            if (bytes != NOT_CHARGED) {
                account.holder.releaseWatch(bytes);
            }
        }
    }

    void onDisconnected(long connectionId) {
        Account account = accounts.remove(connectionId);
        if (account != null) {
            account.bytesByWatch.forEachLong((watchId, bytes) -> account.holder.releaseWatch(bytes));
        }
    }
}
