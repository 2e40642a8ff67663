package io.stele.client.internal.request;

import io.stele.protocol.MessageSequence;
import io.stele.protocol.codec.DeleteRangeRequestDecoder;
import io.stele.protocol.codec.LeaseRevokeRequestDecoder;
import io.stele.protocol.codec.PutRequestDecoder;
import io.stele.protocol.view.DeleteRangeView;
import io.stele.protocol.view.PutView;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;

/** Tells a client's open {@link WriteTracker}s which keys its writes have named. It allocates nothing for a write. */
final class WriteTrackers {
    private final BooleanSupplier inNetworkThread;
    private final MessageSequence messages = new MessageSequence();
    private final PutView put = new PutView();
    private final DeleteRangeView delete = new DeleteRangeView();
    private final LeaseRevokeRequestDecoder revoke = new LeaseRevokeRequestDecoder();
    private volatile List<WriteTracker> open = List.of();

    WriteTrackers(BooleanSupplier inNetworkThread) {
        this.inNetworkThread = inNetworkThread;
    }

    boolean inNetworkThread() {
        return inNetworkThread.getAsBoolean();
    }

    synchronized void add(WriteTracker tracker) {
        open = Stream.concat(open.stream(), Stream.of(tracker)).toList();
    }

    synchronized void remove(WriteTracker tracker) {
        open = open.stream().filter(other -> !other.equals(tracker)).toList();
    }

    /** Call with each successful write and the revision of its reply, before the application learns of the reply. */
    void onWritten(DirectBuffer request, int offset, int length, long revision) {
        if (open.isEmpty()) {
            return;
        }
        synchronized (this) {
            messages.wrap(request, offset, length);
            while (messages.next()) {
                for (int i = 0; i < open.size(); i++) {
                    report(open.get(i), revision);
                }
            }
        }
    }

    private void report(WriteTracker tracker, long revision) {
        switch (messages.templateId()) {
            case PutRequestDecoder.TEMPLATE_ID ->
                tracker.onKey(put.wrap(messages).key(), revision);
            case DeleteRangeRequestDecoder.TEMPLATE_ID ->
                tracker.onRange(delete.wrap(messages).key(), delete.rangeEnd(), revision);
            case LeaseRevokeRequestDecoder.TEMPLATE_ID ->
                tracker.onRevoked(messages.decode(revoke).leaseId(), revision);
            default -> {}
        }
    }
}
