package io.stele.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.stele.client.internal.request.Authenticator;
import io.stele.protocol.ApiError;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class TokenRefreshTest {
    private final List<CompletableFuture<String>> logins = new ArrayList<>();
    private final Authenticator authenticator = new Authenticator(this::login, () -> {});

    private CompletableFuture<String> login() {
        logins.add(new CompletableFuture<>());
        return logins.get(logins.size() - 1);
    }

    @Test
    void shouldLogInOncePerRejectedToken() {
        Authenticator.Token rejected = authenticator.token();
        CompletableFuture<Void> first = authenticator.refresh(rejected);
        CompletableFuture<Void> second = authenticator.refresh(rejected);
        logins.get(0).complete("new");
        CompletableFuture.allOf(first, second, authenticator.refresh(rejected)).join();
        assertEquals(1, logins.size());
        assertEquals("new", authenticator.token().text);
        assertFalse(authenticator.canRecover(authenticator.token(), ApiError.PERMISSION_DENIED.text()));
    }

    @Test
    void shouldKeepTheOutcomeOpenWhenARetryIsDenied() {
        try (FakeServer server = new FakeServer();
                SteleClient client =
                        SteleClient.connect(server.context().exactlyOnce(true).token(() -> "t"))) {
            client.blocking().put("a", "1");
            server.isDemoted = true;
            server.refusalOnReturn = ApiError.AUTH_OLD_REVISION;
            server.hangUps.set(1);
            SteleException e = assertThrows(
                    UnknownOutcomeException.class, () -> client.blocking().put("a", "2"));
            assertEquals(ApiError.AUTH_OLD_REVISION.text(), e.getMessage());
        }
    }

    @Test
    void shouldKeepConnectionAndSessionAcrossARefresh() {
        AtomicInteger tokens = new AtomicInteger();
        try (FakeServer server = new FakeServer();
                SteleClient client = SteleClient.connect(
                        server.context().exactlyOnce(true).token(() -> "t" + tokens.incrementAndGet()))) {
            client.blocking().put("a", "1");
            server.refuseOnce(ApiError.INVALID_AUTH_TOKEN);
            client.blocking().put("a", "2");
            assertEquals(
                    List.of(2, 2, 1, 1),
                    List.of(tokens.get(), server.puts.get(), server.sessionCount(), server.connectionCount()));
        }
    }
}
