package io.stele.client.internal.request;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.stele.client.Outcome;
import io.stele.client.SteleException;
import io.stele.protocol.ApiError;
import io.stele.protocol.ErrorTexts;
import io.stele.protocol.codec.ErrorCode;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Holds the auth token that all connections of a client present, and replaces it when a server rejects it. However many
 * requests fail on one token, there is one login. Connections stay open, and so do watches and leases.
 */
public final class Authenticator {
    /** A request or watch fails after this many new tokens were rejected in a row. */
    public static final int REFRESHES_MAX = 8;

    private static final int TOKEN_LENGTH_MAX = 8 * 1024;
    private static final long BACKOFF_MIN_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long BACKOFF_MAX_NS = TimeUnit.SECONDS.toNanos(30);

    /** The result of one login. Compared by identity, because two logins may return the same text. */
    public static final class Token {
        public static final Token NONE = new Token("");

        public final String text;

        Token(String text) {
            this.text = text;
        }
    }

    /** Null if the client has no credentials. */
    private final @Nullable Supplier<CompletableFuture<String>> source;

    private final Runnable onLogin;
    private volatile Token token = Token.NONE;
    private @Nullable CompletableFuture<Void> login;
    private long nextLoginNs;
    private long backoffNs;

    public Authenticator(@Nullable Supplier<CompletableFuture<String>> source, Runnable onLogin) {
        this.source = source;
        this.onLogin = onLogin;
    }

    static String checked(String supplied) {
        if (supplied == null || supplied.getBytes(UTF_8).length > TOKEN_LENGTH_MAX) {
            throw new IllegalArgumentException("the token is null or longer than " + TOKEN_LENGTH_MAX + " bytes");
        }
        return supplied;
    }

    public Token token() {
        return token;
    }

    public boolean hasCredentials() {
        return source != null;
    }

    public synchronized boolean isLoginPending() {
        return hasCredentials() && (login == null || !login.isDone());
    }

    /** Whether a request that carried this token and got this error may succeed with a new token. */
    public boolean canRecover(Token sent, String error) {
        ApiError known = ErrorTexts.etcdError(error);
        boolean suggestsNoToken = known == ApiError.USER_NAME_EMPTY || known == ApiError.PERMISSION_DENIED;
        return hasCredentials() && (suggestsNoToken ? sent.text.isEmpty() : ApiError.needsNewToken(error));
    }

    /** Whether the error is about the caller's identity or permissions, so that another member would give it too. */
    public static boolean isDenial(String error) {
        return ApiError.needsNewToken(error) || ErrorTexts.etcdError(error) == ApiError.PERMISSION_DENIED;
    }

    /**
     * Completes once the token is newer than the rejected one, or fails with a {@link SteleException}. Rejected
     * credentials are retried with backoff, because the server throttles an address after failed logins.
     */
    public CompletableFuture<Void> refresh(Token rejected) {
        CompletableFuture<Void> started = new CompletableFuture<>();
        synchronized (this) {
            if (token != rejected) {
                return CompletableFuture.completedFuture(null);
            }
            if (login != null && (!login.isDone() || nextLoginNs - System.nanoTime() > 0)) {
                return login;
            }
            login = started;
        }
        var unused =
                Objects.requireNonNull(source).get().whenComplete((text, failure) -> finish(started, text, failure));
        return started;
    }

    private void finish(CompletableFuture<Void> started, String text, @Nullable Throwable failure) {
        SteleException error = failure == null ? null : asSteleException(failure);
        boolean isUsable = error == null || error.reason() == SteleException.Reason.AUTH_NOT_ENABLED;
        synchronized (this) {
            if (isUsable) {
                token = new Token(error == null ? text : "");
            }
            backoffNs = isUsable || Objects.requireNonNull(error).isTransient()
                    ? 0
                    : Math.min(BACKOFF_MAX_NS, Math.max(BACKOFF_MIN_NS, 2 * backoffNs));
            nextLoginNs = System.nanoTime() + backoffNs;
        }
        if (isUsable) {
            started.complete(null);
            onLogin.run();
        } else {
            started.completeExceptionally(error);
        }
    }

    private static SteleException asSteleException(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        if (cause instanceof SteleException known) {
            return known;
        }
        SteleException error =
                new SteleException(ErrorCode.UNAUTHENTICATED, Outcome.NOT_APPLIED, "the login failed: " + cause);
        error.initCause(cause);
        return error;
    }
}
