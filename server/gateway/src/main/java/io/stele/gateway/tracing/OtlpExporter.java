package io.stele.gateway.tracing;

import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.TlsChannelCredentials;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.opentelemetry.exporter.otlp.trace.OtlpGrpcSpanExporter;
import io.opentelemetry.exporter.otlp.trace.OtlpGrpcSpanExporterBuilder;
import io.opentelemetry.sdk.common.export.MemoryMode;
import io.stele.protocol.HostAndPort;
import io.stele.transport.tls.Pem;
import io.stele.transport.tracing.RequestSpan;
import io.stele.transport.tracing.TraceExporter;
import java.io.ByteArrayInputStream;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Sends spans as etcd does: OTLP over gRPC. The SDK logs failures, at a limited rate. After a long outage of the
 * collector, gRPC's backoff can delay the next connection by about two minutes.
 */
final class OtlpExporter implements TraceExporter {
    private static final long TIMEOUT_MS_DEFAULT = 10_000;

    private final SpanConverter converter;
    private final OtlpGrpcSpanExporter exporter;
    private final EventLoopGroup thread;
    private final ManagedChannel channel;
    private long timeoutMs = TIMEOUT_MS_DEFAULT;

    @SuppressWarnings("deprecation") // only setChannel reaches a Unix socket, or a name with an underscore
    OtlpExporter(HostAndPort collector, Map<String, String> resource, Map<String, String> environment) {
        OtelVariables variables = new OtelVariables(environment);
        Map<String, String> attributes = new HashMap<>();
        variables.applyPairs("OTEL_RESOURCE_ATTRIBUTES", attributes::put);
        attributes.putAll(resource);
        converter = new SpanConverter(attributes);

        OtlpGrpcSpanExporterBuilder builder = OtlpGrpcSpanExporter.builder();
        builder.setMemoryMode(MemoryMode.IMMUTABLE_DATA); // an idle member keeps no buffers
        variables.applyPairs(
                variables.exporter("HEADERS"),
                (name, value) -> builder.addHeader(
                        Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER).name(), value));
        variables.apply(variables.exporter("COMPRESSION"), builder::setCompression);
        variables.apply(variables.exporter("TIMEOUT"), text -> {
            long ms = Integer.toUnsignedLong(Integer.parseUnsignedInt(text));
            timeoutMs = ms == 0 ? Integer.MAX_VALUE : ms;
        });
        builder.setTimeout(timeoutMs, TimeUnit.MILLISECONDS);
        CollectorAddress address = CollectorAddress.of(collector);
        NettyChannelBuilder target = address.channel(credentials(address, variables));
        variables.logUnread();

        thread = new MultiThreadIoEventLoopGroup(
                1, new DefaultThreadFactory("stele-tracing-io", true), NioIoHandler.newFactory());
        channel = target.eventLoopGroup(thread).build();
        try {
            exporter = builder.setChannel(channel).build();
        } catch (RuntimeException | LinkageError e) {
            disconnect();
            throw e;
        }
    }

    private static ChannelCredentials credentials(CollectorAddress address, OtelVariables variables) {
        String trusted = variables.value(variables.exporter("CERTIFICATE"));
        String certificate = variables.value(variables.exporter("CLIENT_CERTIFICATE"));
        String key = variables.value(variables.exporter("CLIENT_KEY"));
        if (!address.isTls() && trusted.isEmpty() && certificate.isEmpty()) {
            return InsecureChannelCredentials.create();
        }
        TlsChannelCredentials.Builder tls = TlsChannelCredentials.newBuilder();
        try {
            if (!trusted.isEmpty()) {
                tls.trustManager(new File(trusted));
            }
            if (!certificate.isEmpty()) {
                // gRPC reads only PKCS #8, which cfssl, kubeadm and cert-manager do not write by default.
                String pkcs8 =
                        Pem.text("PRIVATE KEY", Pem.privateKey(Path.of(key)).getEncoded());
                tls.keyManager(
                        new ByteArrayInputStream(Files.readAllBytes(Path.of(certificate))),
                        new ByteArrayInputStream(pkcs8.getBytes(StandardCharsets.US_ASCII)));
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read a certificate or key file that OTEL_EXPORTER_OTLP_* names", e);
        }
        return tls.build();
    }

    @Override
    public boolean export(List<RequestSpan> requests) {
        return exporter.export(converter.convert(requests))
                .join(2 * timeoutMs, TimeUnit.MILLISECONDS)
                .isSuccess();
    }

    @Override
    public void close() {
        exporter.shutdown();
        disconnect();
    }

    private void disconnect() {
        channel.shutdownNow();
        var unused = thread.shutdownGracefully();
    }
}
