package io.stele.transport.server.connection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.transport.dial.Dialer;
import io.stele.transport.dial.DialerContext;
import io.stele.transport.dial.ServerConnection;
import io.stele.transport.dial.ServerHandler;
import io.stele.transport.dial.ServerIdentity;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
class DialerTest {
    /** Records why a connection failed. */
    private static class Refused implements ServerHandler {
        final CompletableFuture<String> reason = new CompletableFuture<>();

        @Override
        public void onConnected(ServerConnection connection, ServerIdentity identity) {
            reason.complete("connected");
        }

        @Override
        public void onReply(DirectBuffer buffer, int offset, int length) {}

        @Override
        public void onSent(long correlationId) {}

        @Override
        public void onUnsent(long correlationId) {}

        @Override
        public void onClosed(String text) {
            reason.complete(text);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldGiveUpAHandshakeWithoutBlamingTheServer(boolean hasTls) throws Exception {
        CompletableFuture<Runnable> dial = new CompletableFuture<>();
        Refused handler = new Refused() {
            @Override
            public void onDialling(Runnable giveUp) {
                dial.complete(giveUp);
            }

            @Override
            public void onProtocolRejected() {
                reason.complete("rejected");
            }
        };
        SSLEngine engine = SSLContext.getDefault().createSSLEngine();
        engine.setUseClientMode(true);
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                Dialer dialer = new Dialer(new DialerContext().handshakeTimeoutNs(TimeUnit.HOURS.toNanos(1)))) {
            Dialer.Security tls = hasTls ? Dialer.Security.ofEngines((host, port) -> engine) : null;
            dialer.open("127.0.0.1", server.getLocalPort(), tls, handler);
            try (Socket accepted = server.accept()) {
                assertTrue(accepted.getInputStream().read() >= 0);
                dial.get().run();
                assertTrue(accepted.getInputStream().readAllBytes().length > 0);
                assertTrue(handler.reason.get().startsWith("127.0.0.1:"), handler.reason.get());
            }
        }
    }

    @Test
    void shouldKeepRunningTasksDuringANameLookup() throws Exception {
        CountDownLatch answer = new CountDownLatch(1);
        DialerContext context = new DialerContext();
        context.resolver = host -> {
            try {
                assertTrue(answer.await(30, TimeUnit.SECONDS));
            } catch (InterruptedException e) {
                throw new AssertionError(e);
            }
            return List.of();
        };
        try (Dialer dialer = new Dialer(context)) {
            Refused handler = new Refused();
            CompletableFuture<Void> others = new CompletableFuture<>();
            // On the only network thread, as the client does.
            dialer.execute(() -> dialer.open("slow.test", 1, null, handler));
            dialer.execute(() -> others.complete(null));
            others.get(20, TimeUnit.SECONDS);
            answer.countDown();
            assertEquals("slow.test:1: unknown host", handler.reason.get(20, TimeUnit.SECONDS));
        }
    }
}
