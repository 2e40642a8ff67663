package io.stele.node.auth;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.stele.machine.auth.AuthTable;
import io.stele.machine.auth.Principal;
import io.stele.machine.record.AuthRecord;
import io.stele.protocol.ApiError;
import io.stele.settings.AuthConfig;
import io.stele.transport.tls.WatchedFiles;
import java.lang.ref.WeakReference;
import java.util.ArrayDeque;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.agrona.concurrent.EpochClock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * JSON Web Tokens with etcd's claims. Signatures are made and checked on a worker, once for each token.
 *
 * <p>The key files are read again every second. A replaced key keeps verifying for one TTL, so that a rotation ends no
 * token early.
 *
 * <p>A restore or {@code --force-new-cluster} sets the auth revision back, so a token's revision cannot tell its user
 * from a later one of the same name. A token therefore also names the user's salted password hash.
 */
final class JwtTokens implements TokenProvider {
    private static final Logger LOG = LoggerFactory.getLogger(JwtTokens.class);
    private static final int TOKEN_LENGTH_MAX = 8192;
    private static final int CREDENTIAL_BYTES = 12;
    private static final int CACHED_MAX = 16 * 1024;
    private static final long RELOAD_NS = TimeUnit.SECONDS.toNanos(1);

    private final AuthHost host;
    private final AuthWorkers workers;
    private final EpochClock clock;
    private final long ttlMs;
    private final WatchedFiles<JwtKey> files;
    private final LruCache<String, Verified> verified = new LruCache<>(CACHED_MAX);

    /** The signing key first, then the replaced ones. */
    private final ArrayDeque<TrustedKey> keys = new ArrayDeque<>();

    private long reloadedNs;
    private boolean isReloading;

    JwtTokens(AuthConfig.Jwt config, AuthHost host, AuthWorkers workers, EpochClock clock, long nowNs) {
        this.host = host;
        this.workers = workers;
        this.clock = clock;
        ttlMs = TimeUnit.NANOSECONDS.toMillis(config.ttlNs());
        files = new WatchedFiles<>(
                Stream.of(config.privateKey(), config.publicKey())
                        .filter(Objects::nonNull)
                        .toList(),
                () -> JwtKey.load(config),
                (paths, cause) ->
                        LOG.warn("cannot reload the JWT key from {}; keeping the previous key: {}", paths, cause));
        keys.add(new TrustedKey(files.value()));
        reloadedNs = nowNs;
    }

    @Override
    public void issue(String user, long authRevision, TokenResult onResult) {
        JwtKey key = keys.peek().key;
        if (!key.canSign()) {
            onResult.accept(null, ApiError.JWT_VERIFY_ONLY);
            return;
        }
        long expiresSeconds = TimeUnit.MILLISECONDS.toSeconds(clock.time() + ttlMs + 999);
        String credential = credential(user);
        workers.runSignatureWork(
                () -> key.sign(user, authRevision, credential, expiresSeconds), token -> onResult.accept(token, null));
    }

    /** The members keep no record of a JWT, so there is nothing to remove. */
    @Override
    public void revoke(String token, long nowNs, Consumer<ApiError> onResult) {
        onResult.accept(ApiError.JWT_NOT_REVOCABLE);
    }

    @Override
    public Principal principal(String token, long nowNs) {
        Verified found = verified.get(token);
        if (found == null) {
            return null;
        }
        long nowMs = clock.time();
        boolean isValid =
                found.claims.notBeforeMs() <= nowMs && nowMs < Math.min(found.claims.expiresMs(), found.key.untilMs);
        return isValid ? principal(found) : null;
    }

    /**
     * A token that was issued for another password gets a principal that is too old at every auth revision, so that its
     * client logs in again.
     */
    @SuppressWarnings("ReferenceEquality")
    private Principal principal(Verified token) {
        AuthTable auth = host.machine().auth();
        if (token.checkedIn.get() != auth || token.checkedAt != auth.changeCount()) {
            Principal claimed = token.claims.principal();
            String credential = token.claims.credential();
            boolean isCurrent = credential == null || credential.equals(credential(claimed.user()));
            token.principal = isCurrent ? claimed : new Principal(Principal.Kind.JWT_USER, claimed.user(), 0);
            token.checkedIn = new WeakReference<>(auth);
            token.checkedAt = auth.changeCount();
        }
        return token.principal;
    }

    /** It reveals nothing about the password, because the hash's salt stays secret. Empty if there is no such user. */
    private String credential(String name) {
        AuthRecord.User user = host.machine().auth().user(name.getBytes(UTF_8));
        return user == null
                ? ""
                : HexFormat.of().formatHex(Sha256.of(new String(user.passwordHash, US_ASCII)), 0, CREDENTIAL_BYTES);
    }

    @Override
    public long remainingNs(String token) {
        Verified found = verified.get(token);
        return TimeUnit.MILLISECONDS.toNanos(Math.min(found.claims.expiresMs(), found.key.untilMs) - clock.time() - 1);
    }

    @Override
    public boolean needsVerification(String token) {
        Verified cached = verified.get(token);
        return token.length() <= TOKEN_LENGTH_MAX && (cached == null || clock.time() >= cached.key.untilMs);
    }

    @Override
    public void verify(String token, Runnable onVerified) {
        List<TrustedKey> candidates = List.copyOf(keys);
        workers.runSignatureWork(() -> verifyWithAny(candidates, token), result -> {
            if (result != null) {
                verified.put(token, result);
            }
            onVerified.run();
        });
    }

    /** A JWT is valid by its signature alone. */
    @Override
    public boolean isAhead(String token) {
        return false;
    }

    @Override
    public void onTick(long nowNs) {
        if (!isReloading && nowNs - reloadedNs >= RELOAD_NS) {
            isReloading = true;
            reloadedNs = nowNs;
            workers.runSignatureWork(files::reload, this::onReloaded);
        }
    }

    private void onReloaded(boolean isReplaced) {
        isReloading = false;
        long nowMs = clock.time();
        if (isReplaced) {
            keys.peek().untilMs = nowMs + ttlMs;
            keys.addFirst(new TrustedKey(files.value()));
            LOG.info("reloaded the JWT key; the previous key verifies tokens for another {} s", ttlMs / 1000);
        }
        keys.removeIf(key -> key.untilMs <= nowMs);
    }

    private static Verified verifyWithAny(List<TrustedKey> candidates, String token) {
        for (TrustedKey candidate : candidates) {
            JwtKey.Claims claims = candidate.key.verify(token);
            if (claims != null) {
                return new Verified(claims, candidate);
            }
        }
        return null;
    }

    private static final class Verified {
        private final JwtKey.Claims claims;
        private final TrustedKey key;
        private Principal principal;
        /** A cached token must not keep a state in memory that a snapshot has replaced. */
        private WeakReference<AuthTable> checkedIn = new WeakReference<>(null);

        private long checkedAt;

        Verified(JwtKey.Claims claims, TrustedKey key) {
            this.claims = claims;
            this.key = key;
        }
    }

    private static final class TrustedKey {
        private final JwtKey key;
        private long untilMs = Long.MAX_VALUE;

        TrustedKey(JwtKey key) {
            this.key = key;
        }
    }
}
