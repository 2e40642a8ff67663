package io.stele.client.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.client.SteleClient;
import io.stele.testkit.EmbeddedStele;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A running member counts the gets of native and gRPC clients, in both layouts of its threads. */
@Tag("slow")
final class CountedHitsTest {
    private static final String HITS = "stele_io_thread_reads_total";
    private static final String RANGES = "stele_requests_total{result=\"OK\",type=\"Range\"}";
    private static final int BATCH_COUNT = 10;
    private static final int BATCH_LENGTH = 50;

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void shouldCountTheHitsOfClosedConnections(int ioThreads) throws IOException {
        try (EmbeddedStele server = EmbeddedStele.start(1, "--io-threads=" + ioThreads);
                Proxy proxy = new Proxy(server.endpoints());
                SteleClient admin = server.connect()) {
            admin.blocking().put("counted/k", "v");
            for (boolean isNative : new boolean[] {true, false}) {
                while (metric(server, HITS) == 0) { // the index is built on demand
                    read(admin);
                }
                long hits = metric(server, HITS);
                long all = metric(server, RANGES);
                long natives = nativeCount(server);

                try (SteleClient client = isNative ? server.connect() : proxy.connect()) {
                    read(client);
                }

                int count = BATCH_COUNT * BATCH_LENGTH;
                assertTrue(metric(server, HITS) > hits);
                assertEquals(all + count, metric(server, RANGES));
                assertEquals(natives + (isNative ? count : 0), nativeCount(server));
            }
        }
    }

    private static void read(SteleClient client) {
        for (int i = 0; i < BATCH_COUNT; i++) {
            CompletableFuture.allOf(Stream.generate(() -> client.kv().get("counted/k"))
                            .limit(BATCH_LENGTH)
                            .toArray(CompletableFuture<?>[]::new))
                    .join();
        }
    }

    private static long nativeCount(EmbeddedStele server) throws IOException {
        return metric(
                server,
                "grpc_server_handled_total{grpc_code=\"OK\",grpc_method=\"Range\",grpc_service=\"stele.Native\"");
    }

    private static long metric(EmbeddedStele server, String sample) throws IOException {
        try (InputStream page =
                URI.create(server.endpoint(0) + "/metrics").toURL().openStream()) {
            return new String(page.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> line.startsWith(sample))
                    .mapToLong(line -> Long.parseLong(line.substring(line.lastIndexOf(' ') + 1)))
                    .sum();
        }
    }
}
