package io.stele.systemtests.backup;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.admin.cli.Main;
import io.stele.backup.s3.FakeS3;
import io.stele.client.Bytes;
import io.stele.client.ClientContext;
import io.stele.client.SteleClient;
import io.stele.harness.Program;
import io.stele.perf.process.ProcessCluster;
import io.stele.systemtests.SmallNode;
import io.stele.testkit.EmbeddedStele;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A member and the commands with S3, encryption and compression. */
@Tag("slow")
@Tag("long")
final class BackupStorageTest {
    private static final String INTERVAL = "--backup-interval=50ms";
    private static final String KEY = "hidden-name/";
    private static final String VALUE = "hidden-value ";

    @TempDir
    private Path root;

    private FakeS3 s3;
    private List<String> flags;
    private String keyFlag;
    private String keyId;

    @BeforeEach
    void start() throws IOException {
        s3 = new FakeS3();
        keyFlag = "--backup-key-file=" + root.resolve("key");
        keyId = stele(0, "backup", "key", "create", root + "/key").split(" ", -1)[0];
    }

    @AfterEach
    void stop() {
        s3.close();
    }

    @ParameterizedTest
    @CsvSource({"true, false, false", "true, true, true", "false, true, false", "false, false, true"})
    void shouldServeEveryCommand(boolean isS3, boolean isEncrypted, boolean isCompressed) throws Exception {
        use(isS3, isEncrypted);
        backUp("m", "--backup-compress=" + isCompressed);
        backUp("m", "--backup-compress=" + isCompressed);
        assertEquals(1, backup(0, "list").split("series ", -1).length - 1);
        backup(0, "verify", "--work-dir=" + root);
        assertTrue(backup(0, "deletions", "--prefix=" + KEY, "--from-time=2020-01-01T00:00:00Z")
                .contains(KEY + "0"));
        backup(0, "extract", root + "/snapshot");
        assertTrue(backup(1, "extract", root + "/snapshot").contains("exists"));
        stele(0, "snapshot", "restore", root + "/snapshot", "--data-dir=" + root + "/from-snapshot");
        backup(0, "restore", "--data-dir=" + root + "/restored");
        try (EmbeddedStele server = launch("restored", List.of());
                SteleClient client = server.connect()) {
            assertEquals(
                    value(4),
                    client.blocking().get(Bytes.of(KEY + 4)).pairs().get(0).value());
        }
        boolean isReadable = false;
        for (Map.Entry<String, byte[]> file : files().entrySet()) {
            isReadable |= (file.getKey() + new String(file.getValue(), ISO_8859_1)).contains("hidden");
        }
        assertEquals(!isEncrypted, isReadable);
    }

    @Test
    void shouldNameTheKeyThatIsMissing() throws Exception {
        use(true, true);
        backUp("m");
        Files.copy(root.resolve("key"), root.resolve("old"));
        List<String> ids =
                stele(0, "backup", "key", "rotate", root + "/key").lines().toList();
        backUp("m");
        backup(0, "verify", "--work-dir=" + root);
        stele(0, "backup", "key", "create", root + "/other");

        use(true, false);
        String restored = "--data-dir=" + root + "/restored";
        String anyKey =
                "(?s).*is encrypted with key (" + keyId + "|" + ids.get(1).split(" ", -1)[0] + ").*";
        for (String file : List.of("", root + "/absent", root + "/other", root + "/old")) {
            String output = backup(1, "restore", restored, "--backup-key-file=" + file);
            assertTrue(output.matches(anyKey), output);
        }
    }

    @Test
    void shouldIgnoreAnIdleMarkAndAnotherTimelineUnderARemovedKey() throws Exception {
        use(false, true);
        backUp("old");
        Set<String> old = files().keySet();
        assertTrue(old.stream().anyMatch(name -> name.endsWith(".idle")));
        stele(0, "backup", "key", "rotate", root + "/key");
        stele(0, "backup", "key", "remove", root + "/key", keyId);
        backUp("new");
        List<String> names = timelineNames();

        assertEquals(2, names.size());
        backup(0, "verify", "--work-dir=" + root, "--history=" + names.get(1));
        backup(0, "restore", "--data-dir=" + root + "/restored", "--history=" + names.get(1));
        String refusal = backup(1, "restore", "--data-dir=" + root + "/refused", "--history=" + names.get(0));
        assertTrue(
                refusal.strip()
                        .lines()
                        .reduce((first, last) -> last)
                        .orElseThrow()
                        .contains(keyId),
                refusal);
        assertTrue(backup(0, "prune", "--older-than=0s", "--yes").contains("may be in use"));
        assertTrue(files().keySet().containsAll(old));
    }

    @Test
    void shouldDetectDamageToAnyFile() throws Exception {
        use(true, true);
        backUp("m");
        List<String> names = files().keySet().stream()
                .filter(name -> name.endsWith(".log") || name.endsWith(".snap"))
                .toList();
        for (int i = 0; i < names.size(); i++) {
            byte[] original = s3.objects.get(names.get(i));
            byte[] changed = original.clone();
            changed[0] ^= 1;
            for (byte[] bad : List.of(changed, new byte[0], s3.objects.get(names.get((i + 1) % names.size())))) {
                s3.objects.put(names.get(i), bad);
                String output = backup(1, "verify", "--work-dir=" + root);
                assertTrue(output.contains(names.get(i) + " is damaged"), output);
            }
            s3.objects.put(names.get(i), original);
        }
    }

    @Test
    void shouldKeepEncryptedAndPlainSeriesApart() throws Exception {
        use(false, false);
        backUp("m");
        assertTrue(backup(1, "list", keyFlag).contains("holds 1 unencrypted series"));
        use(false, true);
        backUp("m");
        assertTrue(backup(0, "verify", "--work-dir=" + root).contains("holds 1 unencrypted series"));
        backup(0, "verify", "--work-dir=" + root, "--ignore-encrypted");

        String plain = "--history=" + timelineNames("--ignore-encrypted").get(0);
        backup(0, "prune", "--ignore-encrypted", plain, "--older-than=0s", "--force", "--yes");
        assertTrue(files().keySet().stream().allMatch(name -> name.contains(".encrypted/")));
        assertFalse(backup(0, "verify", "--work-dir=" + root).contains("unencrypted"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldPruneOnlyWhatIsAskedForAndReplaced(boolean isS3) throws Exception {
        use(isS3, isS3);
        backUp("first", "--initial-cluster-token=first");
        Set<String> first = files().keySet();
        backUp("second", "--initial-cluster-token=second");
        Map<String, byte[]> both = files();
        List<String> names = timelineNames();

        backup(2, "prune", "--yes");
        backup(2, "prune", "--older-than=0s", "--force", "--yes");
        assertTrue(backup(0, "prune", "--older-than=0s").contains("add --yes"));
        backup(0, "prune", "--older-than=1d", "--yes");
        assertTrue(backup(0, "prune", "--history=" + names.get(0), "--yes").contains("newer than --older-than"));
        assertTrue(backup(0, "prune", "--history=" + names.get(1), "--older-than=0s", "--yes")
                .contains("the newest restorable"));
        List<String> snapshots = both.keySet().stream()
                .filter(name -> name.endsWith(".snap") && !first.contains(name))
                .toList();
        String snapshot = snapshots.get(snapshots.size() - 1);
        overwrite(snapshot, new byte[100]);
        assertTrue(backup(1, "prune", "--older-than=0s", "--yes").contains("nothing was deleted"));
        assertEquals(both.keySet(), files().keySet());

        overwrite(snapshot, both.get(snapshot));
        String foreign = first.iterator().next().replaceFirst("(" + names.get(0) + "[^/]*/).*", "$1notes.txt");
        overwrite(foreign, new byte[1]);
        assertTrue(backup(0, "prune", "--older-than=0s", "--yes").contains("deleted 1 series"));
        both.keySet().removeAll(first);
        both.put(foreign, new byte[1]);
        assertEquals(both.keySet(), files().keySet());
        backup(0, "verify", "--work-dir=" + root);
    }

    @ParameterizedTest
    @ValueSource(strings = {"List", "Put"})
    void shouldServeAndStopWhileTheStoreHangs(String operation) throws Exception {
        use(true, false);
        s3.inject(operation, FakeS3.Fault.HANG, FakeS3.Fault.HANG, FakeS3.Fault.HANG, FakeS3.Fault.HANG);
        try (EmbeddedStele server = launch("m", flags);
                SteleClient client = server.connect()) {
            await(() -> s3.count(operation) > 0);
            for (int i = 0; i < 200; i++) {
                client.blocking().put(Bytes.of(KEY + i), value(i));
            }
        }
        assertEquals(Map.of(), s3.objects);
    }

    @Test
    void shouldLoadNeitherLibraryForAPlainDirectory() throws Exception {
        use(false, false);
        Path classes = root.resolve("classes.log");
        Map<String, String> environment = new HashMap<>();
        environment.put("JDK_JAVA_OPTIONS", "-Xlog:class+load:file=" + classes);
        flags.addAll(List.of(INTERVAL, "--wal-segment-bytes=4194304"));
        try (ProcessCluster node = new ProcessCluster(Program.stele().with(environment), root, 1, flags)) {
            node.startAll();
            await(() -> Files.readString(node.log(0)).contains("wrote a snapshot"));
            node.stop();
        }
        List<String> loaded = Files.readAllLines(classes);
        assertTrue(loaded.stream().anyMatch(line -> line.contains("io.stele.backup.DirectoryStore")));
        String unwanted = ".* (software\\.amazon|com\\.google\\.crypto|io\\.stele\\.backup\\.(s3|pack))\\..*";
        assertEquals(
                List.of(),
                loaded.stream().filter(line -> line.matches(unwanted)).toList());
    }

    @ParameterizedTest
    @CsvSource({
        "--backup-dir=gs://bucket, must be a directory or s3://",
        "--backup-s3-endpoint=http://127.0.0.1:1, needs --backup-dir s3://"
    })
    void shouldRefuseABadDestination(String flag, String message) {
        assertTrue(stele(2, "--data-dir=" + root + "/m", flag).contains(message));
    }

    private void use(boolean isS3, boolean isEncrypted) {
        flags = new ArrayList<>(
                isS3
                        ? List.of("--backup-dir=s3://bucket/stele", "--backup-s3-endpoint=" + s3.endpoint())
                        : List.of("--backup-dir=" + root.resolve("backup")));
        if (isEncrypted) {
            flags.add(keyFlag);
        }
    }

    /** Runs a member until its writes are restorable. */
    private void backUp(String name, String... more) throws Exception {
        try (EmbeddedStele server = launch(
                        name, Stream.concat(flags.stream(), Stream.of(more)).toList());
                // Closing a session would add a last entry, and the backup would then end without an idle mark.
                SteleClient client = SteleClient.connect(new ClientContext()
                        .endpoints(server.endpoints())
                        .connectTimeout(Duration.ofMinutes(1))
                        .exactlyOnce(false))) {
            for (int i = 0; i < 5; i++) {
                client.blocking().put(Bytes.of(KEY + i), value(i));
            }
            long revision = client.blocking().delete(Bytes.of(KEY + 0)).header().revision();
            String cluster = Long.toHexString(
                    client.blocking().get(Bytes.of(KEY)).header().clusterId());
            await(() -> {
                ByteArrayOutputStream output = new ByteArrayOutputStream();
                run(output, command("list", "--history=" + cluster));
                return output.toString(UTF_8).contains(" to " + revision + ",");
            });
        }
    }

    private static Bytes value(int i) {
        return Bytes.of((VALUE + i).repeat(500));
    }

    private List<String> timelineNames(String... more) {
        return backup(0, "list", more)
                .lines()
                .filter(line -> line.startsWith("history "))
                .map(line -> line.split(" ", -1)[1])
                .toList();
    }

    /** By their key or path. */
    private Map<String, byte[]> files() throws IOException {
        Map<String, byte[]> files = new TreeMap<>(s3.objects);
        if (Files.exists(root.resolve("backup"))) {
            try (Stream<Path> paths = Files.walk(root.resolve("backup"))) {
                for (Path path : paths.filter(Files::isRegularFile).toList()) {
                    files.put(path.toString(), Files.readAllBytes(path));
                }
            }
        }
        return files;
    }

    private void overwrite(String name, byte[] bytes) throws IOException {
        if (name.startsWith("/")) {
            Files.write(Path.of(name), bytes);
        } else {
            s3.objects.put(name, bytes);
        }
    }

    private String[] command(String name, String... more) {
        return Stream.of(Stream.of("backup", name), flags.stream(), Stream.of(more))
                .flatMap(part -> part)
                .toArray(String[]::new);
    }

    private String backup(int exitCode, String name, String... more) {
        return stele(exitCode, command(name, more));
    }

    private static String stele(int exitCode, String... arguments) {
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        assertEquals(exitCode, run(output, arguments), () -> output.toString(UTF_8));
        return output.toString(UTF_8);
    }

    private static int run(ByteArrayOutputStream output, String... arguments) {
        PrintStream out = System.out;
        PrintStream err = System.err;
        try (PrintStream capture = new PrintStream(output, true, UTF_8)) {
            System.setOut(capture);
            System.setErr(capture);
            return Main.run(arguments);
        } finally {
            System.setOut(out);
            System.setErr(err);
        }
    }

    private EmbeddedStele launch(String name, List<String> more) {
        return SmallNode.start(
                root.resolve(name),
                Stream.concat(Stream.of(INTERVAL), more.stream()).toList());
    }

    /** The test's timeout ends a wait that never succeeds. */
    private static void await(Callable<Boolean> condition) throws Exception {
        while (!condition.call()) {
            Thread.sleep(50);
        }
    }
}
