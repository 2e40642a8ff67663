package io.stele.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.transport.SenderContext;
import io.stele.client.metrics.MicrometerObservations;
import io.stele.protocol.TraceParent;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class ObservationsTest {
    private final FakeServer server = new FakeServer();
    private final Recorder recorder = new Recorder();
    private final ClientContext context = recorder.bind(server.context());

    /** Numbers the spans from 1, and propagates them as Micrometer Tracing does. */
    static final class Recorder implements ObservationHandler<SenderContext<Object>> {
        private final ObservationRegistry registry = ObservationRegistry.create();
        private final BlockingQueue<Observation.Context> stopped = new LinkedBlockingQueue<>();
        private final AtomicInteger count = new AtomicInteger();

        ClientContext bind(ClientContext context) {
            registry.observationConfig().observationHandler(this);
            return MicrometerObservations.bind(context, registry);
        }

        @Override
        public boolean supportsContext(Observation.Context context) {
            return context instanceof SenderContext;
        }

        @Override
        public void onStart(SenderContext<Object> context) {
            context.getSetter()
                    .set(
                            context.getCarrier(),
                            "traceparent",
                            span(count.incrementAndGet()).toString());
        }

        @Override
        public void onStop(SenderContext<Object> context) {
            stopped.add(context);
        }
    }

    @AfterEach
    void close() {
        server.close();
    }

    @Test
    void shouldSendOneSpanWithEveryAttempt() throws InterruptedException {
        try (SteleClient client = SteleClient.connect(context)) {
            client.blocking().put("k", "v");
            server.refusals.set(2);
            assertEquals(Optional.of("v"), client.blocking().value("k"));
            assertThrows(SteleException.class, () -> client.blocking().revoke(1));

            assertEquals(List.of(span(1), span(2), span(2), span(2), span(3)), server.traces);
            assertNull(assertStopped("Put", "OK").getError());
            assertStopped("Range", "OK");
            assertInstanceOf(
                    SteleException.class,
                    assertStopped("LeaseRevoke", "NOT_FOUND").getError());
        }
        assertTrue(recorder.stopped.isEmpty());
    }

    @Test
    void shouldEndTheSpanOfACancelledRequest() throws InterruptedException {
        try (SteleClient client = SteleClient.connect(context)) {
            server.refusals.set(Integer.MAX_VALUE);
            assertTrue(client.kv().get("k").cancel(false));
            assertStopped("Range", "CANCELLED");
        }
    }

    @Test
    void shouldKeepTheRequestsOfAnUpdateUnderItsCaller() throws InterruptedException {
        try (SteleClient client = SteleClient.connect(context)) {
            Observation parent = Observation.start("checkout", recorder.registry);
            var unused = parent.scoped(() -> client.kv().counter("n").increment());

            assertEquals(parent, assertStopped("Range", "OK").getParentObservation());
            assertEquals(parent, assertStopped("Txn", "OK").getParentObservation());
        }
    }

    @Test
    void shouldServeRequestsWhenTheTracerFails() {
        context.tracer(operation -> new RequestTracer.Span() {
            @Override
            public String traceparent() {
                throw new IllegalStateException("planted");
            }

            @Override
            public void end(SteleException failure) {
                throw new IllegalStateException("planted");
            }
        });
        try (SteleClient client = SteleClient.connect(context)) {
            assertEquals(Optional.empty(), client.blocking().value("k"));
        }
    }

    private Observation.Context assertStopped(String operation, String code) throws InterruptedException {
        Observation.Context next = recorder.stopped.take();
        assertEquals(operation, next.getLowCardinalityKeyValue("operation").getValue());
        assertEquals(code, next.getLowCardinalityKeyValue("code").getValue());
        return next;
    }

    private static TraceParent span(int number) {
        return new TraceParent(1, 2, number, number % 2 == 0);
    }
}
