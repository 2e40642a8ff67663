package io.stele.gateway.http;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Status;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpServerCodec;
import io.stele.gateway.port.Budgets;
import io.stele.gateway.port.PartialRequests;
import io.stele.transport.server.limit.PartialBudget;
import org.junit.jupiter.api.Test;

final class MeteredAggregatorTest {
    private final PartialBudget budget = Budgets.partial(100_000, 10_000);

    private EmbeddedChannel connect() {
        EmbeddedChannel channel = new EmbeddedChannel();
        PartialRequests requests = Budgets.open(budget, channel);
        channel.pipeline().addLast(new HttpServerCodec(), new MeteredAggregator(1 << 20, requests));
        return channel;
    }

    private static void send(EmbeddedChannel channel, String text) {
        channel.writeInbound(Unpooled.copiedBuffer(text, US_ASCII));
    }

    private static void assertReceived(EmbeddedChannel channel, Status.Code code) {
        FullHttpRequest request = channel.readInbound();
        Throwable failure = request.decoderResult().cause();
        request.release();
        assertEquals(
                code,
                failure == null ? Status.Code.OK : Status.fromThrowable(failure).getCode());
        assertNull(channel.readInbound());
        assertTrue(channel.isOpen());
    }

    @Test
    void shouldRefuseABodyThatDoesNotFitAndServeTheNextRequest() {
        EmbeddedChannel channel = connect();
        send(channel, "POST / HTTP/1.1\r\nContent-Length: 200000\r\n\r\n" + "x".repeat(200_000));
        assertReceived(channel, Status.Code.RESOURCE_EXHAUSTED);
        send(channel, "POST / HTTP/1.1\r\nContent-Length: 60000\r\n\r\n" + "x".repeat(60_000));
        assertReceived(channel, Status.Code.OK);
    }

    @Test
    void shouldServeAProbeWhileTheMemoryIsUsedUp() {
        long charge;
        do {
            charge = Budgets.open(budget, new EmbeddedChannel()).tryHold(1, 1);
        } while (charge != PartialRequests.REFUSED);
        EmbeddedChannel probe = connect();
        send(probe, "GET /livez HTTP/1.1\r\n\r\n");
        assertReceived(probe, Status.Code.OK);
    }
}
