package io.stele.gateway;

import static io.stele.gateway.Rpc.bytes;
import static io.stele.gateway.Rpc.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.stele.gateway.etcdserverpb.PutRequest;
import io.stele.gateway.etcdserverpb.SnapshotRequest;
import io.stele.protocol.snapshot.SnapshotReader;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** One value that is longer than a page store region, than the limit of a response and than the parsed JSON text. */
@Timeout(300)
@Tag("slow")
class LargeRequestTest {
    private static final String[] FLAGS = {"--max-request-bytes=33554432", "--wal-segment-bytes=67108864"};

    private final ByteString value = randomBytes(21 << 20);

    @Test
    void shouldStoreAndServeIt(@TempDir Path directory) throws Exception {
        Path backup = directory.resolve("backup");
        try (TestNode node = new TestNode(directory, FLAGS);
                OutputStream out = Files.newOutputStream(backup)) {
            String encoded = "\"value\":\"" + Base64.getEncoder().encodeToString(value.toByteArray()) + '"';
            assertEquals(
                    200,
                    node.post("/v3/kv/put", "{\"key\":\"aw==\"," + encoded + "}")
                            .statusCode());
            assertTrue(node.post("/v3/kv/range", "{\"key\":\"aw==\"}").body().contains(encoded));

            PutRequest replacement = PutRequest.newBuilder()
                    .setKey(bytes("k"))
                    .setIgnoreValue(true)
                    .setPrevKv(true)
                    .build();
            assertTrue(value.equals(node.kv().put(replacement).getPrevKv().getValue()));
            var parts = node.maintenance().snapshot(SnapshotRequest.getDefaultInstance());
            while (parts.hasNext()) {
                ByteString part = parts.next().getBlob();
                assertTrue(part.size() <= 1 << 20, "gRPC clients take 4 MiB by default");
                part.writeTo(out);
            }
        }
        SnapshotReader.open(backup, true).close(); // verifies its SHA-256
        assertTrue(Files.size(backup) > 2L * value.size());
    }

    @Test
    void shouldRefuseItAtFeatureLevelOne(@TempDir Path directory) {
        try (TestNode node = new TestNode(
                directory, "--max-request-bytes=9000000", "--wal-segment-bytes=20971520", "--feature-level-max=1")) {
            PutRequest put = put("k", value.substring(0, 8 << 20));
            var kv = node.kv();
            String message = assertThrows(StatusRuntimeException.class, () -> kv.put(put))
                    .getMessage();
            assertTrue(message.contains("level 2 is needed"), message);
        }
    }

    private static ByteString randomBytes(int length) {
        byte[] bytes = new byte[length];
        new SplittableRandom(1).nextBytes(bytes);
        return ByteString.copyFrom(bytes);
    }
}
