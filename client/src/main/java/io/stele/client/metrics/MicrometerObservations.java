package io.stele.client.metrics;

import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.transport.Kind;
import io.micrometer.observation.transport.SenderContext;
import io.stele.client.ClientContext;
import io.stele.client.RequestTracer;
import io.stele.client.SteleException;
import io.stele.protocol.TraceParent;
import io.stele.protocol.codec.ErrorCode;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reports each request as the Micrometer observation {@code stele.client.call}, with the keys {@code operation} and
 * {@code code}. With Micrometer Tracing and W3C propagation, the server continues the request's span. The application
 * must provide Micrometer.
 */
public final class MicrometerObservations {
    static { // the client may be on the module path while Micrometer is on the class path
        MicrometerObservations.class
                .getModule()
                .addReads(ClassLoader.getSystemClassLoader().getUnnamedModule());
    }

    private MicrometerObservations() {}

    /** Sets the tracer of a context, before connecting, and returns the context. */
    public static ClientContext bind(ClientContext context, ObservationRegistry registry) {
        return bind(context, () -> registry);
    }

    /** Likewise for a registry that is created after the client. The supplier is called for each request. */
    public static ClientContext bind(ClientContext context, Supplier<ObservationRegistry> registry) {
        return context.tracer(new Tracer(registry, null));
    }

    /** Without a parent, the calling thread's current observation is used. */
    private record Tracer(
            Supplier<ObservationRegistry> registry,
            @Nullable Observation parent) implements RequestTracer {
        @Override
        public RequestTracer.@Nullable Span start(String operation) {
            ObservationRegistry current = registry.get();
            return current.isNoop() ? null : new Observed(current, parent, operation);
        }

        @Override
        public RequestTracer withCurrentParent() {
            return new Tracer(registry, registry.get().getCurrentObservation());
        }
    }

    private static final class Observed implements RequestTracer.Span {
        private final Map<String, String> headers = new HashMap<>();
        private final Observation observation;

        Observed(ObservationRegistry registry, @Nullable Observation parent, String operation) {
            SenderContext<Map<String, String>> context =
                    new SenderContext<>((carrier, name, value) -> headers.put(name, value), Kind.CLIENT);
            context.setCarrier(headers);
            context.setRemoteServiceName("stele");
            observation = Observation.createNotStarted("stele.client.call", () -> context, registry)
                    .contextualName("stele " + operation)
                    .lowCardinalityKeyValue("operation", operation);
            if (parent != null) {
                observation.parentObservation(parent);
            }
            observation.start();
        }

        @Override
        public @Nullable String traceparent() {
            return headers.get(TraceParent.HEADER);
        }

        @Override
        public void end(@Nullable SteleException failure) {
            observation.lowCardinalityKeyValue("code", (failure == null ? ErrorCode.OK : failure.code()).name());
            if (failure != null) {
                observation.error(failure);
            }
            observation.stop();
        }
    }
}
