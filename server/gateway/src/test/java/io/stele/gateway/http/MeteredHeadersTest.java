package io.stele.gateway.http;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.HttpServerCodec;
import io.stele.gateway.port.Budgets;
import io.stele.transport.server.limit.ClientBudget;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class MeteredHeadersTest {
    private final EmbeddedChannel channel = new EmbeddedChannel();

    @BeforeEach
    void open() {
        MeteredHeaders headers = new MeteredHeaders(new ClientBudget(13_000).open(null), 8000, Budgets.unlogged());
        channel.pipeline().addLast(headers.beforeCodec(), new HttpServerCodec(), headers.afterCodec());
    }

    @AfterEach
    void close() {
        channel.finishAndReleaseAll();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "\r\n\r\n"})
    void shouldCountALongTokenWhetherOrNotTheHeadEnds(String end) {
        send("GET / HTTP/1.1\r\nAuthorization: " + "x".repeat(2000));
        assertTrue(channel.isOpen());
        send("x".repeat(2000) + end);
        assertFalse(channel.isOpen());
    }

    @Test
    void shouldCountAnIncompleteHeadBehindACompleteRequest() {
        send("GET / HTTP/1.1\r\n\r\nGET / HTTP/1.1\r\nAuthorization: " + "x".repeat(4000));
        assertFalse(channel.isOpen());
    }

    @Test
    void shouldCountNeitherBodiesNorEarlierRequests() {
        for (int i = 0; i < 20; i++) {
            send("POST / HTTP/1.1\r\nAuthorization: " + "x".repeat(1000) + "\r\nContent-Length: 10000\r\n\r\n");
            send("y".repeat(5000));
            send("y".repeat(5000));
        }
        assertTrue(channel.isOpen());
    }

    private void send(String text) {
        channel.pipeline().fireChannelRead(Unpooled.copiedBuffer(text, US_ASCII));
    }
}
