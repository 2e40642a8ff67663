package io.stele.node.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.stele.machine.MachineFixture;
import io.stele.machine.StateMachine;
import io.stele.machine.auth.Principal;
import io.stele.machine.record.MachineLimits;
import io.stele.protocol.ApiError;
import io.stele.settings.AuthConfig;
import io.stele.transport.server.port.Caller;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** An authenticator on a single member that applies its proposals at once, with a clock that the test moves. */
final class AuthFixture implements AuthHost, AutoCloseable {
    final MachineFixture state;
    Authenticator authenticator;
    boolean hasQuorum = true;
    long nowNs;

    /** Of the last login; null if it failed. */
    String token;

    AuthFixture() {
        this(new MachineLimits());
    }

    AuthFixture(MachineLimits limits) {
        state = new MachineFixture(limits).withAuth();
        start(AuthConfig.DEFAULT);
    }

    void start(AuthConfig config) {
        authenticator = new Authenticator(config, 4, this, new AuthWorkers(1), () -> nowNs / 1_000_000, nowNs);
    }

    ApiError login(String host, String user, String password) {
        List<ApiError> results = new ArrayList<>();
        authenticator.login(new Caller("", "", host + ":1", false), user, password, () -> true, (issued, error) -> {
            token = issued;
            results.add(error);
        });
        settle();
        assertEquals(1, results.size());
        return results.get(0);
    }

    String rootToken() {
        assertNull(login("host", "root", "secret"));
        return token;
    }

    /** Null if the token is invalid. */
    String userOf(String presented) {
        if (authenticator.needsVerification(presented)) {
            authenticator.verify(Caller.ANONYMOUS.withToken(presented), () -> {});
        }
        settle();
        Principal principal = authenticator.identify(new Caller(presented, "cn", "host:1", false), nowNs);
        return principal == null ? null : principal.user();
    }

    void pass(int seconds) {
        for (int i = 0; i < seconds; i++) {
            nowNs += TimeUnit.SECONDS.toNanos(1);
            authenticator.onTick(nowNs);
            settle();
        }
    }

    void settle() {
        while (authenticator.doWork(nowNs) > 0) {
            // each result may start the next check
        }
    }

    @Override
    public StateMachine machine() {
        return state.machine();
    }

    @Override
    public boolean isLeader() {
        return hasQuorum;
    }

    @Override
    public void propose(DirectBuffer request, int length, TokenResult onResult) {
        ApiError error = hasQuorum ? state.applyAs(null, new UnsafeBuffer(request, 0, length)) : ApiError.NO_LEADER;
        onResult.accept(error == null ? Long.toString(machine().appliedIndex()) : null, error);
    }

    @Override
    public void close() {
        state.checkAndClose();
    }
}
