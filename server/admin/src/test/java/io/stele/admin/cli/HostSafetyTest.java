package io.stele.admin.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.stele.admin.ExitCode;
import io.stele.admin.files.OtherUsers;
import io.stele.admin.files.Owner;
import io.stele.admin.host.ClusterCa;
import io.stele.admin.host.HostDirectory;
import io.stele.admin.host.HostPorts;
import io.stele.admin.host.HostSettings;
import io.stele.settings.InitialMember;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the commands must leave alone on a host that is set up. No member runs. */
class HostSafetyTest {
    private static final int SERVICE_ID = 54_321;

    @TempDir
    Path path;

    private HostDirectory host;
    private Path file;

    @BeforeEach
    void setUp() throws IOException {
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(Owner.PUBLIC_DIRECTORY));
        file = path.resolve("stele.yaml");
        host = new HostDirectory(Files.createDirectory(path.resolve("host")));
        HostSettings settings = new HostSettings(file);
        settings.put("name", "m1");
        settings.put("data-dir", create("data/superblock").getParent());
        settings.completeAt("127.0.0.1", HostPorts.free(), host);
        Files.writeString(file, settings.text().text());
        host.beginSetUp(HostDirectory.SET_UP_BY_INIT);
        ClusterCa.install(host, ClusterCa.Authority.create(Instant.now()));
        host.saveMembers(List.of(new InitialMember("m1", List.of(settings.peerUrl()))));
    }

    @Test
    void shouldGiveTheServiceOnlyTheMembersFiles() throws IOException {
        giveToService(host.path());
        Path own = create("data/before-restore-1/pages");
        Path foreign = create("data/postgres/table");
        Path lock = create("packages/lock");
        create("packages/status");
        Files.writeString(file, "wal-dir: " + lock.getParent() + "\n", StandardOpenOption.APPEND);

        run(0, "configure");

        assertEquals(SERVICE_ID, Files.getAttribute(own, "unix:uid"));
        for (Path other : List.of(foreign, path.resolve("data"), lock, lock.getParent())) {
            assertEquals(0, Files.getAttribute(other, "unix:uid"), other.toString());
        }
    }

    @Test
    void shouldRepairNothingAtTheStartFromSettingsThatTheServiceCanWrite() throws IOException {
        giveToService(host.path());
        giveToService(file);
        Files.writeString(file, "backup-dir: " + path.resolve("new") + "\n", StandardOpenOption.APPEND);

        assertTrue(run(0, "configure", "--before-start").contains("can change " + file));

        assertFalse(Files.exists(path.resolve("new")));
    }

    @Test
    void shouldRefuseAHostThatTheServiceCannotReach() throws IOException {
        giveToService(host.path());
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(Owner.PRIVATE_DIRECTORY));

        assertTrue(run(1, "reset").contains("do not reach " + path));

        assertTrue(Files.exists(path.resolve("data/superblock")));
    }

    @Test
    void shouldSayWhereAResetHasPutTheData() throws IOException {
        create("data/before-restore-1/pages");
        Path aside = path.resolve("data/before-restore-2");

        String output = run(0, "reset");

        assertTrue(output.contains(aside.toString()), output);
        assertTrue(Files.exists(aside.resolve("superblock")));
    }

    @Test
    void shouldDeleteNothingThroughALink() throws IOException {
        Path foreign = create("other/file");
        Files.createSymbolicLink(path.resolve("data/restoring"), foreign.getParent());

        run(0, "reset");

        assertTrue(Files.exists(foreign));
    }

    @Test
    void shouldWriteNoTokenThroughALink() throws IOException {
        Path other = Files.createDirectory(path.resolve("other"));
        Files.createSymbolicLink(host.path().resolve("tokens"), other);

        run(1, "token");

        assertEquals(List.of(), Owner.entries(other));
    }

    @Test
    void shouldKeepTheKeyOfAnEarlierCa() throws IOException {
        String key = Files.readString(host.caKey());
        ClusterCa.Authority next = ClusterCa.Authority.create(Instant.now());

        ClusterCa.install(host, next);
        ClusterCa.install(host, next);

        assertEquals(key, Files.readString(host.path().resolve("before-reset-1/ca.key")));
        assertFalse(Files.exists(host.path().resolve("before-reset-2")));
    }

    @Test
    void shouldNotReportAResetOfAHostThatHasLostItsSettings() throws IOException {
        Files.delete(file);

        assertTrue(run(1, "reset").contains("belongs to a cluster"));

        run(0, "configure", "--no-start");
        run(0, "reset");
        assertFalse(host.isSetUp());
    }

    @Test
    void shouldNotUnsetTheDirectoryThatHasTheWal() throws IOException {
        Path wal = create("log/wal.headers").getParent();
        Files.writeString(file, "wal-dir: " + wal + "\n", StandardOpenOption.APPEND);

        run(ExitCode.USAGE, "configure", "--set=wal-dir=");

        assertTrue(Files.readString(file).contains(wal.toString()));
    }

    @Test
    void shouldKeepTheOperatorsEndpointInTheContext() throws IOException {
        Files.writeString(host.path().resolve("names"), "lb.test\n");
        for (String name : List.of("lb.test", "a.zone.test", "[fd00::1]")) {
            String line = "endpoints: https://" + name + ":2379";
            Files.writeString(host.context(), line);

            run(0, "configure", "--san=*.zone.test,fd00::1");

            assertEquals(line, Files.readAllLines(host.context()).get(0));
        }
    }

    @Test
    void shouldMoveTheContextToANewPortOfAnAddressThatIsAlsoAFurtherName() throws IOException {
        run(0, "configure", "--san=127.0.0.1");
        int port = HostPorts.free();

        run(0, "configure", "--port=" + port);

        assertEquals(
                "endpoints: https://127.0.0.1:" + port,
                Files.readAllLines(host.context()).get(0));
    }

    @Test
    void shouldLeaveAWalDirectoryWithinTheDataDirectoryInPlace() throws IOException {
        Path wal = create("data/wal/wal.headers").getParent();
        Files.writeString(file, "wal-dir: " + wal + "\n", StandardOpenOption.APPEND);

        run(0, "reset");

        assertTrue(Files.exists(wal.resolve("before-restore-1/wal.headers")));
    }

    private static void giveToService(Path given) throws IOException {
        assumeTrue(OtherUsers.areAvailable(), OtherUsers.REQUIREMENT);
        Files.setAttribute(given, "unix:uid", SERVICE_ID);
    }

    private Path create(String name) throws IOException {
        Files.createDirectories(path.resolve(name).getParent());
        return Files.createFile(path.resolve(name));
    }

    private String run(int exitCode, String... command) {
        List<String> arguments = new ArrayList<>(List.of(command));
        arguments.add("--config-file=" + file);
        StringWriter output = new StringWriter();
        PrintWriter out = new PrintWriter(output);
        assertEquals(
                exitCode,
                Main.run(Main.commandLine(arguments).setOut(out).setErr(out), arguments.toArray(String[]::new)),
                output::toString);
        return output.toString();
    }
}
