package io.stele.ctl.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.client.Alarm;
import io.stele.client.AlarmResult;
import io.stele.client.ClientContext;
import io.stele.client.Header;
import io.stele.client.SteleClient;
import io.stele.client.SteleException;
import io.stele.ctl.Ctl;
import io.stele.ctl.format.OutputFormat;
import io.stele.ctl.text.CliException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The output of the alarm, checksum, downgrade and snapshot commands, and the files that they leave. */
final class MaintenanceCommandsTest {
    @RegisterExtension
    static final Ctl CTL = new Ctl("--bcrypt-cost=4", "--quota-backend-bytes=1048576");

    @Test
    void shouldReportAnAlarmUntilItIsDisarmed() {
        assertEquals("", CTL.run(0, "alarm list"));
        assertTrue(CTL.run(0, "endpoint health").contains(" is healthy: "));
        assertThrows(
                SteleException.class,
                () -> IntStream.range(0, 100).forEach(i -> CTL.client().put("k" + i, "v".repeat(500_000))));
        String member = Long.toUnsignedString(CTL.client().get("k").header().memberId());
        String alarm = "memberID:" + member + " alarm:NOSPACE \n";
        while (CTL.run(0, "alarm list").isEmpty()) {
            LockSupport.parkNanos(1_000_000); // the alarm follows the refusal
        }
        assertEquals(alarm, CTL.run(0, "alarm list"));
        assertTrue(CTL.run(1, "endpoint health")
                .contains(" is unhealthy: failed to commit proposal: Active Alarm(s): NOSPACE \n"));
        assertEquals(alarm, CTL.run(0, "alarm disarm"));
        assertEquals("", CTL.run(0, "alarm list"));
        assertEquals("Error: alarm list command accepts no arguments\n", CTL.run(128, "alarm list x"));
        CTL.discard();
    }

    @Test
    void shouldNumberAlarmsAsEtcdDoes() {
        AlarmResult both = new AlarmResult(
                new Header(1, 2, 3, 4), List.of(new Alarm(7, Alarm.Kind.NOSPACE), new Alarm(8, Alarm.Kind.CORRUPT)));
        assertTrue(Ctl.print("json", format -> ((OutputFormat) format).alarms(both))
                .contains("\"alarms\":[{\"memberID\":7,\"alarm\":1},{\"memberID\":8,\"alarm\":2}]"));
    }

    @Test
    void shouldPrintTheChecksumOfEachEndpoint() {
        long revision = CTL.client().put("a", "b").header().revision();
        String both = CTL.run(0, "endpoint hashkv --endpoints=one:1,two:2");
        assertTrue(both.matches("one:1, (\\d+), " + revision + "\ntwo:2, \\1, " + revision + "\n"), both);
        assertTrue(CTL.run(0, "endpoint hashkv -w json")
                .endsWith("\"compact_revision\":-1,\"hash_revision\":" + revision + "}}]\n"));
        assertTrue(CTL.run(0, "endpoint hashkv --rev 1 -w fields").contains("\"HashRevision\" : 1\n"));
        assertTrue(CTL.run(0, "endpoint hashkv -w table").contains("|    ENDPOINT    | "));
        assertEquals(
                "Failed to get the hash of endpoint one:1"
                        + " (etcdserver: mvcc: required revision is a future revision)\n",
                CTL.run(1, "endpoint hashkv --rev 999 --endpoints one:1"));
    }

    @Test
    void shouldReportTheResultOfADowngrade() {
        assertTrue(CTL.run(1, "downgrade validate 3.6").contains("downgrade is not supported"));
        assertTrue(CTL.run(1, "downgrade enable 3.6").contains("downgrade is not supported"));
        assertEquals("Downgrade cancel success, cluster version 3.7.0\n", CTL.run(0, "downgrade cancel"));
        assertEquals("Error: TARGET_VERSION not provided\n", CTL.run(128, "downgrade enable"));
    }

    @Test
    @Tag("slow")
    void shouldGiveRootItsRoleBeforeItEnables() {
        CTL.run(0, "user add root:pw");
        assertEquals("Authentication Enabled\n", CTL.run(0, "auth enable"));
        try (SteleClient root = login("root", "pw")) {
            assertEquals(List.of("root"), root.auth().user("root").join().names());
            root.auth().disable().join();
        }
        assertEquals(
                "Authentication Status: false",
                CTL.run(0, "auth status").lines().findFirst().orElseThrow());
        CTL.discard();
    }

    @Test
    @Tag("slow")
    void shouldAskForAPasswordTwice() {
        assertEquals(
                "Password of a: Type password of a again for confirmation: User a created\n",
                CTL.run(0, "user add a", "one\none\n"));
        assertTrue(CTL.run(128, "user passwd a", "one\ntwo\n").endsWith("Error: given passwords are different\n"));
        assertTrue(CTL.run(128, "user passwd a", "\n").endsWith("Error: empty password\n"));
        assertTrue(CTL.run(128, "user passwd a", "").endsWith("Error: failed to ask password: EOF\n"));
        CTL.run(0, "user add root:pw");
        CTL.run(0, "auth enable");
        try (SteleClient user = login("a", "one")) {
            assertEquals(List.of(), user.auth().user("a").join().names());
        }
        CTL.discard();
    }

    @Test
    void shouldSaveACompleteSnapshot(@TempDir Path directory) throws IOException {
        for (String key : List.of("a", "b", "c")) {
            CTL.client().put(key, "v");
        }
        Path file = directory.resolve("saved");
        Files.writeString(directory.resolve("saved.part"), "left behind, for all to read");
        assertEquals("Snapshot saved at " + file + "\n", CTL.run(0, "snapshot save " + file));
        assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));

        String status = CTL.run(0, "snapshot status " + file + " -w json");
        assertTrue(status.contains("\"revision\":" + CTL.revision()) && status.contains("\"totalKey\":3"), status);
    }

    @Test
    void shouldLeaveNoFileAfterAnIncompleteSnapshot(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("saved");
        CTL.run(0, "snapshot save " + file);
        byte[] snapshot = Files.readAllBytes(file);
        snapshot[snapshot.length - 1] ^= 1;
        Files.delete(file);
        CliException refused = assertThrows(
                CliException.class,
                () -> MaintenanceCommands.publish(file, unfinished -> Files.write(unfinished, snapshot)));
        assertEquals(CliException.ERROR, refused.exitCode());
        assertEquals(
                "Error: snapshot must be requested to one selected node, not multiple a b\n",
                CTL.run(128, "snapshot save " + file + " --endpoints a,b"));
        try (Stream<Path> left = Files.list(directory)) {
            assertEquals(0, left.count());
        }
        Files.write(file, snapshot);
        assertTrue(CTL.run(1, "snapshot status " + file).startsWith("Error: "));
        assertEquals("Error: snapshot status expects one argument\n", CTL.run(128, "snapshot status"));
    }

    @Test
    void shouldKeepAnEtcdSnapshotOnlyIfItsHashMatches(@TempDir Path directory) throws Exception {
        byte[] database = ByteBuffer.allocate(100_000).putInt(16, 0xEDDA0CED).array();
        byte[] hash = MessageDigest.getInstance("SHA-256").digest(database);
        byte[] snapshot = ByteBuffer.allocate(database.length + hash.length)
                .put(database)
                .put(hash)
                .array();
        Path file = directory.resolve("saved");
        MaintenanceCommands.publish(file, unfinished -> Files.write(unfinished, snapshot));
        assertEquals(snapshot.length, Files.size(file));
        snapshot[70_000]++;
        assertThrows(
                CliException.class,
                () -> MaintenanceCommands.publish(file, unfinished -> Files.write(unfinished, snapshot)));
    }

    @Test
    void shouldSayWhyASnapshotCannotBeWritten(@TempDir Path directory) {
        Path file = directory.resolve("absent").resolve("saved");
        assertEquals(
                "Error: cannot write " + file + ".part: No such file or directory\n",
                CTL.run(CliException.IO, "snapshot save " + file));
    }

    private static SteleClient login(String user, String password) {
        return SteleClient.connect(new ClientContext()
                .endpoints(CTL.server().endpoints())
                .connectTimeout(Duration.ofMinutes(1))
                .credentials(user, password));
    }
}
