package io.stele.admin.join;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.admin.host.ClusterCa;
import io.stele.admin.host.HostDirectory;
import io.stele.admin.host.JoinRefusedException;
import io.stele.admin.host.JoinRole;
import io.stele.admin.host.JoinToken;
import io.stele.admin.host.Members;
import io.stele.admin.host.TokenStore;
import io.stele.harness.Program;
import io.stele.harness.Tier;
import io.stele.machine.record.MemberRecord;
import io.stele.protocol.Secrets;
import io.stele.settings.ConfigException;
import io.stele.settings.ListenUrl;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JoinAdmissionTest {
    private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");
    private static final Duration TTL = Duration.ofHours(1);

    @TempDir
    Path path;

    private final FakeMembers members = new FakeMembers();
    private TokenStore tokens;

    /** Fails before or after any request takes effect, as a crash or a lost reply would. */
    private static final class FakeMembers implements Members {
        final List<MemberRecord> listed = new ArrayList<>();
        BooleanSupplier fails = () -> false;
        long nextId = 100;

        @Override
        public List<MemberRecord> list() throws IOException {
            mayFail();
            return List.copyOf(listed);
        }

        @Override
        public void add(ListenUrl peerUrl, long replacedId) throws IOException {
            mayFail();
            boolean isReplica = listed.stream().anyMatch(each -> each.memberId() == replacedId && each.isReplica());
            listed.removeIf(member -> member.memberId() == replacedId);
            listed.add(member(nextId++, "", peerUrl).withReplicaMark(isReplica));
            mayFail();
        }

        @Override
        public void addReplica(ListenUrl peerUrl) throws IOException {
            mayFail();
            listed.add(member(nextId++, "", peerUrl).withReplicaMark(true));
            mayFail();
        }

        private void mayFail() throws IOException {
            if (fails.getAsBoolean()) {
                throw new IOException("injected");
            }
        }
    }

    @BeforeEach
    void setUp() throws IOException {
        ClusterCa.install(new HostDirectory(path), ClusterCa.Authority.create(NOW));
        tokens = new TokenStore(new HostDirectory(path));
        members.listed.addAll(List.of(member(1, "m1", url(1)), member(2, "m2", url(2))));
    }

    @Test
    void shouldAdmitExactlyOneHostWhateverFails() throws IOException {
        List<MemberRecord> initial = List.copyOf(members.listed);
        for (int seed = 0; seed < Tier.count(8, 30); seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            members.listed.clear();
            members.listed.addAll(initial);
            tokens.revokeAll();
            boolean replaces = random.nextBoolean();
            JoinToken token = issue(replaces ? 2 : 0);
            long firstId = members.nextId;
            Set<Integer> admitted = new HashSet<>();
            for (int attempt = 0; attempt < 12; attempt++) {
                boolean isFaulty = attempt < 8; // then each host tries once more
                members.fails = () -> isFaulty && random.nextInt(3) == 0;
                int host = isFaulty ? random.nextInt(4) : attempt - 8;
                try {
                    admit(token, "host" + host, 2 + host % 3, NOW);
                    admitted.add(host);
                } catch (IOException e) {
                    assertTrue(e.getMessage().matches("injected|.*already (used|has the address).*"), e.getMessage());
                }
            }
            assertEquals(1, admitted.size(), "seed " + seed);
            assertEquals(firstId + 1, members.nextId, "seed " + seed);
            assertEquals(replaces ? 2 : 3, members.listed.size(), "seed " + seed);
        }
    }

    @Test
    void shouldRefuseAnExpiredOrRevokedToken() throws IOException {
        JoinToken token = issue(0);
        assertRefused("expired at 2030-01-01T01:00:00Z", token, 3, NOW.plus(TTL));
        tokens.revokeAll();
        assertRefused("is unknown", token, 3, NOW);
    }

    @Test
    void shouldNotAdmitTheSameHostAgainOnceItHasStartedOrWasRemoved() throws IOException {
        JoinToken token = issue(0);
        long id = admit(token, "a", 3, NOW).added().memberId();
        assertRefused("already used", token, 4, NOW);
        members.listed.set(2, member(id, "host", url(3)));
        assertRefused("already used", token, 3, NOW);
        members.listed.remove(2);
        assertRefused("already used", token, 3, NOW);
    }

    @Test
    void shouldLetTheHostThatGotFilesCorrectItsAddress() throws IOException {
        JoinToken token = issue(0);
        new JoinAdmission(tokens, members)
                .claim(new JoinAdmission.Applicant(token.secret(), "a", "host", false, url(3), false, false), NOW);
        assertThrows(JoinRefusedException.class, () -> admit(token, "b", 3, NOW));
        assertEquals(
                List.of(url(4).toString()), admit(token, "a", 4, NOW).added().peerUrls());
        assertRefused("already used", token, 3, NOW);
    }

    @Test
    void shouldReplaceAMemberOnlyOnce() throws IOException {
        JoinToken second = issue(2);
        admit(issue(2), "b", 3, NOW);
        assertRefused("has already left", second, 4, NOW);
    }

    @Test
    void shouldFinishAnAbandonedJoinWithANewToken() throws IOException {
        assertEquals(
                admit(issue(0), "a", 3, NOW).added(),
                admit(issue(0), "b", 3, NOW).added());
    }

    @Test
    void shouldAddAReplicaOnlyWhereTheHostAndTheTokenAgree() throws IOException {
        JoinAdmission admission = new JoinAdmission(tokens, members);
        JoinAdmission.Applicant replacing =
                new JoinAdmission.Applicant(issue(2).secret(), "a", "host", false, url(3), true, false);
        assertThrows(JoinRefusedException.class, () -> admission.admit(replacing, NOW));

        JoinAdmission.Applicant adding =
                new JoinAdmission.Applicant(issue(0).secret(), "a", "host", false, url(3), true, false);
        assertTrue(admission.admit(adding, NOW).added().isReplica());
        assertRefused("with --replica", issue(0), 3, NOW);
    }

    @ParameterizedTest
    @CsvSource({
        // the token's role and the member that it replaces; whether the host asks for a replica, and was one
        "VOTER,   0, false, false, VOTER",
        "VOTER,   0, true,  false, REPLICA",
        "VOTER,   0, false, true,  REPLICA",
        "VOTER,   2, false, true,  VOTER",
        "VOTER,   9, false, false, REPLICA",
        "REPLICA, 0, false, false, REPLICA",
        "STANDBY, 0, false, false, STANDBY",
        "STANDBY, 9, true,  true,  STANDBY"
    })
    void shouldGiveAHostNoMoreThanItsTokenAllows(
            JoinRole allowed, long replacedId, boolean isReplica, boolean wasReplica, JoinRole expected)
            throws IOException {
        members.listed.add(member(9, "r1", url(9)).withReplicaMark(true));
        String secret = tokens.issue(url(1), NOW, TTL, replacedId, allowed).secret();
        JoinAdmission.Applicant host =
                new JoinAdmission.Applicant(secret, "a", "host", false, url(3), isReplica, wasReplica);
        JoinAdmission admission = new JoinAdmission(tokens, members);

        assertEquals(expected, admission.plan(host, NOW).role());
        JoinAdmission.Plan admitted = admission.admit(host, NOW);

        assertEquals(expected, admitted.role());
        assertEquals(expected.isReplica(), admitted.added().isReplica());
    }

    @Test
    void shouldNameHostsApartBeforeTheyHaveStarted() throws IOException {
        assertEquals("host", admit(issue(0), "a", 3, NOW).name());
        assertEquals("host-2", admit(issue(0), "b", 4, NOW).name());
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void shouldPrintACommandThatKeepsTheTokenOutOfItsArguments() throws Exception {
        JoinToken token = issue(0);
        String script = "stele() { echo \"$*\"; cat; }; " + token.command() + " --set-aside";
        assertEquals(
                List.of("join --token-file - --set-aside", token.encode()),
                Program.of("bash").output("-c", script).lines().toList());
        assertEquals(token, JoinToken.parse(token.command() + "\r\n"));
        assertEquals(token, JoinToken.parse("stele join " + token.encode()));
    }

    @Test
    void shouldRejectEveryTruncatedOrAlteredToken() throws IOException {
        JoinToken token = issue(0);
        String text = token.encode();
        assertEquals(token, JoinToken.parse(text));
        for (int i = 0; i < text.length() - 1; i++) {
            String head = text.substring(0, i);
            String altered = head + (text.charAt(i) == 'A' ? 'B' : 'A') + text.substring(i + 1);
            assertThrows(ConfigException.class, () -> JoinToken.parse(head));
            assertThrows(ConfigException.class, () -> JoinToken.parse(altered));
        }
        assertEquals("got [redacted]", Secrets.ofProcess().redact("got " + text));
    }

    private void assertRefused(String reason, JoinToken token, int address, Instant now) {
        List<MemberRecord> before = List.copyOf(members.listed);
        String message = assertThrows(JoinRefusedException.class, () -> admit(token, "a", address, now))
                .getMessage();
        assertTrue(message.contains(reason), message);
        assertEquals(before, members.listed);
    }

    private JoinToken issue(long replacedId) throws IOException {
        return tokens.issue(url(1), NOW, TTL, replacedId, JoinRole.VOTER);
    }

    /** By a new instance, as after a restart. */
    private JoinAdmission.Plan admit(JoinToken token, String hostId, int address, Instant now) throws IOException {
        return new JoinAdmission(tokens, members)
                .admit(
                        new JoinAdmission.Applicant(token.secret(), hostId, "host", false, url(address), false, false),
                        now);
    }

    private static MemberRecord member(long id, String name, ListenUrl url) {
        return new MemberRecord(id, name, List.of(url.toString()), List.of());
    }

    private static ListenUrl url(int number) {
        return new ListenUrl("127.0.0." + number, 2380, ListenUrl.Scheme.HTTPS);
    }
}
