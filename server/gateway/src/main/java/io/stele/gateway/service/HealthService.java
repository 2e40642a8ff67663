package io.stele.gateway.service;

import io.grpc.Status;
import io.stele.gateway.call.Method;
import io.stele.gateway.call.ResponseSink;
import io.stele.gateway.health.HealthCheckRequest;
import io.stele.gateway.health.HealthCheckResponse;
import io.stele.gateway.health.HealthGrpc;
import java.util.List;

/** The grpc.health.v1 service. A member that can respond reports SERVING. */
public final class HealthService {
    private static final HealthCheckResponse SERVING = HealthCheckResponse.newBuilder()
            .setStatus(HealthCheckResponse.ServingStatus.SERVING)
            .build();

    public List<Method<?, ?>> methods() {
        return List.of(
                Method.of(HealthGrpc.getCheckMethod(), this::check),
                Method.of(HealthGrpc.getWatchMethod(), this::watch));
    }

    private void check(HealthCheckRequest request, ResponseSink<HealthCheckResponse> sink) {
        if (request.getService().isEmpty()) {
            sink.reply(SERVING);
        } else {
            sink.fail(Status.NOT_FOUND.withDescription("unknown service"));
        }
    }

    /** Sends the status once and keeps the stream open, since the status never changes. */
    private void watch(HealthCheckRequest request, ResponseSink<HealthCheckResponse> sink) {
        sink.send(
                request.getService().isEmpty()
                        ? SERVING
                        : HealthCheckResponse.newBuilder()
                                .setStatus(HealthCheckResponse.ServingStatus.SERVICE_UNKNOWN)
                                .build());
    }
}
