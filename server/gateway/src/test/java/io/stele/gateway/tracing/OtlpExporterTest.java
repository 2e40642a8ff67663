package io.stele.gateway.tracing;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Empty;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.TlsServerCredentials;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ServerCalls;
import io.stele.protocol.HostAndPort;
import io.stele.transport.tls.CertificateAuthority;
import io.stele.transport.tls.CertificateFiles;
import io.stele.transport.tls.Pem;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.sec.ECPrivateKey;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
final class OtlpExporterTest {
    private static final String SERVICE = "opentelemetry.proto.collector.trace.v1.TraceService";

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldExportOverMutualTls(boolean isSec1, @TempDir Path directory) throws Exception {
        CertificateAuthority ca = CertificateAuthority.create(directory, "ca");
        CertificateFiles member = ca.issue("member");
        if (isSec1) {
            PrivateKeyInfo info =
                    PrivateKeyInfo.getInstance(Pem.privateKey(member.keyFile()).getEncoded());
            ECPrivateKey key = new ECPrivateKey(
                    256,
                    ECPrivateKey.getInstance(info.parsePrivateKey()).getKey(),
                    info.getPrivateKeyAlgorithm().getParameters());
            Files.writeString(member.keyFile(), Pem.text("EC PRIVATE KEY", key.getEncoded()));
        }
        Map<String, String> environment = Map.of(
                "OTEL_EXPORTER_OTLP_TIMEOUT", "60000",
                "OTEL_EXPORTER_OTLP_CERTIFICATE", ca.certFile().toString(),
                "OTEL_EXPORTER_OTLP_CLIENT_CERTIFICATE", member.certFile().toString(),
                "OTEL_EXPORTER_OTLP_CLIENT_KEY", member.keyFile().toString());
        Server collector = collector(ca);
        try (OtlpExporter exporter =
                new OtlpExporter(new HostAndPort("127.0.0.1", collector.getPort()), Map.of(), environment)) {
            assertTrue(exporter.export(List.of()));
        } finally {
            collector.shutdownNow();
        }
    }

    private static Server collector(CertificateAuthority ca) throws Exception {
        CertificateFiles files = ca.issue("collector", "127.0.0.1");
        var tls = TlsServerCredentials.newBuilder()
                .keyManager(files.certFile().toFile(), files.keyFile().toFile())
                .trustManager(ca.certFile().toFile())
                .clientAuth(TlsServerCredentials.ClientAuth.REQUIRE)
                .build();
        var anyMessage = ProtoUtils.marshaller(Empty.getDefaultInstance());
        var export = MethodDescriptor.newBuilder(anyMessage, anyMessage)
                .setType(MethodDescriptor.MethodType.UNARY)
                .setFullMethodName(SERVICE + "/Export")
                .build();
        return NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), tls)
                .addService(ServerServiceDefinition.builder(SERVICE)
                        .addMethod(export, ServerCalls.asyncUnaryCall((request, response) -> {
                            response.onNext(Empty.getDefaultInstance());
                            response.onCompleted();
                        }))
                        .build())
                .build()
                .start();
    }
}
