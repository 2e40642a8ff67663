package io.stele.simulator.recipes;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stele.client.Outcome;
import io.stele.client.PutResult;
import io.stele.client.SteleException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** On etcd, the writes of one key wait for each other in the client. */
final class HeldWritesTest {
    private final Events events = new Events(1);
    private final Store store = new Store(events);
    private final SimProcess process =
            new SimProcess(events, store, "p", SimProcess.Contract.ETCD, Duration.ofMillis(200));

    @Test
    void shouldNotTimeOutWhileEarlierWritesSucceed() {
        pipeline().forEach(process::join);
        assertEquals("299", store.keys.get("k").value());
    }

    @Test
    void shouldNeverSendAWriteWhoseOwnTimeoutEndsWhileItWaits() {
        process.join(process.client.kv().get("k"));
        List<CompletableFuture<PutResult>> ahead = pipeline();
        var late = process.client.kv().withTimeout(Duration.ofMillis(50)).put("k", "late");
        SteleException failure = (SteleException) process.join(late.handle((done, cause) -> cause));
        assertEquals(Outcome.NOT_APPLIED, failure.outcome());
        ahead.forEach(process::join);
        assertEquals(
                "299",
                process.join(process.client.kv().get("k")).first().value().utf8());
    }

    private List<CompletableFuture<PutResult>> pipeline() {
        return IntStream.range(0, 300)
                .mapToObj(i -> process.client.kv().put("k", Integer.toString(i)))
                .toList();
    }
}
