package io.stele.node.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.protocol.ApiError;
import io.stele.protocol.PasswordHash;
import io.stele.transport.server.port.Caller;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class PasswordChecksTest {
    private static final String HASH = PasswordHash.of("secret", 4);

    private final AuthWorkers workers = new AuthWorkers(1);
    private final PasswordChecks checks = new PasswordChecks(workers, 2_000_000, 0);
    private final List<ApiError> results = new ArrayList<>();

    private void login(String host, String user, String password, boolean isAwaited) {
        checks.check(new Caller("", "", host + ":1", false), user, password, HASH, () -> isAwaited, results::add);
    }

    private void settle(long nowNs) {
        int workCount;
        do {
            workCount = checks.doWork(nowNs) + workers.doWork();
        } while (workCount > 0);
    }

    @Test
    void shouldCheckALoginForAsLongAsItsCallerWaits() {
        login("a", "patient", "secret", true);
        login("a", "gone", "secret", false);
        settle(TimeUnit.HOURS.toNanos(1));
        assertEquals(Arrays.asList(ApiError.CANCELLED, null), results);
    }

    @Test
    void shouldRefuseAFloodAndServeAnotherHostInTurn() {
        int count = 0;
        while (results.isEmpty()) {
            login("a", "u" + count++, "p", true);
        }
        assertTrue(count > 1500, "a proxy may take most of the memory");
        assertEquals(List.of(ApiError.TOO_MANY_REQUESTS), results);
        login("b", "root", "secret", true);
        settle(0);
        assertEquals(2, results.indexOf(null));
        assertTrue(Collections.frequency(results, ApiError.AUTH_FAILED)
                <= PasswordChecks.HOST_FAILURES_MAX + AuthWorkers.PASSWORD_THREADS_MIN);
        results.clear();
        for (int i = 1; i < count; i++) {
            login("a", "u" + i, "p", true);
        }
        assertEquals(List.of(), results, "the memory is free again");
    }

    @Test
    void shouldCheckOnHalfOfTheCores() {
        assertEquals(2, AuthWorkers.passwordThreadCount(1));
        assertEquals(32, AuthWorkers.passwordThreadCount(64));
    }
}
