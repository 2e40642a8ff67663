package io.stele.perf.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.stele.client.Bytes;
import io.stele.client.GetOptions;
import io.stele.client.HashKvResult;
import io.stele.client.LeaseTimeToLiveResult;
import io.stele.client.SteleClient;
import io.stele.server.Server;
import io.stele.server.cli.Main;
import io.stele.server.config.ServerConfig;
import io.stele.server.config.ServerOptions;
import io.stele.server.machine.FeatureLevel;
import io.stele.server.machine.record.Stamp;
import io.stele.storage.file.DiskFileStore;
import io.stele.storage.file.FileStore;
import io.stele.storage.page.PageStore;
import io.stele.transport.snapshot.SnapshotDescriptor;
import io.stele.transport.snapshot.SnapshotException;
import io.stele.transport.snapshot.SnapshotSummary;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Opens the files that the release wrote in {@code src/test/release/record-fixtures}. */
class ReleasedDataTest {
    @TempDir
    Path directory;

    @BeforeEach
    void unpack() throws IOException {
        try (ZipFile zip = new ZipFile("src/test/release/fixtures/data.zip")) {
            Files.createDirectory(directory.resolve("data"));
            for (ZipEntry entry :
                    zip.stream().filter(each -> !each.isDirectory()).toList()) {
                Files.copy(zip.getInputStream(entry), directory.resolve(entry.getName()));
            }
        }
    }

    @Test
    void shouldOpenTheDirectoryOfAKilledMember() throws Exception {
        Path data = directory.resolve("data");
        try (FileStore files = DiskFileStore.openExisting(data)) {
            assertEquals(
                    1,
                    new Stamp(PageStore.readStamp(files, "pages")).leaseCount(),
                    "the second half is in the WAL only");
        }
        assertServesEverything(data);
    }

    @Test
    void shouldRestoreASnapshot() throws Exception {
        assertEquals(0, restore());
        assertServesEverything(directory.resolve("restored"));
    }

    @Test
    void shouldRefuseANewerSnapshotAndCreateNothing() throws Exception {
        assertEquals(FeatureLevel.CURRENT, SnapshotDescriptor.FORMAT_MAX, "each feature level is a snapshot format");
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

    private void assertServesEverything(Path data) throws Exception {
        assertEquals(0, stele("check", data.toString()));
        ServerConfig config = CommandLine.populateCommand(
                        new ServerOptions(),
                        "--name=test",
                        "--data-dir=" + data,
                        "--enable-v2=true",
                        "--listen-client-urls=http://127.0.0.1:0",
                        "--wal-segment-bytes=4194304")
                .toConfig();
        try (Server server = Server.launch(config, (code, cause) -> fail(cause));
                SteleClient client =
                        SteleClient.connect(server.clientUrls().get(0).toString())) {
            assertHolds(server, client, "pages", 1);
            assertHolds(server, client, "wal", 2);
            HashKvResult history = client.maintenance().hashKv(0).join();
            assertEquals(
                    Long.parseLong(Files.readString(directory.resolve("hashkv")).trim()), history.hash());
            assertEquals(2, history.compactRevision());
            assertEquals(
                    history.hashRevision() + 1,
                    client.kv().put("new", "value").join().header().revision());
        }
        assertEquals(0, stele("check", data.toString()));
    }

    private static void assertHolds(Server server, SteleClient client, String name, long leaseId) throws IOException {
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

        try (InputStream v2 = URI.create(server.clientUrls().get(0) + "/v2/keys/" + name + "/key")
                .toURL()
                .openStream()) {
            String json = new String(v2.readAllBytes(), StandardCharsets.UTF_8);
            assertTrue(json.contains("\"value\":\"v2-" + name + "\""), json);
        }
    }

    private static String value(SteleClient client, String key, long revision) {
        return client.kv()
                .get(Bytes.of(key), GetOptions.DEFAULT.withRevision(revision))
                .join()
                .first()
                .value()
                .utf8();
    }
}
