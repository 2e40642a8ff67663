package io.stele.admin.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.admin.ExitCode;
import io.stele.admin.files.OtherUsers;
import io.stele.admin.files.Owner;
import io.stele.admin.host.Host;
import io.stele.admin.host.HostPorts;
import io.stele.admin.host.LocalAdmin;
import io.stele.admin.setup.ClusterSettings;
import io.stele.server.Server;
import io.stele.server.config.ConfigText;
import io.stele.server.config.LaunchSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Hosts join a running member that has a backup, keys and stricter TLS. Its files are in its host directory. */
@Tag("slow")
class JoinSettingsTest {
    private static final Map<String, String> VALUES = Map.of(
            "backup-compress",
            "true",
            "backup-retention",
            "72h",
            "tls-min-version",
            "TLS1.3",
            "peer-cert-allowed-cn",
            "old,stele-member",
            "peer-skip-client-san-verification",
            "true",
            "max-learners",
            "6",
            "election-timeout",
            "2000",
            "bcrypt-cost",
            "5");

    @TempDir
    static Path base;

    private static Host first;
    private static RunningHost running;
    private static Server server;

    @BeforeAll
    static void startCluster() throws IOException {
        Files.setPosixFilePermissions(base, PosixFilePermissions.fromString(Owner.PUBLIC_DIRECTORY));
        setUp("m1", "init --set=listen-metrics-urls= --set=leader-priority=3").succeeded();
        Path files = base.resolve("m1/host");
        CommandRun.of(files, "backup key create ~/backup.key").succeeded();
        Path config = base.resolve("m1/stele.yaml");
        Path limits = Files.writeString(
                files.resolve("limits"), "# more than one message\n".repeat(4_000) + "default: {watches: 9}\n");
        Files.writeString(
                config,
                ConfigText.read(config)
                        .with(VALUES)
                        .with(Map.of(
                                "backup-dir", base.resolve("backup").toString(),
                                "backup-key-file", files.resolve("backup.key").toString(),
                                "user-limits-file", limits.toString(),
                                "trusted-ca-file",
                                        Files.copy(files.resolve("ca.crt"), files.resolve("bundle"))
                                                .toString(),
                                "auth-token",
                                        "jwt,sign-method=HS256,priv-key="
                                                + Files.writeString(files.resolve("jwt"), "k".repeat(40))))
                        .text());
        first = host("m1");
        running = new RunningHost(first);
        server = Main.launch(first.config(), new LaunchSettings());
        running.onLaunched(server.node());
    }

    @AfterAll
    static void stopCluster() {
        CloseHelper.closeAll(server, running);
    }

    @Test
    void shouldGetTheSettingsWithTheirFilesAndNoticeALaterDifference() throws IOException {
        Path earlier = Files.createDirectories(base.resolve("all/host/cluster")).resolve("backup-key-file");
        Files.writeString(earlier, "of an earlier cluster");
        String output = setUp("all", joinCommand()).succeeded();
        assertFalse(output.contains("lack") || output.contains("differs"), output);
        Host joined = host("all");
        VALUES.forEach((flag, value) -> assertEquals(value, joined.flag(flag), flag));
        assertEquals(first.flag("backup-dir"), joined.flag("backup-dir"));
        assertNotEquals(first.flag("leader-priority"), joined.flag("leader-priority"));
        assertEquals(joined.directory().caCertificate().toString(), joined.flag("peer-trusted-ca-file"));
        for (String flag : List.of("backup-key-file", "user-limits-file", "trusted-ca-file", "auth-token")) {
            Path copy = fileOf(joined, flag);
            assertEquals(earlier.getParent(), copy.getParent());
            assertEquals(-1, Files.mismatch(fileOf(first, flag), copy), flag);
            assertEquals(Owner.PRIVATE, PosixFilePermissions.toString(Files.getPosixFilePermissions(copy)));
        }
        assertEquals("of an earlier cluster", Files.readString(earlier));

        CommandRun.of(fileOf(joined, "backup-key-file"), "backup key add ~").succeeded();
        List<String> differences = ClusterSettings.differences(joined);
        assertEquals(1, differences.size(), differences.toString());
        assertTrue(differences.get(0).startsWith("backup-key-file differs"), differences.toString());
    }

    @Test
    void shouldKeepItsOwnSettingsAndSayThatTheyDiffer() throws IOException {
        if (OtherUsers.areAvailable()) {
            Files.setAttribute(Files.createDirectory(base.resolve("own")), "unix:uid", 54_321);
        }
        String output = setUp("own", joinCommand() + " --set=backup-dir= --set=bcrypt-cost=6")
                .succeeded();
        assertTrue(output.contains("backup-dir differs") && output.contains("bcrypt-cost differs"), output);
        assertEquals("", host("own").flag("backup-key-file"));
        assertEquals("6", host("own").flag("bcrypt-cost"));
        assertEquals(Files.getOwner(base.resolve("own")), Files.getOwner(fileOf(host("own"), "auth-token")));
    }

    @Test
    void shouldSayWhichFileItLacksBeforeTheClusterChanges() throws IOException {
        int memberCount = new LocalAdmin(first).list().size();
        String command = joinCommand();
        Path hidden = Files.move(fileOf(first, "auth-token"), base.resolve("hidden"));
        CommandRun join = setUp("lacking", command);
        Files.move(hidden, fileOf(first, "auth-token"));
        assertEquals(ExitCode.USAGE, join.exitCode(), join.output());
        assertTrue(join.output().contains("lacks the cluster's auth-token-priv-key"), join.output());
        assertEquals(memberCount, new LocalAdmin(first).list().size());
    }

    @Test
    void shouldBindTheTokenToTheHostThatGotTheKeys() throws IOException {
        String command = joinCommand();
        CommandRun failed = setUp("failing", command + " --set=client-crl-file=~/m1/host/members");
        assertNotEquals(0, failed.exitCode(), failed.output());
        String output = setUp("other", command).output();
        assertTrue(output.contains("already used, by failing"), output);
    }

    private static Path fileOf(Host host, String flag) {
        return Path.of(host.flag(flag).replaceFirst(".*priv-key=", ""));
    }

    private static String joinCommand() {
        return CommandRun.of(base, "token --config-file=~/m1/stele.yaml")
                .succeeded()
                .strip()
                .replaceFirst("(?s).* ", "join ");
    }

    private static CommandRun setUp(String name, String command) throws IOException {
        Files.createDirectories(base.resolve(name));
        return CommandRun.of(
                base,
                command + " --address=127.0.0.1 --ignore-checks=disk,clock --set=wal-segment-bytes=8388608"
                        + " --config-file=~/" + name + "/stele.yaml --name=" + name + " --port=" + HostPorts.free());
    }

    private static Host host(String name) {
        return HostFile.hostOf(HostFile.parse(
                List.of(), ConfigText.read(base.resolve(name + "/stele.yaml")).defaults()));
    }
}
