package io.stele.node.auth;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.stele.machine.auth.AuthTable;
import io.stele.machine.auth.Principal;
import io.stele.machine.record.AuthRecord;
import io.stele.protocol.ApiError;
import io.stele.settings.AuthConfig;
import io.stele.transport.server.port.Caller;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.agrona.concurrent.EpochClock;

/**
 * Turns what the transport knows about a caller into a {@link Principal}, and passwords into tokens. A token takes
 * precedence over a client certificate, and an invalid token never falls back to it. Belongs to the node thread.
 */
public final class Authenticator {
    private static final int CERTIFICATE_NAMES_MAX = 4096;
    private static final int VERIFYING_MAX = 8;
    private static final int SALT_AND_HASH_LENGTH = 53;

    /** Waiting logins may take the heap limit divided by this. */
    private static final int LOGIN_HEAP_SHARE = 32;

    private final AuthHost host;
    private final AuthWorkers workers;
    private final PasswordChecks passwords;
    private final TokenProvider tokens;
    private final LruCache<String, Principal> byCertificate = new LruCache<>(CERTIFICATE_NAMES_MAX);

    /** Checked for an unknown user, so that the time of a failure does not tell which users exist. */
    private final String decoyHash;

    private final HostQueues<Runnable> verifications = new HostQueues<>();
    private int verifyingCount;

    public Authenticator(
            AuthConfig config, int bcryptCost, AuthHost host, AuthWorkers workers, EpochClock clock, long nowNs) {
        this.host = host;
        this.workers = workers;
        passwords = new PasswordChecks(workers, Runtime.getRuntime().maxMemory() / LOGIN_HEAP_SHARE, nowNs);
        tokens = config.jwt() == null
                ? new SimpleTokens(host, workers, config.tokenTtlNs(), nowNs)
                : new JwtTokens(config.jwt(), host, workers, clock, nowNs);
        decoyHash = (bcryptCost < 10 ? "$2a$0" : "$2a$") + bcryptCost + "$" + ".".repeat(SALT_AND_HASH_LENGTH);
    }

    /**
     * The caller's principal as of the applied index. Null if its token is not known to be valid: that is final after
     * {@link #verify}, unless the token {@link #isAhead}. Allocates nothing for a caller that was seen before.
     */
    public Principal identify(Caller caller, long nowNs) {
        if (caller.isPeerPort() || caller.isProbe()) {
            return Principal.MONITOR;
        }
        if (!caller.token().isEmpty()) {
            return tokens.principal(caller.token(), nowNs);
        }
        if (caller.certificateName().isEmpty()) {
            return caller.hasCertificate() ? Principal.CERTIFIED : Principal.ANONYMOUS;
        }
        return certificateUser(caller.certificateName());
    }

    /** How long the caller keeps the principal that {@link #identify} has just returned, unless the state changes. */
    public long remainingNs(Caller caller) {
        return caller.token().isEmpty() ? Long.MAX_VALUE : tokens.remainingNs(caller.token());
    }

    public boolean needsVerification(String token) {
        return tokens.needsVerification(token);
    }

    /** Checks the signature of the caller's token, and calls back from {@link #doWork}. The pipeline bounds these. */
    public void verify(Caller caller, Runnable onVerified) {
        Runnable onDone = () -> {
            verifyingCount--;
            onVerified.run();
        };
        verifications.add(HostQueues.hostOf(caller.address()), () -> tokens.verify(caller.token(), onDone));
    }

    /** Whether the token claims to come from a state that this member has not applied yet. */
    public boolean isAhead(String token) {
        return tokens.isAhead(token);
    }

    /** Exchanges a password for a token. Call it after a read index, so that the current password is checked. */
    public void login(Caller caller, String name, String password, BooleanSupplier isAwaited, TokenResult onResult) {
        AuthTable auth = host.machine().auth();
        if (!auth.isEnabled() || !Principal.isValidName(name)) {
            onResult.accept(null, auth.isEnabled() ? ApiError.AUTH_FAILED : ApiError.AUTH_NOT_ENABLED);
            return;
        }
        AuthRecord.User user = auth.user(name.getBytes(UTF_8));
        if (user != null && user.hasNoPassword) {
            onResult.accept(null, ApiError.NO_PASSWORD_USER);
            return;
        }
        long checkedRevision = auth.revision();
        boolean exists = user != null;
        String hash = exists ? new String(user.passwordHash, US_ASCII) : decoyHash;
        passwords.check(caller, name, password, hash, isAwaited, error -> {
            if (error == null && exists) {
                tokens.issue(name, checkedRevision, onResult);
            } else {
                onResult.accept(null, error == null ? ApiError.AUTH_FAILED : error);
            }
        });
    }

    /** Revokes the caller's token. Call it after a read index, so that this member knows the token. */
    public void logout(Caller caller, long nowNs, Consumer<ApiError> onResult) {
        tokens.revoke(caller.token(), nowNs, onResult);
    }

    public int doWork(long nowNs) {
        int workCount = workers.doWork() + passwords.doWork(nowNs);
        for (; verifications.count() > 0 && verifyingCount < VERIFYING_MAX; workCount++) {
            verifyingCount++;
            verifications.remove().run();
        }
        return workCount;
    }

    public void onTick(long nowNs) {
        tokens.onTick(nowNs);
    }

    /**
     * A certificate does not depend on the auth state. So its principal is valid at every auth revision, however far
     * this member lags.
     */
    private Principal certificateUser(String name) {
        Principal principal = byCertificate.get(name);
        if (principal == null) {
            if (!Principal.isValidName(name)) {
                return Principal.ANONYMOUS;
            }
            principal = Principal.user(name, Long.MAX_VALUE);
            byCertificate.put(name, principal);
        }
        return principal;
    }
}
