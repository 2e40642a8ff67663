package io.stele.node.queue;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.settings.UserLimits;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class AccountsTest {
    private static final long SECOND_NS = TimeUnit.SECONDS.toNanos(1);

    private final Accounts accounts = new Accounts(0);

    private void use(String key, long nodeNs) {
        accounts.addToPrefix(new UnsafeBuffer(key.getBytes(UTF_8)), 0, key.length(), 1, 0, nodeNs);
    }

    @Test
    void shouldKeepTheHeaviestInBoundedMemoryAndForgetThePast() {
        accounts.add(accounts.ofAddress("[::1]:1"), 1, 0, SECOND_NS);
        use("/registry/pods/a/b", SECOND_NS);
        for (int i = 0; i < 3 * Accounts.ACCOUNTS_MAX; i++) {
            accounts.add(accounts.ofAddress("host" + i + ":1"), 1, 0, 1);
            use("key" + i, 1);
        }
        accounts.onCycle(Usage.PERIOD_NS);
        accounts.add(accounts.ofAddress("[::1]:2"), 1, 0, SECOND_NS);
        use("/registry/pods/c", SECOND_NS);
        assertTrue(accounts.count() <= Accounts.ACCOUNTS_MAX);
        assertEquals(
                new Usage.Row("[::1]", 2, 0, 2 * SECOND_NS),
                accounts.topAddresses().get(0));
        assertEquals(
                new Usage.Row("/registry/pods/", 2, 0, 2 * SECOND_NS),
                accounts.topPrefixes().get(0));
        accounts.onCycle(3 * Usage.PERIOD_NS);
        assertEquals(List.of(), accounts.topAddresses());
        assertEquals(List.of(), accounts.topPrefixes());
    }

    @Test
    void shouldKeepAnAccountWhoseRequestsWait() {
        Account waiting = accounts.ofUser("waiting");
        waiting.countLine(1);
        for (int i = 0; i < 3 * Accounts.ACCOUNTS_MAX; i++) {
            accounts.add(accounts.ofUser("user" + i), 1, 0, 1);
        }
        assertSame(waiting, accounts.ofUser("waiting"));
    }

    @Test
    void shouldAllowOneSecondOfRequestsAndOfBytes() {
        UserLimits limits = new UserLimits(new UserLimits.Limit(10, 1000, 0), Map.of(), Map.of());
        Account alice = accounts.ofUser("alice");
        for (int i = 0; i <= 10; i++) {
            assertEquals(i < 10, alice.admits(limits, false, 0));
            assertTrue(accounts.ofUser("root").admits(limits, false, 0));
        }
        assertTrue(alice.admits(limits, true, SECOND_NS));
        alice.onRead(3000, SECOND_NS);
        assertFalse(alice.admits(limits, true, 3 * SECOND_NS - 1));
        assertTrue(alice.admits(limits, false, 3 * SECOND_NS - 1));
        assertTrue(alice.admits(limits, true, 3 * SECOND_NS));
    }
}
