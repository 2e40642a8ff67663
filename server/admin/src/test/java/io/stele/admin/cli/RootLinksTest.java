package io.stele.admin.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.admin.files.OtherUsers;
import io.stele.admin.host.HostPorts;
import io.stele.protocol.DirectoryTree;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Root runs each command while a name in the service's directory {@code s} is a link into {@code vault}. The rule:
 * nothing in the vault changes, and nothing from it reaches the output or the service. {@code private} has root's
 * inputs.
 */
@Tag("slow")
@EnabledIf(value = "io.stele.admin.files.OtherUsers#areAvailable", disabledReason = OtherUsers.REQUIREMENT)
class RootLinksTest {
    private static final int SERVICE_ID = 54_321;
    private static final String SECRET = "only-root-may-read-this";
    private static final int SEARCHED_BYTES = 64 * 1024;

    @TempDir
    static Path base;

    @BeforeAll
    static void createHost() throws IOException {
        chmod(base, "rwxr-xr-x");
        chmod(Files.createDirectory(base.resolve("private")), "rwx------");
        try (BackedUpMember member = new BackedUpMember(base.resolve("private"), 1)) {
            member.isEncrypted = true;
            member.start();
            member.write(3, 10);
            assertTrue(member.runUntilHealthy(60_000));
        }
        run("backup extract ~/private/snap --backup-dir=~/private/backup --backup-key-file=~/private/key")
                .succeeded();
        Path service = Files.createDirectory(base.resolve("s"));
        for (String name : List.of("backup", "key", "snap")) {
            copy(base.resolve("private/" + name), service.resolve(name));
        }
        Files.createDirectory(service.resolve("out"));
        give(service, SERVICE_ID);
        run("init HOST --name=m1 --address=127.0.0.1 --ignore-checks=disk --set=wal-segment-bytes=8388608"
                        + " --set=wal-dir=~/s/wal --port=" + HostPorts.free())
                .succeeded();
        Files.deleteIfExists(service.resolve("data/ballast"));
        Files.move(service, base.resolve("template"));
    }

    @BeforeEach
    void renewHost() throws IOException {
        DirectoryTree.delete(base.resolve("s"));
        DirectoryTree.delete(base.resolve("vault"));
        copy(base.resolve("template"), base.resolve("s"));
        chmod(Files.createDirectory(base.resolve("vault")), "rwxr-xr-x");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "check ~/s/data | data data/lock data/pages data/separate-wal wal wal/lock",
                "reset HOST --force | data data/lock wal host host/.lock",
                "restore HOST --allow-auth-disabled --snapshot ~/private/snap | data data/lock host/members",
                "recover HOST | host host/members host/recover-request",
                "init HOST | host/tokens host/setup",
                "configure HOST | stele.yaml host/names host/context host/admin.key data/superblock",
                "token HOST | host/.certificates host/ca.key",
                "snapshot restore ~/private/snap --set-aside --allow-auth-disabled --data-dir=~/s/data"
                        + " | data data/lock",
                "snapshot restore ~/private/snap --data-dir=~/s/out/a/b | out",
                "snapshot restore ~/private/snap --data-dir=~/s/new --wal-dir=~/s/out | out",
                "snapshot salvage ~/s/data/pages ~/s/out/file | out data/pages",
                "snapshot convert ~/s/snap ~/s/out/file --format=etcd | out",
                "backup restore BACKUP --set-aside --data-dir=~/s/data | data data/lock",
                "backup extract ~/s/out/file BACKUP | out",
                "backup verify BACKUP --work-dir=~/s/out | out",
                "backup key create ~/s/out/key | out"
            })
    void shouldNeitherChangeNorRevealAFileOfRoot(String command, String names) throws IOException {
        for (String name : names.split(" ", -1)) {
            for (boolean isHard : kindsFor(name)) {
                Path target = moveBehindLink(name, isHard);
                if (Files.isRegularFile(target)) {
                    Files.writeString(target, SECRET + "\n");
                }
                Map<Path, String> before = vault();
                String output = run(command).output();
                String situation = name + (isHard ? " is a hard link: " : " is a symbolic link: ") + output;
                assertEquals(before, vault(), situation);
                assertFalse(output.contains(SECRET), situation);
                for (Path file : tree(base.resolve("s"))) {
                    if (Files.isRegularFile(file, NOFOLLOW_LINKS) && !Files.isSameFile(file, target)) {
                        try (InputStream in = Files.newInputStream(file)) {
                            assertFalse(
                                    new String(in.readNBytes(SEARCHED_BYTES), ISO_8859_1).contains(SECRET),
                                    file + situation);
                        }
                    }
                }
            }
        }
    }

    /** The files behind these links are valid, so a command that followed the link would succeed. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "snapshot status ~/s/snap | snap",
                "snapshot restore ~/s/snap --data-dir=~/s/out | snap",
                "snapshot convert ~/s/snap ~/s/out/file --format=etcd | snap",
                "backup list BACKUP --retry-timeout=0 | backup",
                "backup list BACKUP | key",
                "backup key rotate ~/s/key | key",
                "token HOST | host/ca.key"
            })
    void shouldNotUseAFileOfRootAsInput(String command, String name) throws IOException {
        run(command).succeeded();
        for (boolean isHard : kindsFor(name)) {
            moveBehindLink(name, isHard);
            assertNotEquals(0, run(command).exitCode(), "hard link: " + isHard);
        }
    }

    @Test
    void shouldNameTheLinkAndTheUser() throws IOException {
        give(base.resolve("template/data"), SERVICE_ID);
        Map<String, String> commands =
                Map.of("check ~/s/data", "data/lock", "import-etcd --endpoint=unused --data-dir=~/s/out", "out");
        for (Map.Entry<String, String> command : commands.entrySet()) {
            // A symbolic link as the lock has an error of its own.
            moveBehindLink(command.getValue(), command.getValue().endsWith("lock"));
            String output = run(command.getKey()).output();
            assertTrue(
                    output.contains(
                            "user " + SERVICE_ID + ", who may not use " + base.resolve("s/" + command.getValue())),
                    output);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "restore HOST --allow-auth-disabled --snapshot ~/private/snap",
        "restore HOST --allow-auth-disabled --snapshot ~/s/snap",
        "restore HOST --allow-auth-disabled -- --backup-dir=~/private/backup --backup-key-file=~/private/key",
        "backup restore BACKUP --allow-auth-disabled --set-aside --data-dir=~/s/data --wal-dir=~/vault/wal"
    })
    void shouldRestoreForTheServiceWhatOnlyRootCanRead(String command) throws IOException {
        for (String input : List.of("snap", "backup", "key")) {
            give(base.resolve("s/" + input), 0);
        }
        run(command).succeeded();
        for (Path file : tree(base.resolve("s/data"))) {
            assertEquals(SERVICE_ID, Files.getAttribute(file, "unix:uid"), file.toString());
        }
        run("check ~/s/data").succeeded();
    }

    @Test
    void shouldCheckCopiesThatTheServiceCannotReach() throws IOException {
        run("snapshot restore ~/s/snap --data-dir=~/s/out").succeeded();
        Files.move(base.resolve("s/out"), base.resolve("private/copy"));
        run("check ~/private/copy").succeeded();
        give(Files.move(base.resolve("private/copy"), base.resolve("s/copy")), 0);
        run("check ~/s/copy").succeeded();
    }

    /** As after {@code cp -a} into {@code /root}. */
    @ParameterizedTest
    @CsvSource({
        "snapshot status ~/closed/s/snap",
        "snapshot restore ~/closed/s/snap --data-dir=~/closed/s/out",
        "snapshot convert ~/private/snap ~/closed/s/out/file --format=etcd",
        "snapshot salvage ~/private/pages ~/closed/s/out/file",
        "backup extract ~/closed/s/out/file --backup-dir=~/closed/s/backup --backup-key-file=~/closed/s/key",
        "backup key add ~/closed/s/key"
    })
    void shouldWorkInACopyBelowAClosedDirectory(String command) throws IOException {
        DirectoryTree.delete(base.resolve("closed"));
        chmod(Files.createDirectory(base.resolve("closed")), "rwx------");
        Files.move(base.resolve("s/data/pages"), base.resolve("private/pages"), StandardCopyOption.REPLACE_EXISTING);
        give(base.resolve("private/pages"), 0);
        Files.move(base.resolve("s"), base.resolve("closed/s"));
        run(command).succeeded();
    }

    private static List<Boolean> kindsFor(String name) {
        return Files.isDirectory(base.resolve("template/" + name)) ? List.of(false) : List.of(false, true);
    }

    private Path moveBehindLink(String name, boolean isHard) throws IOException {
        renewHost();
        Path link = base.resolve("s/" + name);
        Path target = Files.move(Files.exists(link) ? link : Files.createFile(link), base.resolve("vault/target"));
        give(target, 0);
        if (isHard) {
            Files.createLink(link, target);
        } else {
            Files.setAttribute(Files.createSymbolicLink(link, target), "unix:uid", SERVICE_ID, NOFOLLOW_LINKS);
        }
        return target;
    }

    /** The group stays root's, and may write, so a command must leave that group too. */
    private static void give(Path top, int uid) throws IOException {
        for (Path file : tree(top)) {
            Files.setAttribute(file, "unix:uid", uid);
            Files.setAttribute(file, "unix:gid", 0);
            chmod(file, Files.isDirectory(file) ? "rwxrwx---" : "rw-rw----");
        }
    }

    private static Map<Path, String> vault() throws IOException {
        Map<Path, String> found = new TreeMap<>();
        for (Path file : tree(base.resolve("vault"))) {
            found.put(
                    file,
                    Files.readAttributes(file, "unix:ino,uid,gid,mode,size,lastModifiedTime")
                            .toString());
        }
        return found;
    }

    private static void copy(Path from, Path to) throws IOException {
        for (Path file : tree(from)) {
            Files.copy(file, to.resolve(from.relativize(file)), StandardCopyOption.COPY_ATTRIBUTES);
        }
    }

    private static List<Path> tree(Path top) throws IOException {
        try (Stream<Path> files = Files.walk(top)) {
            return files.toList();
        }
    }

    private static void chmod(Path file, String mode) throws IOException {
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(mode));
    }

    private static CommandRun run(String command) {
        return CommandRun.of(
                base,
                command.replace("HOST", "--config-file=~/s/stele.yaml")
                        .replace("BACKUP", "--backup-dir=~/s/backup --backup-key-file=~/s/key"));
    }
}
