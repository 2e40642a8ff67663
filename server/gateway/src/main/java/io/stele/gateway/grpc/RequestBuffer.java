package io.stele.gateway.grpc;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.stele.gateway.port.PartialRequests;
import io.stele.transport.server.limit.ClientBudget;

/**
 * The bytes of one call that were received but not yet parsed. They are copied out of the connection's read buffer, so
 * that a short piece does not keep a long buffer alive, and they are always charged to a budget.
 */
final class RequestBuffer {
    /** The buffer doubles, so its capacity is at most twice its content. */
    private static final int GROWTH = 2;

    private final PartialRequests partial;
    private final ClientBudget.Holder account;
    private ByteBuf bytes;
    private int partialLength;
    private int partialCapacity;
    private long partialCharge;
    private long backlogCharge;

    /** Starts with what remains of {@code data}. */
    RequestBuffer(ByteBuf data, PartialRequests partial, ClientBudget.Holder account) {
        this.partial = partial;
        this.account = account;
        bytes = data.alloc().directBuffer(data.readableBytes()).writeBytes(data);
    }

    /** Appends {@code data}, and returns all bytes for reading. */
    ByteBuf append(ByteBuf data) {
        if (bytes.writableBytes() < data.readableBytes()) {
            bytes.discardReadBytes();
            int needed = bytes.readableBytes() + data.readableBytes();
            long announced = MessageDecoder.frameLength(bytes);
            long capacity = Math.min((long) GROWTH * needed, announced >= needed ? announced : Integer.MAX_VALUE);
            grow((int) Math.max(bytes.capacity(), capacity));
        }
        return bytes.writeBytes(data);
    }

    /** A pool would keep the outgrown buffers of many stalled requests, so it is left alone once memory is short. */
    private void grow(int capacity) {
        if (bytes.isDirect() && partial.isMemoryShort()) {
            ByteBuf outgrown = bytes;
            bytes = Unpooled.directBuffer(capacity).writeBytes(outgrown);
            outgrown.release();
        } else {
            bytes.capacity(capacity);
        }
    }

    /**
     * The client has yet to send the rest of a message. It is disconnected if it makes no progress. False: the call
     * must be refused. The charge includes the buffers that it has outgrown, which a pool keeps.
     */
    boolean chargeAsPartial() {
        int more = bytes.readableBytes() - partialLength;
        partialLength += more;
        if (more <= 0) {
            return true;
        }
        long charge = partial.tryHold(more, GROWTH * Math.max(0, bytes.capacity() - partialCapacity));
        if (charge == PartialRequests.REFUSED) {
            return false;
        }
        partialCapacity = bytes.capacity();
        partialCharge += charge;
        return true;
    }

    /**
     * The server does not take the call's next message yet. The client may wait like this indefinitely, so the bytes
     * move to the heap, which it is charged for. False: the call must be refused.
     */
    boolean chargeAsBacklog() {
        partial.release(partialCharge);
        partialCharge = 0;
        if (bytes.isDirect()) {
            ByteBuf direct = bytes;
            bytes = Unpooled.buffer(direct.readableBytes()).writeBytes(direct);
            direct.release();
        }
        if (!account.tryHold(bytes.capacity() - backlogCharge)) {
            return false;
        }
        backlogCharge = bytes.capacity();
        return true;
    }

    boolean isBacklog() {
        return backlogCharge > 0;
    }

    void release() {
        bytes.release();
        partial.release(partialCharge);
        account.release(backlogCharge);
    }
}
