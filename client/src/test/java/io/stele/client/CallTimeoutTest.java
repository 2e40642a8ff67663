package io.stele.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.client.internal.Unblocked;
import io.stele.protocol.codec.ErrorCode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The client's own timeout is longer than the test's, so only a call's timeout can end a request. */
@Timeout(60)
final class CallTimeoutTest {
    private static final Duration SHORT = Duration.ofMillis(20);

    private final FakeServer server = new FakeServer();
    private final ClientContext context = server.context().requestTimeout(Duration.ofHours(1));

    @AfterEach
    void close() {
        server.close();
    }

    @Test
    void shouldEndEveryKindOfCall() {
        try (SteleClient client = SteleClient.connect(context)) {
            ClientView inner = client.namespace(Bytes.of("a/")).namespace(Bytes.of("b/"));
            server.isMute = true;
            var patient = inner.kv().counter("n").increment();

            for (CompletableFuture<?> call : List.of(
                    inner.kv().withTimeout(SHORT).timed().get("k"),
                    inner.kv().withTimeout(SHORT).put("k", "v"),
                    inner.kv().withTimeout(SHORT).compact(1, false),
                    inner.kv().withTimeout(SHORT).counter("n").increment(),
                    inner.kv().withTimeout(SHORT).stream(Bytes.of("k"), GetOptions.DEFAULT, pair -> {}),
                    inner.lease().withTimeout(SHORT).grant(5),
                    inner.lease().withTimeout(SHORT).timeToLive(1, true),
                    inner.index().withTimeout(SHORT).list(),
                    client.maintenance().withTimeout(SHORT).status(),
                    client.cluster().withTimeout(SHORT).members(),
                    client.auth().withTimeout(SHORT).status())) {
                assertTrue(failure(call).isTransient());
            }
            assertThrows(
                    SteleException.class,
                    () -> inner.blocking().withTimeout(SHORT).get("k"));
            assertFalse(patient.isDone());
        }
    }

    @Test
    void shouldEndACallThatWaitsBehindOthers() {
        try (SteleClient client = SteleClient.connect(context.inFlightMax(1))) {
            server.isMute = true;
            var ahead = Unblocked.call(
                    () -> List.of(client.kv().get("sent"), client.kv().get("queued")));

            assertEquals(
                    ErrorCode.RESOURCE_EXHAUSTED,
                    failure(client.kv().withTimeout(SHORT).get("k")).code());
            assertTrue(ahead.stream().noneMatch(CompletableFuture::isDone));
        }
    }

    /** Otherwise the member would take it for a hurried caller, and its miss for no reason to refuse others. */
    @Test
    void shouldTellTheMemberHowLongAWriteHasWaitedForItsSession() throws InterruptedException {
        Duration timeout = Duration.ofMillis(16_384);
        try (SteleClient client = SteleClient.connect(context)) {
            server.isCutOff = true;
            var put = client.kv().withTimeout(timeout).put("k", "v");
            Thread.sleep(600);
            server.isCutOff = false;

            put.join();

            assertEquals(timeout.toNanos(), server.callerTimeoutNs);
            assertTrue(server.callerSpentNs >= Duration.ofMillis(300).toNanos(), "spent " + server.callerSpentNs);
        }
    }

    /** Otherwise a job with low limits of its own would make the member refuse the callers that it serves in time. */
    @Test
    void shouldNotBlameTheMemberForAWaitAtTheClientsOwnLimit() throws InterruptedException {
        Duration timeout = Duration.ofMillis(16_384);
        try (SteleClient client = SteleClient.connect(context.inFlightMax(1))) {
            server.readSlowly();
            var calls = Unblocked.call(() -> List.of(
                    client.kv().get("sent"), client.kv().withTimeout(timeout).get("queued")));
            Thread.sleep(600);
            server.endReads();

            calls.forEach(CompletableFuture::join);

            assertTrue(server.callerTimeoutNs < timeout.toNanos(), "timeout " + server.callerTimeoutNs);
        }
    }

    @Test
    void shouldKeepTheConnection() {
        try (SteleClient client = SteleClient.connect(context)) {
            client.blocking().put("k", "v");
            server.swallows.set(1);

            assertEquals(
                    ErrorCode.DEADLINE_EXCEEDED,
                    failure(client.kv().withTimeout(SHORT).get("k")).code());
            assertEquals(
                    Optional.of("v"),
                    client.blocking()
                            .withTimeout(Duration.ofSeconds(Long.MAX_VALUE))
                            .value("k"));
            assertEquals(1, server.acceptedCount());
            assertThrows(IllegalArgumentException.class, () -> client.kv().withTimeout(Duration.ZERO));
        }
    }

    @Test
    void shouldOutlastTheClientsTimeout() {
        try (SteleClient client = SteleClient.connect(context.requestTimeout(Duration.ofMillis(1)))) {
            server.refusals.set(7);
            assertEquals(
                    Optional.empty(),
                    client.blocking().withTimeout(Duration.ofHours(1)).value("k"));
        }
    }

    private static SteleException failure(CompletableFuture<?> call) {
        return assertThrows(SteleException.class, () -> BlockingClient.await(call));
    }
}
