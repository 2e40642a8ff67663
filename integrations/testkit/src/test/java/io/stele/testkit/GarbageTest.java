package io.stele.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.stele.client.BufferClient;
import io.stele.client.BufferEvent;
import io.stele.client.BufferReply;
import io.stele.client.BufferRequest;
import io.stele.client.BufferWatch;
import io.stele.client.Bytes;
import io.stele.client.ClientContext;
import io.stele.client.ClientTls;
import io.stele.client.Compare.Relation;
import io.stele.client.SteleClient;
import io.stele.client.SteleException;
import io.stele.client.WatchOptions;
import io.stele.transport.tls.CertificateAuthority;
import io.stele.transport.tls.CertificateFiles;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * What the caller and the client's threads allocate for a request with TLS. Timers allocate a little, so the bytes
 * count only beyond an allowance for each second.
 */
@Tag("slow")
final class GarbageTest implements BufferClient.Handler {
    private static final int REQUESTS = 2000;
    private static final int TIMER_BYTES_PER_MS = 20;

    private final DirectBuffer bytes = BufferClient.wrap(new byte[256]);
    private int pairCount;
    private int eventCount;

    @Test
    void shouldAllocateNothingForARequestOrAnEvent(@TempDir Path directory) {
        CertificateAuthority ca = CertificateAuthority.create(directory, "ca");
        CertificateFiles server = ca.issue("server", "127.0.0.1");
        try (EmbeddedStele stele =
                        EmbeddedStele.start(1, "--cert-file=" + server.certFile(), "--key-file=" + server.keyFile());
                SteleClient client = SteleClient.connect(new ClientContext()
                        .endpoints(stele.endpoints())
                        .connectTimeout(Duration.ofMinutes(1))
                        .tls(ClientTls.DEFAULT.withTrustedCa(ca.certFile()).withNativeProvider()))) {
            BufferClient buffers = client.namespace(Bytes.of("app/")).newBufferClient();
            BufferWatch watch = buffers.watch(Bytes.of(new byte[8]), WatchOptions.DEFAULT);
            watch.created().join();
            for (int inFlight : new int[] {64, 1}) {
                long least = Long.MAX_VALUE;
                for (int attempt = 0; attempt < 5 && least >= 16; attempt++) { // the first fill the pools
                    least = Math.min(least, run(buffers, watch, inFlight) / REQUESTS);
                }
                assertTrue(least < 16, least + " bytes with " + inFlight + " in flight");
            }
            assertTrue(pairCount > 0 && eventCount > 0);

            byte[] value = new byte[1 << 20];
            new SplittableRandom(1).nextBytes(value);
            client.blocking().put(Bytes.of("many records"), Bytes.of(value));
            assertEquals(
                    Bytes.of(value),
                    client.blocking().get("many records").pairs().get(0).value());
        }
    }

    private long run(BufferClient buffers, BufferWatch watch, int inFlight) {
        long[] threads = Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.equals(Thread.currentThread())
                        || thread.getName().matches("stele-client.*"))
                .mapToLong(Thread::getId)
                .toArray();
        Consumer<BufferEvent> events = event -> eventCount++;
        long startNs = System.nanoTime();
        long before = allocated(threads);
        for (int sent = 0; sent < REQUESTS || buffers.pendingCount() > 0; ) {
            if (sent < REQUESTS && buffers.pendingCount() < inFlight) {
                encode(buffers.tryClaim(), sent++).send(0);
            } else if (buffers.poll(this, inFlight) + watch.poll(events, inFlight) == 0) {
                buffers.await(1, TimeUnit.SECONDS);
            }
        }
        return allocated(threads)
                - before
                - TIMER_BYTES_PER_MS * TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs);
    }

    private BufferRequest encode(BufferRequest request, int number) {
        return switch (number % 8) {
            case 0 -> request.put(bytes, 0, 8, bytes, 0, 256);
            case 1 -> request.txn().ifVersion(bytes, 0, 8, Relation.GREATER, 0).get(bytes, 0, 8);
            case 7 -> request.delete(bytes, 0, 8);
            default -> request.get(bytes, 0, 8);
        };
    }

    private static long allocated(long[] threads) {
        return Arrays.stream(((ThreadMXBean) ManagementFactory.getThreadMXBean()).getThreadAllocatedBytes(threads))
                .sum();
    }

    @Override
    public void onReply(long token, BufferReply reply) {
        pairCount += reply.hasNextPair() && reply.nextPair().valueLength() == 256 ? 1 : 0;
    }

    @Override
    public void onFailure(long token, SteleException failure) {
        throw failure;
    }
}
