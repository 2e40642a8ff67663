package io.stele.machine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.machine.auth.Principal;
import io.stele.machine.model.Reply;
import io.stele.machine.model.Request;
import io.stele.protocol.codec.AuthChange;
import io.stele.protocol.codec.MessageHeaderEncoder;
import io.stele.protocol.codec.TokenAction;
import io.stele.protocol.codec.TokenRequestEncoder;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** At feature levels 3 to 5, a user who fills a table evicts its own entries. Below those, the oldest go. */
class FairEvictionTest {
    private static MachineFixture atLevel(int level) {
        MachineFixture fixture = new MachineFixture().withAuth();
        fixture.admin(AuthRequests.level(level), AuthRequests.password(AuthChange.USER_ADD, "eve", "secret"));
        return fixture;
    }

    private static long openSession(MachineFixture fixture, String user) {
        assertNull(fixture.applyAs(Principal.user(user, Long.MAX_VALUE), AuthRequests.of(new Request.OpenSession(1))));
        return ((Reply.OpenSession) fixture.decodeReply()).id();
    }

    private static long issueToken(MachineFixture fixture, String user) {
        ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        int length = new TokenRequestEncoder()
                .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                .authRevision(Long.MAX_VALUE)
                .action(TokenAction.ISSUE)
                .putName(user.getBytes(UTF_8), 0, user.length())
                .putTokenHash(new byte[32], 0, 32)
                .limit();
        assertNull(fixture.applyAs(null, new UnsafeBuffer(buffer, 0, length)));
        return fixture.machine().appliedIndex();
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void shouldKeepTheSessionsOfOtherUsers(int level) {
        try (MachineFixture fixture = atLevel(level)) {
            long ofRoot = openSession(fixture, "root");
            long ofEve = openSession(fixture, "eve");
            for (int i = 0; i < 1100; i++) {
                openSession(fixture, "eve");
            }
            assertEquals(level == 3, SessionTableTest.hasSession(fixture, ofRoot));
            assertFalse(SessionTableTest.hasSession(fixture, ofEve));
            assertTrue(fixture.machine().sessions().count() <= 1024);
            fixture.check();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    @Tag("slow")
    void shouldKeepTheTokensOfOtherUsers(int level) {
        try (MachineFixture fixture = atLevel(level)) {
            long ofRoot = issueToken(fixture, "root");
            long ofEve = issueToken(fixture, "eve");
            for (int i = 0; i < 100_010; i++) {
                issueToken(fixture, i < 100_005 ? "eve" : "root");
            }
            assertEquals(level == 3, fixture.machine().tokens().find(ofRoot) != null);
            assertNull(fixture.machine().tokens().find(ofEve));
            assertEquals(100_000, fixture.machine().tokens().count());
        }
    }
}
