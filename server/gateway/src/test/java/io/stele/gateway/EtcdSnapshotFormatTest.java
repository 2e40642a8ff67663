package io.stele.gateway;

import static io.stele.gateway.Rpc.compaction;
import static io.stele.gateway.Rpc.put;
import static io.stele.gateway.Rpc.range;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonParser;
import io.stele.admin.cli.Main;
import io.stele.backup.etcd.EtcdSnapshot;
import io.stele.gateway.etcdserverpb.RangeRequest;
import io.stele.gateway.etcdserverpb.RangeResponse;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.io.TempDir;

/** The two ways to a snapshot in etcd's format: {@code --grpc-snapshot-format} and {@code snapshot convert}. */
@TestInstance(Lifecycle.PER_CLASS)
class EtcdSnapshotFormatTest {
    private static final RangeRequest ALL = range("\0", "\0").build();

    private Path steleFile;
    private byte[] overGrpc;
    private byte[] overJson;
    private RangeResponse pairs;

    @BeforeAll
    void take(@TempDir Path directory) throws Exception {
        try (TestNode node = new TestNode(directory)) {
            var kv = node.kv();
            for (int i = 0; i < 40; i++) {
                kv.put(put("key" + i % 25, "v".repeat(i * i * 50)));
            }
            kv.compact(compaction(35).build());
            pairs = kv.range(ALL);
            steleFile = Files.write(directory.resolve("stele.snapshot"), node.snapshot());
        }
        try (TestNode node = new TestNode(directory, "--grpc-snapshot-format=etcd")) {
            overGrpc = node.snapshot();
            overJson = overJson(node);
        }
    }

    @Test
    void shouldServeWhatConvertWrites(@TempDir Path directory) throws IOException {
        Path leftOver = Files.createDirectory(directory.resolve(".etcd.db.converting"));
        Files.writeString(leftOver.resolve("pages"), "of a killed conversion");
        Files.writeString(leftOver.resolve("output.tmp"), "likewise");
        Path converted = directory.resolve("etcd.db");
        assertEquals(0, convert(steleFile, converted));
        assertTrue(EtcdSnapshot.recognizes(converted));
        assertArrayEquals(Files.readAllBytes(converted), overGrpc);
        assertArrayEquals(overGrpc, overJson);
        assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(converted)));
        assertEquals(List.of(converted), list(directory));
    }

    @Test
    @Tag("slow")
    void shouldRestoreIt(@TempDir Path directory) throws IOException {
        String file = Files.write(directory.resolve("etcd.db"), overGrpc).toString();
        assertEquals(0, stele("snapshot", "status", file));
        assertEquals(0, stele("snapshot", "restore", file, "--data-dir=" + directory.resolve("data")));
        try (TestNode node = new TestNode(directory)) {
            RangeResponse restored = node.kv().range(ALL);
            assertEquals(pairs.getKvsList(), restored.getKvsList());
            assertEquals(pairs.getHeader().getRevision(), restored.getHeader().getRevision());
        }
    }

    @Test
    void shouldLeaveNothingWhenAConversionFails(@TempDir Path inputs, @TempDir Path directory) throws Exception {
        byte[] damaged = Files.readAllBytes(steleFile);
        damaged[damaged.length / 2]++;
        MessageDigest hash = MessageDigest.getInstance("SHA-256");
        hash.update(damaged, 0, damaged.length - 32);
        hash.digest(damaged, damaged.length - 32, 32); // so that the damage is found only halfway through
        Path output = directory.resolve("etcd.db");
        assertEquals(1, convert(Files.write(inputs.resolve("damaged"), damaged), output));
        assertEquals(1, convert(Files.write(inputs.resolve("etcd"), overGrpc), output));
        assertEquals(1, convert(inputs.resolve("missing"), output));
        assertEquals(1, convert(steleFile, output.resolve("etcd.db")));
        assertEquals(2, stele("snapshot", "convert", steleFile.toString(), output.toString(), "--format=zip"));
        assertEquals(List.of(), list(directory));

        assertEquals(1, convert(steleFile, Files.writeString(output, "precious")));
        assertEquals("precious", Files.readString(output));
    }

    private static byte[] overJson(TestNode node) throws IOException, InterruptedException {

        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        node.lines("/v3/maintenance/snapshot", "{}")
                .map(line -> JsonParser.parseString(line).getAsJsonObject().getAsJsonObject("result"))
                .forEach(result -> bytes.writeBytes(
                        Base64.getDecoder().decode(result.get("blob").getAsString())));
        return bytes.toByteArray();
    }

    private static int convert(Path input, Path output) {
        return stele("snapshot", "convert", input.toString(), output.toString(), "--format", "etcd");
    }

    private static int stele(String... arguments) {
        return Main.run(arguments);
    }

    private static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.toList();
        }
    }
}
