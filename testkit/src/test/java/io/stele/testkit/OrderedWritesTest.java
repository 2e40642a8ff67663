package io.stele.testkit;

import static io.stele.testkit.Conditions.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.stele.client.Bytes;
import io.stele.client.ClientContext;
import io.stele.client.PutOptions;
import io.stele.client.SteleClient;
import io.stele.client.SteleException;
import io.stele.client.internal.OrderedWrites;
import io.stele.transport.codec.ErrorCode;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

@Tag("slow")
@Timeout(120)
@ExtendWith(SteleExtension.class)
final class OrderedWritesTest {
    private static boolean succeeds(CompletableFuture<?> request) {
        return request.handle((result, failure) -> failure == null).join();
    }

    @Test
    void shouldRejectALateWriteAlthoughAnotherSlotWasFreedAfterIt(EmbeddedStele stele, SteleClient admin)
            throws Exception {
        try (Proxy proxy = new Proxy(stele.endpoint(0));
                SteleClient client = SteleClient.connect(new ClientContext()
                        .endpoints(proxy.endpoint())
                        .exactlyOnce(true)
                        .requestTimeout(Duration.ofMillis(500)))) {
            OrderedWrites series = new OrderedWrites();
            proxy.delay("delayed", 0);
            while (!proxy.isDelaying()) {
                CompletableFuture<?> late = series.next(() -> client.kv().put("key", "delayed"));
                succeeds(CompletableFuture.allOf(late, client.kv().put("other", "value")));
            }
            await(() -> succeeds(series.next(() -> client.kv().put("key", "last"))));
            proxy.deliverDelayed();
            assertEquals(
                    Bytes.of("last"),
                    admin.blocking().get(Bytes.of("key")).first().value());
        }
    }

    /** The client has one session, with 128 slots. */
    @Test
    void shouldFreeTheSlotOfAFailedWriteWhenItsSeriesEnds(EmbeddedStele stele) {
        try (SteleClient client = SteleClient.connect(
                new ClientContext().endpoints(stele.endpoint(0)).inFlightMax(1))) {
            for (int i = 0; i < 300; i++) {
                OrderedWrites series = new OrderedWrites();
                CompletableFuture<?> put = series.next(
                        () -> client.kv().put(Bytes.of("leased"), Bytes.EMPTY, PutOptions.DEFAULT.withLease(7)));
                Throwable cause =
                        assertThrows(CompletionException.class, put::join).getCause();
                assertEquals(
                        ErrorCode.NOT_FOUND,
                        assertInstanceOf(SteleException.class, cause).code());
                series.end();
            }
        }
    }
}
