package io.stele.transport.server.connection;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.stele.protocol.HeapBuffer;
import io.stele.protocol.RequestFrame;
import io.stele.protocol.codec.Access;
import io.stele.protocol.codec.AccessCheckRequestEncoder;
import io.stele.protocol.codec.ErrorReplyDecoder;
import io.stele.protocol.codec.MessageHeaderEncoder;
import io.stele.transport.server.LocalHandler;
import io.stele.transport.server.port.Caller;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;

/** Checks with the node whether a native connection's client is authenticated. Runs on the connection's thread. */
@SuppressWarnings("FutureReturnValueIgnored") // a retry needs no result
final class CallerCheck implements LocalHandler {
    private static final long RETRY_MS = 10;

    private final LocalLink link;
    private final Channel channel;
    private final Caller caller;
    private final long correlationId;
    private final Consumer<ByteBuf> onResult;
    private LocalConnection connection;

    /** {@code onResult} gets null, or an error frame for the request with this correlation ID. */
    CallerCheck(LocalLink link, Channel channel, Caller caller, long correlationId, Consumer<ByteBuf> onResult) {
        this.link = link;
        this.channel = channel;
        this.caller = caller;
        this.correlationId = correlationId;
        this.onResult = onResult;
    }

    void start() {
        if (channel.isActive()) {
            connection = link.connect(channel.eventLoop(), this);
            if (connection == null) {
                channel.eventLoop().schedule(this::start, RETRY_MS, TimeUnit.MILLISECONDS);
            } else {
                send();
            }
        }
    }

    private void send() {
        HeapBuffer request = new HeapBuffer();
        int length = new AccessCheckRequestEncoder()
                .wrapAndApplyHeader(request, 0, new MessageHeaderEncoder())
                .correlationId(correlationId)
                .access(Access.USER)
                .putKey(new byte[0], 0, 0)
                .putRangeEnd(new byte[0], 0, 0)
                .limit();
        connection.send(caller, request, 0, length, this::send);
        connection.flush();
    }

    @Override
    public void onReply(DirectBuffer buffer, int offset, int length) {
        byte[] error =
                RequestFrame.templateId(buffer, offset) == ErrorReplyDecoder.TEMPLATE_ID ? new byte[length] : null;
        if (error != null) {
            buffer.getBytes(offset, error);
        }
        connection.close();
        // In a later task, because this thread is delivering replies now.
        channel.eventLoop()
                .execute(() -> onResult.accept(
                        error == null
                                ? null
                                : channel.alloc()
                                        .directBuffer()
                                        .writeIntLE(length)
                                        .writeBytes(error)));
    }

    @Override
    public void onClosed(String reason) {
        channel.close();
    }
}
