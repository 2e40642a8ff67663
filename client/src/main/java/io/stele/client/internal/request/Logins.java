package io.stele.client.internal.request;

import io.stele.client.Credentials;
import io.stele.client.Outcome;
import io.stele.client.SteleException;
import io.stele.client.internal.codec.ReplyReader;
import io.stele.client.internal.request.Request.Trait;
import io.stele.client.internal.settings.ClientSettings;
import io.stele.protocol.codec.ErrorCode;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Obtains auth tokens from the application's supplier of tokens or credentials, which may block or throw. */
public final class Logins {
    private Logins() {}

    public static Call<String> login(ClientCore client, String user, String password) {
        Call<String> call = Call.of(client, client.writer().authenticate(user, password), false, ReplyReader::token);
        call.request().mark(Trait.LOGIN);
        return call;
    }

    /** Returns the source of an {@link Authenticator}; null if the client has no credentials. */
    static @Nullable Supplier<CompletableFuture<String>> source(ClientCore client, ClientSettings settings) {
        Supplier<String> tokens = settings.tokenSupplier;
        Supplier<Credentials> credentials = settings.credentials;
        long timeoutNs = settings.requestTimeoutNs;
        if (tokens != null) {
            return () -> call(client, "token", () -> Authenticator.checked(tokens.get()), timeoutNs);
        }
        if (credentials == null) {
            return null;
        }
        return () -> call(client, "credentials", () -> Objects.requireNonNull(credentials.get(), "null"), timeoutNs)
                .thenCompose(given -> client.startInternal(login(client, given.user(), given.password())));
    }

    static SteleException timedOut() {
        return new SteleException(
                ErrorCode.DEADLINE_EXCEEDED, Outcome.NOT_APPLIED, "context deadline exceeded while logging in");
    }

    private static <T> CompletableFuture<T> call(
            ClientCore client, String subject, Supplier<T> supplier, long timeoutNs) {
        CompletableFuture<T> result = new CompletableFuture<>();
        client.callbacks().threads().execute(() -> {
            try {
                result.complete(supplier.get());
            } catch (RuntimeException | Error e) {
                result.completeExceptionally(failure(subject, e));
            }
        });
        client.scheduler()
                .unlessDone(
                        result,
                        timeoutNs,
                        () -> result.completeExceptionally(failure(subject, new TimeoutException())));
        return result;
    }

    private static SteleException failure(String subject, Throwable cause) {
        SteleException error = new SteleException(
                ErrorCode.UNAUTHENTICATED, Outcome.NOT_APPLIED, "the " + subject + " supplier failed: " + cause);
        error.initCause(cause);
        return error;
    }
}
