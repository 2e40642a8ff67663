package io.stele.gateway.port;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.Test;

final class HeaderBudgetTest {
    private final HeaderBudget budget = new HeaderBudget(100_000);
    private final EmbeddedChannel first = new EmbeddedChannel();
    private final EmbeddedChannel second = new EmbeddedChannel();

    @Test
    void shouldCloseTheLargestHolderAndNotTheLastCaller() {
        call(first, 16_000);
        call(first, 16_000);
        assertTrue(first.isOpen());
        call(second, 16_000);
        assertFalse(first.isOpen());
        assertTrue(second.isOpen());
    }

    @Test
    void shouldCountCallsWithoutAToken() {
        for (int i = 0; i < 50; i++) {
            call(first, 0);
        }
        assertFalse(first.isOpen());
    }

    @Test
    void shouldFreeWhatEndedCallsAndClosedConnectionsHeld() {
        ServerStreamTracer orphan = call(first, 16_000);
        first.close().syncUninterruptibly();
        orphan.streamClosed(Status.CANCELLED);
        for (int i = 0; i < 10; i++) {
            call(second, 16_000).streamClosed(Status.OK);
        }
        call(second, 16_000);
        call(second, 16_000);
        assertTrue(second.isOpen());
        call(second, 16_000);
        assertFalse(second.isOpen());
    }

    private ServerStreamTracer call(EmbeddedChannel channel, int tokenLength) {
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), "x".repeat(tokenLength));
        return new OpenCalls(() -> budget.of(channel)).newServerStreamTracer("etcdserverpb.KV/Range", headers);
    }
}
