package io.stele.node.auth;

import io.stele.protocol.ApiError;
import io.stele.protocol.Budget;
import io.stele.protocol.PasswordHash;
import io.stele.transport.server.port.Caller;
import java.util.HexFormat;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Compares passwords with bcrypt hashes at a bounded cost. Belongs to the node thread; bcrypt runs on the workers.
 *
 * <p>Client hosts take turns, so a flood from one delays another by one check. Failures are throttled for each host and
 * for each user on a host, never for a user alone, which would let anyone lock out root. Verdicts are cached in memory
 * for a minute: a fleet that logs in with one password costs one check, and a client that repeats an outdated password
 * does not use up its host's attempts.
 *
 * <p>A login waits for as long as its caller does. When their memory runs short, the host with the most is refused.
 */
final class PasswordChecks {
    static final int USER_FAILURES_MAX = 5;
    static final long USER_INTERVAL_NS = TimeUnit.SECONDS.toNanos(2);
    static final int HOST_FAILURES_MAX = 50;

    private static final long HOST_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(200);
    /** The heap of a waiting login, besides its texts. */
    private static final int ATTEMPT_BYTES = 1024;
    /** Logins that need no hashing and end in one cycle, so that a fleet's do not stall the node thread. */
    private static final int STARTS_MAX = 256;

    private static final long VERDICT_NS_MAX = TimeUnit.MINUTES.toNanos(1);
    private static final int VERDICTS_MAX = 4096;

    private final AuthWorkers workers;
    private final FailureThrottle byUser = new FailureThrottle(USER_FAILURES_MAX, USER_INTERVAL_NS);
    private final FailureThrottle byHost = new FailureThrottle(HOST_FAILURES_MAX, HOST_INTERVAL_NS);
    private final LruCache<String, Boolean> verdicts = new LruCache<>(VERDICTS_MAX);
    private final HostQueues<Attempt> waiting = new HostQueues<>();
    private final Budget memory;
    private int runningCount;
    private long verdictsClearedNs;

    PasswordChecks(AuthWorkers workers, long bytesMax, long nowNs) {
        memory = new Budget(bytesMax);
        this.workers = workers;
        verdictsClearedNs = nowNs;
    }

    /** {@code onResult} gets null if the password is correct. {@code isAwaited}: whether the caller still waits. */
    void check(
            Caller caller,
            String user,
            String password,
            String hash,
            BooleanSupplier isAwaited,
            Consumer<ApiError> onResult) {
        String host = HostQueues.hostOf(caller.address());
        long bytes = ATTEMPT_BYTES
                + (long) Character.BYTES
                        * (user.length() + password.length() + caller.token().length());
        Budget.Holder charge = memory.open(host);
        if (charge.tryAdd(bytes)) {
            waiting.add(host, new Attempt(host, user, password, hash, charge, isAwaited, onResult));
        } else {
            charge.close();
            onResult.accept(ApiError.TOO_MANY_REQUESTS);
        }
    }

    int doWork(long nowNs) {
        if (nowNs - verdictsClearedNs >= VERDICT_NS_MAX) {
            verdictsClearedNs = nowNs;
            verdicts.clear();
        }
        int workCount = 0;
        while (waiting.count() > 0 && runningCount < workers.passwordThreadCount() && workCount < STARTS_MAX) {
            start(waiting.remove(), nowNs);
            workCount++;
        }
        return workCount;
    }

    /**
     * The throttle is checked before the cache, and when the check starts rather than when it is queued. Otherwise the
     * cache or pipelining would allow extra guesses.
     */
    private void start(Attempt attempt, long nowNs) {
        attempt.charge.close();
        if (!attempt.isAwaited.getAsBoolean()) {
            attempt.onResult.accept(ApiError.CANCELLED);
            return;
        }
        String userOnHost = attempt.host + " " + attempt.user;
        if (byHost.isThrottled(attempt.host, nowNs) || byUser.isThrottled(userOnHost, nowNs)) {
            attempt.onResult.accept(ApiError.LOGIN_THROTTLED);
            return;
        }
        String fingerprint = attempt.fingerprint();
        Boolean cached = verdicts.get(fingerprint);
        if (cached != null) {
            attempt.finish(cached);
        } else {
            runningCount++;
            workers.runPasswordWork(() -> PasswordHash.matches(attempt.password, attempt.hash), isCorrect -> {
                runningCount--;
                verdicts.put(fingerprint, isCorrect);
                if (!isCorrect) {
                    byHost.onFailure(attempt.host, nowNs);
                    byUser.onFailure(userOnHost, nowNs);
                }
                attempt.finish(isCorrect);
            });
        }
    }

    private record Attempt(
            String host,
            String user,
            String password,
            String hash,
            Budget.Holder charge,
            BooleanSupplier isAwaited,
            Consumer<ApiError> onResult) {
        /** Salted by the bcrypt hash, and different after every change of the password. */
        String fingerprint() {
            return HexFormat.of()
                    .formatHex(Sha256.of(user.length() + ":" + hash.length() + ":" + user + hash + password));
        }

        void finish(boolean isCorrect) {
            onResult.accept(isCorrect ? null : ApiError.AUTH_FAILED);
        }

        @Override
        public String toString() {
            return "login from " + host;
        }
    }
}
