package io.stele.transport.server.connection;

import static io.stele.transport.socket.FrameDescriptor.FRAME_LENGTH_MIN;
import static io.stele.transport.socket.FrameDescriptor.LENGTH_LENGTH;

import io.netty.buffer.ByteBuf;
import io.stele.transport.server.port.Caller;
import io.stele.transport.server.port.Clearance;

/** Keeps a native connection from buffering a long request until the node has accepted its credentials. */
final class LongRequestGate {
    private final ClientConnection connection;
    private final NettyClientLink link;
    private final Clearance clearance = new Clearance();
    /** Whether the node is checking the client's credentials, before a long request is buffered. */
    private boolean isChecking;
    /** Whether the long request that is arriving may be buffered. */
    private boolean isFrameCleared;
    /** The remaining bytes of a refused request, which are discarded. */
    private int skippedLength;

    LongRequestGate(ClientConnection connection, NettyClientLink link) {
        this.connection = connection;
        this.link = link;
    }

    /** Returns false if no bytes of a refused request remain. */
    boolean skipsRefused(ByteBuf in) {
        if (skippedLength == 0) {
            return false;
        }
        int skipped = Math.min(skippedLength, in.readableBytes());
        skippedLength -= skipped;
        in.skipBytes(skipped);
        return true;
    }

    void onRequestRead() {
        isFrameCleared = false;
    }

    /** Whether the frame that starts here is a long one of a client that the node has yet to authenticate. */
    boolean awaitsCheck(ByteBuf in, Caller caller) {
        int length = in.readableBytes() < LENGTH_LENGTH ? 0 : in.getIntLE(in.readerIndex());
        if (length <= Clearance.UNCHECKED_LENGTH_MAX || length > link.frameLengthMax() || isFrameCleared) {
            return false;
        }
        if (!isChecking
                && (!link.requiresAuthentication() || clearance.covers(caller.token(), connection.loop.nowNs()))) {
            isFrameCleared = true;
            return false;
        }
        int idOffset = LENGTH_LENGTH + FRAME_LENGTH_MIN;
        if (in.readableBytes() >= idOffset + Long.BYTES) {
            connection.pause();
            if (!isChecking && connection.canReplyDirectly()) {
                isChecking = true;
                long correlationId = in.getLongLE(in.readerIndex() + idOffset);
                new CallerCheck(
                                link,
                                connection.channel,
                                caller,
                                correlationId,
                                error -> onChecked(error, caller, length))
                        .start();
            }
        }
        return true;
    }

    private void onChecked(ByteBuf error, Caller caller, int length) {
        isChecking = false;
        if (error == null) {
            isFrameCleared = true;
            clearance.grant(caller.token(), connection.loop.nowNs());
        } else {
            skippedLength = LENGTH_LENGTH + length;
            connection.replyDirectly(error);
        }
        connection.resume();
    }
}
