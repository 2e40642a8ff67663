package io.stele.systemtests.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.admin.cli.Main;
import io.stele.backup.etcd.EtcdSnapshot;
import io.stele.client.Bytes;
import io.stele.client.ClientContext;
import io.stele.client.GetOptions;
import io.stele.client.HashKvResult;
import io.stele.client.IndexDefinition;
import io.stele.client.IndexStatus;
import io.stele.client.KeyValue;
import io.stele.client.LeaseTimeToLiveResult;
import io.stele.client.SteleClient;
import io.stele.client.SteleException;
import io.stele.client.recipes.WorkQueue;
import io.stele.machine.FeatureLevel;
import io.stele.machine.record.MachineMetadata;
import io.stele.node.recovery.rules.TimelineFile;
import io.stele.protocol.codec.ErrorCode;
import io.stele.protocol.snapshot.SnapshotDescriptor;
import io.stele.protocol.snapshot.SnapshotException;
import io.stele.protocol.snapshot.SnapshotSummary;
import io.stele.storage.file.DiskFileStore;
import io.stele.storage.file.FileStore;
import io.stele.storage.page.PageStore;
import io.stele.storage.wal.Superblock;
import io.stele.storage.wal.TimelineId;
import io.stele.systemtests.SmallNode;
import io.stele.testkit.EmbeddedStele;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Opens the files that each release wrote in {@code system-tests/record-fixtures}. */
class ReleasedDataTest {
    /** Key prefixes of the data that reached the page file, and of the data that is only in the WAL. */
    private static final List<String> HALVES = List.of("pages", "wal");

    @TempDir
    Path directory;

    private void unpack(Release release) throws IOException {
        release.unpack("data.zip", directory);
    }

    @ParameterizedTest
    @EnumSource
    void shouldOpenTheDirectoryOfAKilledMember(Release release) throws Exception {
        unpack(release);
        Path data = directory.resolve("data");
        try (FileStore files = DiskFileStore.openExisting(data)) {
            int delayedItems = release.compareTo(Release.V0_6_0) >= 0 ? 1 : 0; // each has a lease
            assertEquals(
                    1 + delayedItems,
                    new MachineMetadata(PageStore.readUserMetadata(files, "pages")).leaseCount(),
                    "the second half is in the WAL only");
        }
        assertServesEverything(release, data);
    }

    @ParameterizedTest
    @EnumSource
    @Tag("slow")
    void shouldRestoreASnapshot(Release release) throws Exception {
        unpack(release);
        assertEquals(
                release.featureLevel(),
                SnapshotSummary.of(directory.resolve("snapshot")).version());
        assertEquals(0, restore());
        assertServesEverything(release, directory.resolve("restored"));
    }

    @ParameterizedTest
    @EnumSource(from = "V0_6_0")
    void shouldKeepTheTimelineIdAndTheStatesOfQueueItems(Release release) throws Exception {
        unpack(release);
        Path data = directory.resolve("data");
        TimelineId timelineId = timelineId(data);
        assertEquals(TimelineId.Status.SETTLED, timelineId.status());
        try (EmbeddedStele server = SmallNode.start(data, List.of("--name=test"));
                SteleClient root = connectAs(server, "root")) {
            WorkQueue queue = new WorkQueue(root, "queue");
            assertReserves(queue, "retried", 3); // the item before it is delayed
            assertReserves(queue, "new", 1);
            assertReserves(queue.deadLetters(), "dead", 1);
        }
        assertEquals(timelineId, timelineId(data));
    }

    @ParameterizedTest
    @EnumSource(from = "V0_7_0")
    void shouldReadWhatARecoveryHasSuperseded(Release release) throws Exception {
        release.unpack("recovered.zip", directory);
        try (FileStore files = DiskFileStore.openExisting(directory)) {
            var superseded = new TimelineFile(files).read().superseded();
            assertEquals(1, superseded.size());
            assertEquals(2, superseded.get(0).members().size());
            assertEquals(
                    TimelineId.Status.SETTLED, superseded.get(0).timelineId().status());
        }
    }

    private static TimelineId timelineId(Path data) {
        try (FileStore files = DiskFileStore.openExisting(data)) {
            return Superblock.timelineId(files);
        }
    }

    private static void assertReserves(WorkQueue queue, String item, long attempts) {
        WorkQueue.Reservation reservation = queue.reserve(Duration.ofHours(1)).join();
        assertEquals(item, reservation.item().utf8());
        assertEquals(attempts, reservation.attempts());
    }

    @ParameterizedTest
    @EnumSource(from = "V0_3_0")
    @Tag("slow")
    void shouldRestoreAContinuousBackup(Release release) throws Exception {
        unpack(release);
        Path restored = directory.resolve("restored");
        assertEquals(0, backup("verify", "--work-dir=" + directory));
        assertEquals(0, backup("restore", "--bump-revision=0", "--name=test", "--data-dir=" + restored));
        assertServesEverything(release, restored);
    }

    @ParameterizedTest
    @EnumSource(from = "V0_4_0")
    void shouldNotReadAnEncryptedBackupWithoutItsKey(Release release) throws Exception {
        unpack(release);
        Files.delete(directory.resolve("backup.key"));
        assertNotEquals(0, backup("verify", "--work-dir=" + directory));
    }

    /** Runs a {@code stele backup} command on the unpacked backup, with its key if it has one. */
    private int backup(String command, String... flags) throws IOException {
        List<String> arguments =
                new ArrayList<>(List.of("backup", command, "--backup-dir=" + directory.resolve("backup")));
        Path key = directory.resolve("backup.key");
        if (Files.exists(key)) {
            Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-------"));
            arguments.add("--backup-key-file=" + key);
        }
        arguments.addAll(List.of(flags));
        return stele(arguments.toArray(String[]::new));
    }

    @ParameterizedTest
    @EnumSource
    void shouldConvertASnapshotForEtcd(Release release) throws Exception {
        unpack(release);
        Path snapshot = directory.resolve("snapshot");
        Path converted = directory.resolve("etcd.db");
        assertEquals(0, stele("snapshot", "convert", snapshot.toString(), converted.toString(), "--format=etcd"));
        SnapshotSummary expected = SnapshotSummary.of(snapshot);
        try (EtcdSnapshot etcd = EtcdSnapshot.open(converted, true, line -> {})) {
            assertEquals(expected.revision(), etcd.summary().revision());
            assertEquals(expected.keyCount(), etcd.summary().keyCount());
        }
    }

    @Test
    void shouldRefuseANewerSnapshotAndCreateNothing() throws Exception {
        assertEquals(FeatureLevel.CURRENT, SnapshotDescriptor.FORMAT_MAX, "each feature level is a snapshot format");
        unpack(Release.V0_2_0);
        Path file = directory.resolve("snapshot");
        byte[] bytes = Files.readAllBytes(file);
        bytes[8] = 9;
        int hashAt = bytes.length - SnapshotDescriptor.HASH_LENGTH;
        MessageDigest hash = MessageDigest.getInstance("SHA-256");
        hash.update(bytes, 0, hashAt);
        hash.digest(bytes, hashAt, SnapshotDescriptor.HASH_LENGTH);
        Files.write(file, bytes);

        String message = assertThrows(SnapshotException.class, () -> SnapshotSummary.of(file))
                .getMessage();
        assertTrue(
                message.contains("is 9, but this release supports at most " + SnapshotDescriptor.FORMAT_MAX), message);
        assertEquals(1, restore());
        assertFalse(Files.exists(directory.resolve("restored")));
    }

    private int restore() {
        return stele(
                "snapshot",
                "restore",
                directory.resolve("snapshot").toString(),
                "--name=test",
                "--data-dir=" + directory.resolve("restored"));
    }

    private static int stele(String... arguments) {
        return Main.run(arguments);
    }

    /** The second start reads what this build wrote over the released files, at its own feature level. */
    private void assertServesEverything(Release release, Path data) throws Exception {
        long hash = Long.parseLong(Files.readString(directory.resolve("hashkv")).trim());
        for (int start = 0; start < 2; start++) {
            assertEquals(0, stele("check", data.toString()));
            try (EmbeddedStele server = SmallNode.start(data, List.of("--name=test", "--enable-v2=true"));
                    SteleClient client = server.connect()) {
                if (start == 0 && release.featureLevel() >= FeatureLevel.AUTH) {
                    assertEnforcesAuthThenDisable(server, client);
                }
                assertHolds(server, client, "pages", 1);
                assertHolds(server, client, "wal", 2);
                for (String name : HALVES) {
                    assertHoldsEverySize(client, name);
                    if (release.featureLevel() >= FeatureLevel.INDEXES) {
                        assertHoldsIndex(client, name);
                    }
                }
                awaitConversion(server);
                HashKvResult history = client.maintenance().hashKv(0).join();
                assertEquals(hash, history.hash());
                assertEquals(2, history.compactRevision());
                assertEquals(
                        history.hashRevision() + 1,
                        client.kv().put("new", "value").join().header().revision());
                for (String name : HALVES) {
                    writeEverySizeAgain(client, name);
                }
                hash = client.maintenance().hashKv(0).join().hash();
            }
        }
        assertEquals(0, stele("check", data.toString()));
    }

    /** The member converts nothing on a nearly full disk. */
    private void awaitConversion(EmbeddedStele server) throws IOException, InterruptedException {
        boolean hasRoom = Files.getFileStore(directory).getUsableSpace() > 1L << 30;
        while (true) {
            String metrics = fetch(server, "/metrics");
            if (metrics.contains("\nstele_cluster_feature_level " + FeatureLevel.CURRENT + "\n")
                    && (!hasRoom || metrics.contains("\nstele_store_converting 0\n"))) {
                return;
            }
            Thread.sleep(20);
        }
    }

    private static String fetch(EmbeddedStele server, String path) throws IOException {
        try (InputStream page = URI.create(server.endpoints() + path).toURL().openStream()) {
            return new String(page.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private static SteleClient connectAs(EmbeddedStele server, String user) {
        return SteleClient.connect(
                new ClientContext().endpoints(server.endpoints()).credentials(user, "password"));
    }

    private static void assertEnforcesAuthThenDisable(EmbeddedStele server, SteleClient anonymous) {
        assertRefused(ErrorCode.INVALID_ARGUMENT, anonymous.kv().get("pages/history"));
        for (String name : HALVES) {
            try (SteleClient user = connectAs(server, name)) {
                assertEquals("second", value(user, name + "/history", 0));
                assertRefused(ErrorCode.PERMISSION_DENIED, user.kv().get(name + "/large"));
                assertRefused(ErrorCode.PERMISSION_DENIED, user.kv().put(name + "/history", "third"));
            }
        }
        try (SteleClient root = connectAs(server, "root")) {
            for (String name : HALVES) {
                assertEquals("root", value(root, name + "/authenticated", 0));
            }
            root.auth().disable().join();
        }
    }

    private static void assertRefused(ErrorCode code, CompletableFuture<?> request) {
        Throwable cause = assertThrows(CompletionException.class, request::join).getCause();
        assertEquals(code, assertInstanceOf(SteleException.class, cause).code());
    }

    private List<Path> valueFiles() throws IOException {
        try (Stream<Path> files = Files.list(directory.resolve("values"))) {
            return files.sorted().toList();
        }
    }

    private static Bytes sizedKey(String name, Path file) {
        return Bytes.of(name + "/" + file.getFileName());
    }

    private static Bytes sizedValue(String prefix, Path file) throws IOException {
        return Bytes.of(prefix).plus(Bytes.of(Files.readAllBytes(file)));
    }

    /** The release wrote two versions of each key: the file's bytes after "old", and then after the name. */
    private void assertHoldsEverySize(SteleClient client, String name) throws IOException {
        assertEquals(7, valueFiles().size());
        for (Path file : valueFiles()) {
            Bytes key = sizedKey(name, file);
            KeyValue latest = pair(client, key, 0);
            assertEquals(sizedValue(name, file), latest.value(), key.utf8());
            assertEquals(
                    sizedValue("old", file),
                    pair(client, key, latest.createRevision()).value(),
                    key.utf8());
            assertEquals(
                    sizedValue(name, file),
                    pair(client, key, latest.createRevision() + 1).value(),
                    key.utf8());
        }
    }

    private void writeEverySizeAgain(SteleClient client, String name) throws IOException {
        for (Path file : valueFiles()) {
            client.kv().put(sizedKey(name, file), sizedValue(name, file)).join();
        }
    }

    private static void assertHoldsIndex(SteleClient client, String name) {
        IndexStatus index = client.index().list().join().indexes().stream()
                .filter(each -> each.definition().name().equals(name))
                .findFirst()
                .orElseThrow();
        assertTrue(index.isReady());
        assertEquals(IndexDefinition.json(name, name + "/svc/", "/labels"), index.definition());
        assertEquals(1, index.unparsableCount());
        assertEquals(List.of(name + "/svc/before", name + "/svc/large"), select(client, name, "app=web"));
        assertEquals(List.of(name + "/svc/relabelled"), select(client, name, "app=db"));
    }

    private static List<String> select(SteleClient client, String name, String selector) {
        GetOptions options = GetOptions.DEFAULT.withPrefix().withSelector(selector);
        return client.kv().get(Bytes.of(name + "/svc/"), options).join().pairs().stream()
                .map(pair -> pair.key().utf8())
                .toList();
    }

    private static void assertHolds(EmbeddedStele server, SteleClient client, String name, long leaseId)
            throws IOException {
        long first = client.kv().get(name + "/history").join().first().createRevision();
        assertEquals("first", value(client, name + "/history", first));
        assertEquals("second", value(client, name + "/history", 0));
        assertEquals("gone", value(client, name + "/deleted", first + 2));
        assertEquals(0, client.kv().get(name + "/deleted").join().count());
        assertEquals("0".repeat(50_000), value(client, name + "/large", 0));

        LeaseTimeToLiveResult lease = client.lease().timeToLive(leaseId, true).join();
        assertEquals(3600, lease.grantedTtl());
        assertEquals(List.of(Bytes.of(name + "/leased")), lease.keys());

        assertEquals(List.of(name), client.auth().user(name).join().names());
        assertEquals(
                Bytes.of(name + "/history"),
                Bytes.of(client.auth().role(name).join().permissions().get(0).key()));

        String json = fetch(server, "/v2/keys/" + name + "/key");
        assertTrue(json.contains("\"value\":\"v2-" + name + "\""), json);
    }

    private static String value(SteleClient client, String key, long revision) {
        return pair(client, Bytes.of(key), revision).value().utf8();
    }

    private static KeyValue pair(SteleClient client, Bytes key, long revision) {
        return client.kv()
                .get(key, GetOptions.DEFAULT.withRevision(revision))
                .join()
                .first();
    }
}
