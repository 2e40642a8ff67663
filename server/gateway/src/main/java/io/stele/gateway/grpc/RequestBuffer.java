package io.stele.gateway.grpc;

import io.netty.buffer.ByteBuf;
import io.stele.gateway.port.HeaderBudget;
import io.stele.gateway.port.PartialRequests;

/**
 * The bytes of one call that were received but not yet parsed. They are copied out of the connection's read buffer, so
 * that a short piece does not keep a long buffer alive, and they are always charged to a budget.
 */
final class RequestBuffer {
    /** The buffer doubles, so its capacity is at most twice its content. */
    private static final int GROWTH = 2;

    private final PartialRequests partial;
    private final HeaderBudget.Holder account;
    private final ByteBuf bytes;
    private int partialLength;
    private long partialCharge;
    private long backlogCharge;

    /** Starts with what remains of {@code data}. */
    RequestBuffer(ByteBuf data, PartialRequests partial, HeaderBudget.Holder account) {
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
            bytes.capacity((int) Math.max(bytes.capacity(), capacity));
        }
        return bytes.writeBytes(data);
    }

    /** The client has yet to send the rest of a message. It is disconnected if it makes no progress. */
    void chargeAsPartial() {
        int length = bytes.readableBytes();
        int more = length - partialLength;
        partialLength = length;
        if (more > 0) {
            partialCharge += partial.hold(GROWTH * more);
        }
    }

    /** The server does not take the call's next message yet. The client may wait like this indefinitely. */
    void chargeAsBacklog() {
        partial.release(partialCharge);
        partialCharge = 0;
        long more = bytes.capacity() - backlogCharge;
        backlogCharge += more;
        account.hold(more);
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
