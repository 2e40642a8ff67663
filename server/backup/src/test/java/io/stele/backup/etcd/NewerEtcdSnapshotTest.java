package io.stele.backup.etcd;

import static io.stele.backup.etcd.EtcdFiles.get;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.CodedOutputStream;
import io.stele.machine.MachineFixture;
import io.stele.machine.model.Reply;
import io.stele.machine.model.Request;
import io.stele.protocol.snapshot.SnapshotException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Files written by the test after the storage schema of etcd 3.6 and 3.7. To 3.4 it adds the meta keys term, confState
 * and storageVersion and the downgrade record, and it keeps a tombstone at the compact revision.
 */
public class NewerEtcdSnapshotTest {
    private static final long LEASE = -5;

    @TempDir
    Path directory;

    /** The version is empty in the middle of an upgrade. Pages are as long as those of the host's memory. */
    @ParameterizedTest
    @CsvSource({"3.6.0, 4096", "3.7.0, 16384", "3.7.0, 65536", "3.5.0, 4096", "'', 4096"})
    void shouldReadTheSchema(String version, int pageLength) throws Exception {
        try (MachineFixture state = load(database(version, pageLength))) {
            assertEquals(30, state.machine().revision());
            assertEquals(5, state.machine().compactRevision());
            assertInstanceOf(Reply.Refusal.class, state.ask(Request.rangeAt("kept", "", 4)));
            assertEquals(List.of(new Reply.Pair("kept", "old", 2, 3, 2, LEASE)), get(state, "kept", 5));
            assertEquals(List.of(), get(state, "gone", 5));
            assertEquals(List.of(new Reply.Pair("hot", "v".repeat(2000), 6, 20, 15, 0)), get(state, "hot", 20));
            assertEquals(600, state.machine().leases().ttl(LEASE));
            assertTrue(state.machine().auth().user(text("root")).hasRole(text("root")));
            assertTrue(state.machine().auth().user(text("service")).hasNoPassword);
        }
    }

    @Test
    void shouldContinueAtARevisionThatEtcdutlBumped() throws Exception {
        GeneratedBoltFile file = database("3.6.0", 4096)
                .put("key", revision(1030), new byte[0])
                .put("meta", "scheduledCompactRev", revision(1030));
        try (MachineFixture state = load(file)) {
            assertEquals(1030, state.machine().revision());
            assertEquals(1030, state.machine().compactRevision());
            assertEquals(2, state.machine().keyCount());
        }
    }

    @Test
    void shouldRefuseALaterSchema() throws Exception {
        GeneratedBoltFile file = database("3.8.0", 4096);
        String message = assertThrows(SnapshotException.class, () -> load(file)).getMessage();
        assertTrue(message.contains("storage version 3.8.0"), message);
    }

    /** A snapshot of etcd 3.7 with one more key, whose value has this length. */
    public static byte[] withValueOf(int length) throws Exception {
        GeneratedBoltFile database = database("3.7.0", 4096);
        database.put("key", revision(31), proto("long", 31L, 31L, 1L, new byte[length]));
        return database.toSnapshot();
    }

    private static GeneratedBoltFile database(String version, int pageLength) throws IOException {
        GeneratedBoltFile file = new GeneratedBoltFile(
                pageLength, "alarm auth authRoles authUsers cluster key lease members members_removed meta".split(" "));
        file.put("meta", "storageVersion", text(version))
                .put("meta", "consistent_index", number(99))
                .put("meta", "term", number(2))
                .put("meta", "confState", text("{\"voters\":[10],\"auto_leave\":false}"))
                .put("meta", "scheduledCompactRev", revision(5))
                .put("meta", "finishedCompactRev", revision(5))
                .put("cluster", "clusterVersion", text("3.6.0"))
                .put("cluster", "downgrade", text("{\"target-version\":\"\",\"enabled\":false}"))
                .put("members", "a", text("{\"id\":10,\"peerURLs\":[\"http://localhost:2380\"],\"name\":\"a\"}"))
                .put("members_removed", "b", text("removed"))
                .put("alarm", proto(10L, 1L), new byte[0])
                .put("lease", number(LEASE), proto(LEASE, 600L, 450L))
                .put("auth", "authRevision", number(4))
                .put("authRoles", "root", proto("root"))
                .put("authUsers", "root", proto("root", "hash", "root", new byte[0]))
                .put("authUsers", "service", proto("service", null, null, proto(1L)));
        byte[] tombstone = Arrays.copyOf(revision(5), revision(5).length + 1);
        tombstone[tombstone.length - 1] = 't';
        file.put("key", revision(3), proto("kept", 2L, 3L, 2L, "old", LEASE)).put("key", tombstone, proto("gone"));
        for (long main = 6; main <= 30; main++) {
            file.put("key", revision(main), proto("hot", 6L, main, main - 5, "v".repeat(100 * (int) main)));
        }
        return file;
    }

    private MachineFixture load(GeneratedBoltFile database) throws Exception {
        return EtcdFiles.load(Files.write(directory.resolve("etcd.db"), database.toSnapshot()), true);
    }

    /** A message with the fields 1, 2 and so on; null leaves one out. */
    private static byte[] proto(Object... fields) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        CodedOutputStream out = CodedOutputStream.newInstance(bytes);
        for (int i = 0; i < fields.length; i++) {
            if (fields[i] instanceof Long number) {
                out.writeInt64(i + 1, number);
            } else if (fields[i] != null) {
                out.writeByteArray(i + 1, fields[i] instanceof String string ? text(string) : (byte[]) fields[i]);
            }
        }
        out.flush();
        return bytes.toByteArray();
    }

    private static byte[] revision(long main) {
        return ByteBuffer.allocate(17).putLong(main).put((byte) '_').array();
    }

    private static byte[] number(long value) {
        return ByteBuffer.allocate(Long.BYTES).putLong(value).array();
    }

    private static byte[] text(String text) {
        return text.getBytes(UTF_8);
    }
}
