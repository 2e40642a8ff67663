package io.stele.node.auth;

import static io.stele.machine.AuthRequests.change;
import static io.stele.machine.AuthRequests.password;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.machine.AuthRequests;
import io.stele.machine.MachineRestore;
import io.stele.machine.auth.Principal;
import io.stele.machine.record.MachineLimits;
import io.stele.machine.record.MemberRecord;
import io.stele.protocol.ApiError;
import io.stele.protocol.PasswordHash;
import io.stele.protocol.codec.AuthChange;
import io.stele.settings.AuthConfig;
import io.stele.transport.server.port.Caller;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Passwords, simple tokens and certificates. */
class AuthenticatorTest {
    @AutoClose
    private final AuthFixture auth = new AuthFixture();

    @Test
    void shouldAcceptOnlyTheIssuedTokenAndNeverFallBackToTheCertificate() {
        String token = auth.rootToken();
        assertEquals("root", auth.userOf(token));
        assertEquals("cn", auth.userOf(""));
        for (String wrong :
                List.of("x".repeat(43) + token.substring(43), token + "0", token + "9".repeat(30), ".", "a.1", "\0")) {
            assertNull(auth.userOf(wrong), wrong);
        }
        assertEquals(Principal.MONITOR, auth.authenticator.identify(new Caller(token, "root", "host:1", true), 0));
    }

    @Test
    void shouldKeepATokenInUseAndExpireAnUnusedOne() {
        String used = auth.rootToken();
        String unused = auth.rootToken();
        for (int seconds : new int[] {59, 299, 299, 1, 299}) {
            auth.pass(seconds);
            assertEquals("root", auth.userOf(used));
        }
        assertNull(auth.userOf(unused));
        auth.pass(390);
        assertNull(auth.userOf(used));
        assertEquals(0, auth.machine().tokens().count());
    }

    @Test
    void shouldRefuseTheLargestHolderOfTokensUntilUnusedOnesHaveLeftACrowdedTable() {
        try (AuthFixture small = new AuthFixture(new MachineLimits().tokenCapacity(16))) {
            small.state.admin(AuthRequests.level(6), password(AuthChange.USER_ADD, "eve", "secret"));
            small.start(AuthConfig.DEFAULT.withTokenTtlNs(TimeUnit.DAYS.toNanos(1)));
            assertNull(small.login("host", "eve", "secret"));
            String used = small.token;
            small.pass(1000);
            for (int i = 1; i < 14; i++) {
                assertNull(small.login("host", "eve", "secret"));
            }
            assertEquals(ApiError.TOO_MANY_REQUESTS, small.login("host", "eve", "secret"));
            small.rootToken();
            for (int i = 0; i < 4; i++) {
                small.pass(200);
                assertEquals("eve", small.userOf(used));
            }
            assertEquals(1, small.machine().tokens().count());
            assertNull(small.login("host", "eve", "secret"));
        }
    }

    @Test
    void shouldApplyTheTtlLocallyWithoutQuorum() {
        String used = auth.rootToken();
        String unused = auth.rootToken();
        auth.hasQuorum = false;
        for (int i = 0; i < 3; i++) {
            auth.pass(200);
            assertEquals("root", auth.userOf(used));
        }
        assertNull(auth.userOf(unused));
    }

    @Test
    void shouldEndTokensWithThePasswordTheUserOrAuthentication() {
        String root = auth.rootToken();
        for (AuthChange change : List.of(AuthChange.USER_PASSWORD, AuthChange.USER_DELETE, AuthChange.DISABLE)) {
            auth.state.admin(password(AuthChange.USER_ADD, change.name(), "old"));
            assertNull(auth.login("host", change.name(), "old"));
            assertEquals(change.name(), auth.userOf(auth.token));
            assertEquals("root", auth.userOf(root));
            auth.state.admin(password(change, change.name(), "new"));
            assertNull(auth.userOf(auth.token));
            assertNotNull(auth.login("host", change.name(), "old"));
        }
    }

    @Test
    void shouldKeepTokensOverARestartButNotOverARestore() {
        String token = auth.rootToken();
        auth.state.checkpointAndRestart();
        assertEquals("root", auth.userOf(token));
        MachineRestore.begin(auth.state.store(), List.of(new MemberRecord(1, "a", List.of(), List.of())), 0, false);
        auth.state.checkpointAndRestart();
        assertNull(auth.userOf(token));
        assertTrue(auth.machine().auth().isEnabled());
    }

    @Test
    void shouldIssueNoTokenIfThePasswordChangesDuringTheCheck() {
        List<ApiError> results = new ArrayList<>();
        auth.authenticator.login(Caller.ANONYMOUS, "root", "secret", () -> true, (token, error) -> results.add(error));
        auth.state.admin(password(AuthChange.USER_PASSWORD, "root", "new"));
        auth.settle();
        assertEquals(List.of(ApiError.AUTH_FAILED), results);
    }

    /** CVE-2020-15115. Like etcd, Stele sets no minimum length. */
    @Test
    void shouldHandleBlankAndLongPasswords() {
        String longest = "p".repeat(PasswordHash.LENGTH_MAX);
        auth.state.admin(change(AuthChange.USER_ADD, "no hash", ""), password(AuthChange.USER_ADD, "long", longest));
        for (String user : List.of("root", "no hash", "unknown", "", "u".repeat(2000))) {
            assertEquals(ApiError.AUTH_FAILED, auth.login("host", user, ""));
            assertEquals(ApiError.AUTH_FAILED, auth.login("host", user, longest + longest));
        }
        assertNull(auth.login("host", "long", longest));
        assertEquals(ApiError.AUTH_FAILED, auth.login("host", "long", longest.substring(1)));
        assertThrows(IllegalArgumentException.class, () -> PasswordHash.of(longest + "p", 4));
    }

    @Test
    void shouldThrottleGuessesButNotOtherHostsOrARepeatedOldPassword() {
        for (int i = 0; i < 20; i++) {
            assertEquals(ApiError.AUTH_FAILED, auth.login("a", "root", "outdated"));
        }
        assertNull(auth.login("a", "root", "secret"));
        for (int i = 1; i < PasswordChecks.USER_FAILURES_MAX; i++) {
            assertEquals(ApiError.AUTH_FAILED, auth.login("a", "root", "guess" + i));
        }
        assertEquals(ApiError.LOGIN_THROTTLED, auth.login("a", "root", "secret"));
        assertNull(auth.login("b", "root", "secret"));
        auth.nowNs += PasswordChecks.USER_INTERVAL_NS;
        assertNull(auth.login("a", "root", "secret"));
    }
}
