package io.stele.gateway.http;

import io.grpc.Status;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.stele.gateway.call.CallCounts;
import io.stele.gateway.call.ClientVersions;
import io.stele.gateway.call.MethodTable;
import io.stele.gateway.call.Traffic;
import io.stele.gateway.node.NodeCalls;
import io.stele.gateway.node.StatusReader;
import io.stele.gateway.platform.ProcessMetrics;
import io.stele.transport.frontend.FrontEndContext;
import io.stele.transport.metrics.GrpcCodes;
import io.stele.transport.metrics.MetricType;
import io.stele.transport.metrics.MetricsWriter;
import io.stele.transport.server.port.Caller;
import io.stele.transport.tls.CertificateExpiry;
import java.util.List;
import java.util.function.ToLongFunction;

/** Writes {@code /metrics} in Prometheus' text format: the node's metrics, then the gateway's. */
final class MetricsPage {
    private static final String TYPE = "text/plain; version=0.0.4; charset=utf-8";

    private final NodeCalls node;
    private final String version;
    private final List<CertificateExpiry> certificates;
    private final List<CallCounts> calls;
    private final ClientVersions versions;
    private final Traffic traffic;
    private final HealthCounts health;
    private final MetricsWriter out = new MetricsWriter();

    MetricsPage(NodeCalls node, FrontEndContext context, MethodTable methods, HealthCounts health) {
        this.node = node;
        version = context.serverVersion();
        certificates = context.certificates().get();
        calls = List.copyOf(methods.counts());
        versions = methods.versions();
        traffic = methods.traffic();
        this.health = health;
    }

    void answer(HttpCall call) {
        node.call(
                Caller.PROBE,
                node.writer().metrics(),
                reply -> {
                    write();
                    call.reply(
                            HttpResponseStatus.OK, TYPE, MetricsWriter.merge(StatusReader.metrics(reply), out.text()));
                },
                status -> call.reply(
                        HttpResponseStatus.SERVICE_UNAVAILABLE, HttpReplies.TEXT, PageRoutes.text(status) + '\n'));
    }

    private void write() {
        out.family("etcd_server_version", "The etcd API version of this member.", MetricType.GAUGE);
        out.label("server_version", version).value(1);
        out.family("etcd_cluster_version", "The etcd API version of the cluster.", MetricType.GAUGE);
        out.label("cluster_version", version.substring(0, version.lastIndexOf('.')))
                .value(1);
        health.write(out);
        certificates();
        requests();
        calls("grpc_server_started_total", "Requests started.", CallCounts::started);
        handled();
        calls("grpc_server_msg_received_total", "gRPC messages received.", CallCounts::received);
        calls("grpc_server_msg_sent_total", "gRPC messages sent.", CallCounts::sent);
        durations();
        out.counter(
                "etcd_network_client_grpc_received_bytes_total",
                "Bytes received from gRPC clients.",
                traffic.received());
        out.counter("etcd_network_client_grpc_sent_bytes_total", "Bytes sent to gRPC clients.", traffic.sent());
        new ProcessMetrics(out).write();
    }

    private void certificates() {
        out.family(
                "stele_certificate_expiry_timestamp_seconds",
                "Unix time at which a certificate in use expires.",
                MetricType.GAUGE);
        for (CertificateExpiry certificate : certificates) {
            out.label("use", certificate.use())
                    .label("file", certificate.file())
                    .label("subject", certificate.subject())
                    .label("serial", certificate.serial())
                    .value(certificate.notAfter().getEpochSecond());
        }
    }

    private void requests() {
        out.family("etcd_server_client_requests_total", "Requests to the etcd v3 API.", MetricType.COUNTER);
        versions.all().forEach((name, counts) -> {
            out.label("type", "unary")
                    .label("client_api_version", name)
                    .value(counts.unary().sum());
            out.label("type", "stream")
                    .label("client_api_version", name)
                    .value(counts.stream().sum());
        });
    }

    private void calls(String name, String help, ToLongFunction<CallCounts> count) {
        out.family(name, help, MetricType.COUNTER);
        for (CallCounts counts : calls) {
            labels(counts).value(count.applyAsLong(counts));
        }
    }

    private void handled() {
        out.family("grpc_server_handled_total", "Requests completed, by status code.", MetricType.COUNTER);
        for (CallCounts counts : calls) {
            for (Status.Code code : Status.Code.values()) {
                out.label("grpc_code", GrpcCodes.label(code.value()));
                labels(counts).value(counts.handled(code)); // also at 0, so that rate() sees the first failure
            }
        }
    }

    private void durations() {
        List<CallCounts> measured = calls.stream()
                .filter(counts -> counts.durations() != null && counts.started() > 0)
                .toList();
        if (!measured.isEmpty()) {
            out.family("grpc_server_handling_seconds", "Request latency.", MetricType.HISTOGRAM);
            measured.forEach(counts -> labels(counts).histogram(counts.durations()));
        }
    }

    private MetricsWriter labels(CallCounts counts) {
        return out.label("grpc_method", counts.method())
                .label("grpc_service", counts.service())
                .label("grpc_type", counts.type());
    }
}
