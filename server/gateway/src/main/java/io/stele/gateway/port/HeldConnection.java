package io.stele.gateway.port;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * An HTTP/2 connection to a cluster that follows etcd. A gRPC client sends no call before the server's SETTINGS, so
 * holding them back keeps it on etcd, and sending them moves it at once.
 *
 * <p>A connection that is closed or times out would make the client back off for up to two minutes, in which its leases
 * could end. So the connection ends as one that has succeeded, with SETTINGS and GOAWAY, and the client opens the next.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a task is dropped only when its thread ends
public final class HeldConnection {
    /** Half of gRPC's timeout for connecting. */
    private static final long HOLD_MS = 10_000;

    private static final long POLL_MS = 50;

    /** Closing with unread bytes resets the connection, which may discard the GOAWAY. */
    private static final long LINGER_MS = 1000;

    /** Empty SETTINGS; then GOAWAY with the last stream 0 and NO_ERROR. */
    private static final byte[] NO_CALLS =
            ByteBufUtil.decodeHexDump("000000040000000000" + "000008070000000000" + "00000000" + "00000000");

    private HeldConnection() {}

    /** On the thread of a connection that is not being read. {@code serve} takes over {@code received}. */
    public static void hold(Channel channel, ByteBuf received, BooleanSupplier isHeld, Runnable serve) {
        hold(channel, received, isHeld, serve, HOLD_MS);
    }

    private static void hold(Channel channel, ByteBuf received, BooleanSupplier isHeld, Runnable serve, long leftMs) {
        if (!channel.isActive()) {
            received.release();
        } else if (!isHeld.getAsBoolean()) {
            serve.run();
        } else if (leftMs > 0) {
            channel.eventLoop()
                    .schedule(
                            () -> hold(channel, received, isHeld, serve, leftMs - POLL_MS),
                            POLL_MS,
                            TimeUnit.MILLISECONDS);
        } else {
            received.release();
            channel.writeAndFlush(Unpooled.wrappedBuffer(NO_CALLS));
            channel.eventLoop().schedule(() -> channel.close(), LINGER_MS, TimeUnit.MILLISECONDS);
        }
    }
}
