package io.stele.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.protocol.ApiError;
import io.stele.protocol.codec.AuthChange;
import io.stele.protocol.codec.AuthQuestion;
import io.stele.protocol.codec.AuthReplyDecoder;
import io.stele.protocol.codec.ErrorReplyDecoder;
import io.stele.protocol.codec.MessageHeaderDecoder;
import io.stele.protocol.codec.PermissionType;
import java.util.EnumSet;
import java.util.Random;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Users and roles are replicated state: bounded, part of the digest, and persisted with the keys. */
class AuthTest {
    private static final String DONE = "done";

    @AutoClose("checkAndClose")
    private final MachineFixture fixture = new MachineFixture();

    @Test
    void shouldReachTheSameStateWithAndWithoutAWaitingClient() {
        try (MachineFixture follower = new MachineFixture()) {
            for (MachineFixture member : new MachineFixture[] {fixture, follower}) {
                changeAtRandom(member, new Random(11), 2000, member == fixture);
            }
            follower.check();
            assertEquals(fixture.machine().digestLow(), follower.machine().digestLow());
            assertEquals(fixture.machine().digestHigh(), follower.machine().digestHigh());
            apply(AuthChange.ROLE_ADD, "one more", "", "");
            assertNotEquals(fixture.machine().digestLow(), follower.machine().digestLow());
        }
    }

    private void changeAtRandom(MachineFixture member, Random random, int count, boolean isHeard) {
        AuthChange[] changes =
                EnumSet.range(AuthChange.ENABLE, AuthChange.ROLE_REVOKE).toArray(new AuthChange[0]);
        for (int i = 0; i < count; i++) {
            AuthChange change = changes[random.nextInt(changes.length)];
            String name = "n" + random.nextInt(6);
            String role = "n" + random.nextInt(6);
            String key = "k" + random.nextInt(3);
            apply(member, change, name, role, key, "l" + random.nextInt(3), isHeard);
        }
    }

    @Test
    void shouldKeepUsersOverARestart() {
        apply(AuthChange.USER_ADD, "u", "", "");
        long digest = fixture.machine().digestLow();
        fixture.checkpointAndRestart();
        assertEquals(digest, fixture.machine().digestLow());
        assertEquals(ApiError.USER_EXISTS.text(), apply(AuthChange.USER_ADD, "u", "", ""));
    }

    @Test
    @Tag("slow")
    void shouldRefuseARoleThatGrowsBeyondItsBoundAndChangeNothing() {
        apply(AuthChange.ROLE_ADD, "r", "", "");
        String key = "k".repeat(800);
        String answer = DONE;
        int granted = 0;
        for (; answer.equals(DONE) && granted < 4000; granted++) {
            answer = apply(fixture, AuthChange.ROLE_GRANT, "r", "", key + granted, "", true);
        }
        assertEquals(ApiError.REQUEST_TOO_LARGE.text(), answer);
        assertTrue(granted > 1200 && granted < 1400, granted + " permissions");
        assertEquals(DONE, apply(fixture, AuthChange.ROLE_REVOKE, "r", "", key + 0, "", true));
    }

    @Test
    void shouldRejectOverlongNamesBeforeTheProposal() {
        assertEquals(ApiError.REQUEST_TOO_LARGE, validateNewUser("u".repeat(70_000)));
        assertNull(validateNewUser("u"));
        assertEquals(-1, removalCount(AuthChange.USER_ADD, "u"));
        assertEquals(0, removalCount(AuthChange.USER_DELETE, "u"));
        assertEquals(-1, removalCount(AuthChange.ROLE_DELETE, "r"), "every user with the role is rewritten");
    }

    private ApiError validateNewUser(String name) {
        DirectBuffer request = encode(AuthChange.USER_ADD, name, "", "", "");
        return fixture.machine().checks().validate(request, 0, request.capacity());
    }

    private long removalCount(AuthChange change, String name) {
        DirectBuffer request = encode(change, name, "", "", "");
        return fixture.machine().checks().removalCount(request, 0, request.capacity());
    }

    @Test
    void shouldYieldWhileARoleIsRemovedFromManyUsers() {
        apply(AuthChange.ROLE_ADD, "r", "", "");
        int users = 300;
        for (int i = 0; i < users; i++) {
            apply(AuthChange.USER_ADD, "u" + i, "", "");
            apply(AuthChange.USER_GRANT, "u" + i, "r", "");
        }
        int[] yields = {0};
        fixture.machine().yieldHook(() -> yields[0]++);
        assertEquals(DONE, apply(AuthChange.ROLE_DELETE, "r", "", ""));
        assertEquals(users, yields[0]);
    }

    @Test
    void shouldNotFindOverlongNames() {
        String name = "n".repeat(33_000);
        assertEquals(ApiError.USER_NOT_FOUND.text(), ask(AuthQuestion.USER, name));
        assertEquals(ApiError.ROLE_NOT_FOUND.text(), ask(AuthQuestion.ROLE, name));
    }

    private String ask(AuthQuestion question, String name) {
        fixture.startRead(AuthRequests.read(question, name), Integer.MAX_VALUE);
        return answer(fixture);
    }

    private String apply(AuthChange change, String name, String role, String key) {
        return apply(fixture, change, name, role, key, "", true);
    }

    private String apply(
            MachineFixture on,
            AuthChange change,
            String name,
            String role,
            String key,
            String rangeEnd,
            boolean isHeard) {
        DirectBuffer request = encode(change, name, role, key, rangeEnd);
        StateMachine machine = on.machine();
        on.encoder.reset();
        machine.apply(
                machine.appliedIndex() + 1,
                MachineFixture.TERM,
                StateMachine.COMMAND,
                request,
                0,
                request.capacity(),
                isHeard ? on.encoder : null);
        return isHeard ? answer(on) : DONE;
    }

    private static String answer(MachineFixture on) {
        MessageHeaderDecoder header = new MessageHeaderDecoder().wrap(on.encoder.buffer(), 0);
        if (header.templateId() == AuthReplyDecoder.TEMPLATE_ID) {
            return DONE;
        }
        return new ErrorReplyDecoder()
                .wrapAndApplyHeader(on.encoder.buffer(), 0, header)
                .text();
    }

    private static DirectBuffer encode(AuthChange change, String name, String role, String key, String rangeEnd) {
        return AuthRequests.authChange(change, PermissionType.READ, name, role, "$2a$04$hash", key, rangeEnd);
    }
}
