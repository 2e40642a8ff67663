package io.stele.backup.etcd;

import static io.stele.backup.etcd.EtcdFiles.get;
import static io.stele.backup.etcd.EtcdFiles.load;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.machine.FeatureLevel;
import io.stele.machine.MachineFixture;
import io.stele.machine.model.Reply;
import io.stele.machine.model.Request;
import io.stele.machine.record.AuthRecord;
import io.stele.machine.record.MachineLimits;
import io.stele.protocol.snapshot.SnapshotException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The fixture was saved from etcd 3.4.16 after these commands, by revision:
 *
 * <pre>
 *   2 put gone   3, 4 put old   5 del gone   6 put again, compact 6   7 del again   8 put again
 *   9 to 48 put hot   49 put large (10,000 bytes)   50 txn: put app/a, put app/b, del old   51 put leased (lease 77)
 *   role reader (read app/), users alice (reader), service (no password) and root, auth enable
 * </pre>
 */
class EtcdSnapshotTest {
    private static final long SEED = 1;
    private static final int PAGE_LENGTH = 4096;

    private Path file;
    private byte[] original;

    @BeforeEach
    void unpack(@TempDir Path directory) throws IOException {
        original = EtcdFiles.savedByEtcd();
        file = Files.write(directory.resolve("etcd.db"), original);
    }

    @Test
    void shouldKeepKeysAndHistory() {
        try (MachineFixture state = load(file, true)) {
            assertEquals(51, state.machine().revision());
            assertEquals(6, state.machine().keyCount());
            assertEquals(List.of(new Reply.Pair("old", "2", 3, 4, 2, 0)), get(state, "old", 49));
            assertEquals(List.of(), get(state, "old", 50));
            assertEquals(List.of(), get(state, "again", 7));
            assertEquals(List.of(new Reply.Pair("again", "2", 8, 8, 1, 0)), get(state, "again", 0));
            assertEquals(List.of(new Reply.Pair("app/b", "", 50, 50, 1, 0)), get(state, "app/b", 0));
            assertEquals("0".repeat(10_000), get(state, "large", 0).get(0).value());
            for (int i = 1; i <= 40; i++) {
                Reply.Pair expected = new Reply.Pair("hot", i + " " + "0".repeat(200), 9, 8 + i, i, 0);
                assertEquals(List.of(expected), get(state, "hot", 8 + i));
            }
            assertInstanceOf(Reply.Refusal.class, state.ask(Request.rangeAt("old", "", 5)));
        }
    }

    @Test
    void shouldKeepUsersRolesAndTheAuthSetting() throws IOException {
        try (MachineFixture state = load(file, true)) {
            var auth = state.machine().auth();
            assertTrue(auth.isEnabled());
            assertEquals(FeatureLevel.AUTH, state.machine().featureLevel());
            AuthRecord.User alice = auth.user(bytes("alice"));
            assertTrue(alice.hasRole(bytes("reader")) && !alice.hasRole(bytes("root")));
            assertTrue(text(alice.passwordHash).matches("\\$2a\\$04\\$.{53}"));
            assertTrue(auth.user(bytes("service")).hasNoPassword);
        }
        try (FileChannel channel = FileChannel.open(file)) {
            assertTrue(readAll(channel).contains("reader 0 app/ app0"));
        }
    }

    @Test
    void shouldWriteRevokeAndCompactAfterwards() throws IOException {
        patch("authEnabled\1", "authEnabled\0");
        try (MachineFixture state = load(file, false)) {
            assertEquals(100_000, state.machine().leases().ttl(77));
            state.ask(Request.put("hot", "new"));
            state.ask(new Request.LeaseRevoke(77));
            assertEquals(new Reply.Compact(53), state.ask(new Request.Compact(53)));
            state.settle();
            state.check();
            assertEquals(List.of(new Reply.Pair("hot", "new", 9, 52, 41, 0)), get(state, "hot", 0));
            assertEquals(List.of(), get(state, "leased", 0));
        }
    }

    @Test
    void shouldFinishACompactionThatEtcdOnlyScheduled() throws IOException {
        String setting = "scheduledCompactRev" + "\0".repeat(7);
        patch(setting + (char) 6, setting + (char) 60);
        try (MachineFixture state = load(file, false)) {
            assertEquals(60, state.machine().revision());
            assertTrue(state.machine().isPhysicallyCompacted(60));
            assertEquals(6, state.machine().keyCount());
        }
    }

    @Test
    void shouldKeepAKeyWhoseLeaseIsMissing() throws IOException {
        patch("*\00110" + (char) 77, "*\00110" + (char) 78); // value "1", then the lease field
        try (MachineFixture state = load(file, false)) {
            assertEquals(78, get(state, "leased", 0).get(0).lease());
            assertEquals(MachineLimits.LEASE_TTL_MAX, state.machine().leases().ttl(78));
        }
    }

    @Test
    void shouldNameTheProblemWithAFile() throws IOException {
        patch("app/a", "app/x");
        assertRefused("SHA-256 does not match");
        Files.write(file, Arrays.copyOf(original, original.length - 32));
        assertRefused("--skip-hash-check");
        Files.write(file, Arrays.copyOf(original, 3 * PAGE_LENGTH));
        assertRefused("truncated");
    }

    @Test
    void shouldReadOrRefuseRandomDamage() throws IOException {
        SplittableRandom random = new SplittableRandom(SEED);
        int rounds = Integer.getInteger("stele.fuzz.rounds", 500);
        int refused = 0;
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            for (int round = 0; round < rounds; round++) {
                byte[] damaged = original.clone();
                for (int i = random.nextInt(4); i >= 0; i--) {
                    int page = random.nextInt(original.length / PAGE_LENGTH);
                    int offset = random.nextInt(PAGE_LENGTH >> random.nextInt(8)); // favours headers
                    damaged[page * PAGE_LENGTH + offset] = (byte) random.nextInt(256 >> random.nextInt(8));
                }
                channel.write(ByteBuffer.wrap(damaged), 0);
                try {
                    readAll(channel);
                } catch (SnapshotException e) {
                    assertTrue(e.getMessage().startsWith(file + " is damaged: "), e.getMessage());
                    refused++;
                } catch (RuntimeException e) {
                    throw new AssertionError("seed " + SEED + ", round " + round, e);
                }
            }
        }
        assertTrue(refused > rounds / 4 && refused < rounds, refused + " refused");
    }

    private List<Object> readAll(FileChannel channel) throws IOException {
        EtcdDatabase database = new EtcdDatabase(new BoltFile(file, channel));
        List<Object> all = new ArrayList<>(List.of(database.isAuthEnabled(), database.authRevision()));
        database.versions(all::add);
        database.leases(all::add);
        database.users((name, user) -> all.add(user));
        database.roles((name, role) -> role.permissions.forEach(
                p -> all.add(text(name) + " " + p.type() + " " + text(p.key()) + " " + text(p.rangeEnd()))));
        return all;
    }

    private void assertRefused(String cause) {
        String message =
                assertThrows(SnapshotException.class, () -> load(file, true)).getMessage();
        assertTrue(message.contains(cause), message);
    }

    private void patch(String from, String to) throws IOException {
        assertTrue(text(original).contains(from));
        Files.write(file, bytes(text(original).replace(from, to)));
    }

    private static byte[] bytes(String text) {
        return text.getBytes(ISO_8859_1);
    }

    private static String text(byte[] bytes) {
        return new String(bytes, ISO_8859_1);
    }
}
