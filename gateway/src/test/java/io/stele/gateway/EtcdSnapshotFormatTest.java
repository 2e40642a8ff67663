package io.stele.gateway;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.stele.backup.etcd.EtcdSnapshot;
import io.stele.gateway.etcdserverpb.CompactionRequest;
import io.stele.gateway.etcdserverpb.KVGrpc;
import io.stele.gateway.etcdserverpb.MaintenanceGrpc;
import io.stele.gateway.etcdserverpb.PutRequest;
import io.stele.gateway.etcdserverpb.RangeRequest;
import io.stele.gateway.etcdserverpb.RangeResponse;
import io.stele.gateway.etcdserverpb.SnapshotRequest;
import io.stele.gateway.etcdserverpb.SnapshotResponse;
import io.stele.server.cli.Main;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.io.TempDir;

/** The two ways to a snapshot in etcd's format: {@code --grpc-snapshot-format} and {@code snapshot convert}. */
@TestInstance(Lifecycle.PER_CLASS)
class EtcdSnapshotFormatTest {
    private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);
    private static final RangeRequest ALL =
            RangeRequest.newBuilder().setKey(ZERO).setRangeEnd(ZERO).build();

    private Path steleFile;
    private byte[] overGrpc;
    private byte[] overJson;
    private RangeResponse pairs;

    @BeforeAll
    void take(@TempDir Path directory) throws Exception {
        try (TestNode node = new TestNode(directory)) {
            var kv = KVGrpc.newBlockingStub(node.channel());
            for (int i = 0; i < 40; i++) {
                kv.put(PutRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8("key" + i % 25))
                        .setValue(ByteString.copyFromUtf8("v".repeat(i * i * 50)))
                        .build());
            }
            kv.compact(CompactionRequest.newBuilder().setRevision(35).build());
            pairs = kv.range(ALL);
            steleFile = Files.write(directory.resolve("stele.snapshot"), overGrpc(node.channel()));
        }
        try (TestNode node = new TestNode(directory, "--grpc-snapshot-format=etcd")) {
            overGrpc = overGrpc(node.channel());
            overJson = overJson(node.port());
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
    void shouldRestoreIt(@TempDir Path directory) throws IOException {
        String file = Files.write(directory.resolve("etcd.db"), overGrpc).toString();
        assertEquals(0, stele("snapshot", "status", file));
        assertEquals(0, stele("snapshot", "restore", file, "--data-dir=" + directory.resolve("data")));
        try (TestNode node = new TestNode(directory)) {
            RangeResponse restored = KVGrpc.newBlockingStub(node.channel()).range(ALL);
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

    private static byte[] overGrpc(ManagedChannel channel) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        Iterator<SnapshotResponse> pieces =
                MaintenanceGrpc.newBlockingStub(channel).snapshot(SnapshotRequest.getDefaultInstance());
        while (pieces.hasNext()) {
            pieces.next().getBlob().writeTo(bytes);
        }
        return bytes.toByteArray();
    }

    private static byte[] overJson(int port) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + port + "/v3/maintenance/snapshot"))
                .version(HttpClient.Version.HTTP_1_1)
                .POST(HttpRequest.BodyPublishers.ofString("{}"))
                .build();
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.ofLines())
                .body()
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
