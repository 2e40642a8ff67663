package io.stele.machine.lease;

import io.stele.machine.kv.ReplyEncoder;
import io.stele.machine.kv.SlicedRead;
import io.stele.machine.record.Bytes;
import io.stele.machine.record.LeaseDescriptor;
import io.stele.machine.record.TreeIds;
import io.stele.protocol.ReplySplitter;
import io.stele.protocol.codec.LeaseTimeToLiveReplyDecoder;
import io.stele.protocol.codec.MessageHeaderDecoder;
import io.stele.storage.page.ReadView;
import io.stele.storage.page.cursor.Cursor;
import io.stele.storage.page.layout.Slice;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Lists the keys of a lease in slices, from a pinned state. */
final class LeaseKeys implements SlicedRead {
    private final DirectBuffer head;
    private final ReadView view;
    private final Cursor cursor;
    private final UnsafeBuffer prefix = new UnsafeBuffer(new byte[LeaseDescriptor.PREFIX_LENGTH]);
    private final long keyCount;
    private final int keysPerSlice;
    private long writtenCount;
    private boolean isDone;

    /** {@code head}: the LeaseTimeToLiveReply, with the number of keys that the lease has in the view. */
    LeaseKeys(DirectBuffer head, ReadView view, int keysPerSlice) {
        this.head = head;
        this.view = view;
        this.keysPerSlice = keysPerSlice;
        var reply = new LeaseTimeToLiveReplyDecoder().wrapAndApplyHeader(head, 0, new MessageHeaderDecoder());
        keyCount = reply.kvCount();
        LeaseDescriptor.encodePrefix(prefix, LeaseDescriptor.ATTACHMENT, reply.leaseId());
        cursor = view.cursor(TreeIds.LEASES);
    }

    @Override
    public boolean next(ReplyEncoder reply, int bytes) {
        if (writtenCount == 0) {
            reply.append(head, 0, head.capacity());
        } else {
            reply.continuation(ReplySplitter.correlationId(head, 0), true);
        }
        long end = Math.min(keyCount, writtenCount + keysPerSlice);
        while (writtenCount < end) {
            boolean isOnKey = writtenCount++ == 0 ? cursor.seek(prefix, 0, prefix.capacity()) : cursor.next();
            Slice key = isOnKey ? cursor.key() : null;
            if (key == null || !Bytes.startsWith(key, prefix, prefix.capacity())) {
                throw new IllegalStateException("a lease has fewer than its " + keyCount + " keys");
            }
            reply.key(key.buffer(), key.offset() + prefix.capacity(), key.length() - prefix.capacity());
            if (reply.length() >= bytes) {
                break;
            }
        }
        isDone = writtenCount == keyCount;
        reply.partial(!isDone);
        return !isDone;
    }

    @Override
    public void rewind(boolean isMeasuring) {
        writtenCount = 0;
        isDone = false;
    }

    @Override
    public boolean pinsPages() {
        return true;
    }

    @Override
    public boolean isDone() {
        return isDone;
    }

    @Override
    public void close() {
        isDone = true;
        view.close();
    }
}
