package io.stele.perf.target;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.grpc.netty.shaded.io.netty.handler.ssl.JdkSslContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContextBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslProvider;
import io.stele.perf.load.Access;
import io.stele.perf.load.ScrapedMetrics;
import io.stele.protocol.codec.ClientHelloEncoder;
import io.stele.protocol.codec.MessageHeaderDecoder;
import io.stele.protocol.codec.MessageHeaderEncoder;
import io.stele.protocol.codec.ServerHelloDecoder;
import io.stele.transport.socket.FrameDescriptor;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.nio.ByteOrder;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** What the endpoints tell a client that has not logged in: whether they are Stele, and their metrics. */
final class ServerInfo {
    private static final int HELLO_TIMEOUT_MS = 10_000;
    private static final int METRICS_TIMEOUT_MS = 3_000;
    private static final int LENGTH_MAX = 16 << 20;

    private final List<String> endpoints;
    private final Access access;
    private SSLSocketFactory tls;
    private Set<String> releases;

    ServerInfo(List<String> endpoints, Access access) {
        this.endpoints = endpoints;
        this.access = access;
    }

    List<String> endpoints() {
        return endpoints;
    }

    Access access() {
        return access;
    }

    /** Such as "stele 0.6.0". Over gRPC, Stele reports etcd's API version, so this takes the native handshake. */
    Optional<String> stele() {
        if (releases == null) {
            releases = new TreeSet<>();
            endpoints.forEach(endpoint -> release(endpoint).ifPresent(releases::add));
        }
        return releases.isEmpty() ? Optional.empty() : Optional.of("stele " + String.join(" and ", releases));
    }

    private Optional<String> release(String endpoint) {
        ExpandableArrayBuffer request = new ExpandableArrayBuffer();
        ClientHelloEncoder hello = new ClientHelloEncoder()
                .wrapAndApplyHeader(request, Integer.BYTES, new MessageHeaderEncoder())
                .wireVersion(ClientHelloEncoder.SCHEMA_VERSION)
                .frameLengthMax(LENGTH_MAX);
        hello.clientName("stele-bench").putCredentials(new byte[0], 0, 0);
        request.putInt(0, hello.limit() - Integer.BYTES, ByteOrder.LITTLE_ENDIAN);
        try (Socket socket = connect(endpoint, HELLO_TIMEOUT_MS)) {
            socket.getOutputStream().write(FrameDescriptor.preface().byteArray());
            socket.getOutputStream().write(request.byteArray(), 0, hello.limit());
            DataInputStream in = new DataInputStream(socket.getInputStream());
            int length = Integer.reverseBytes(in.readInt());
            if (length < MessageHeaderDecoder.ENCODED_LENGTH || length > LENGTH_MAX) {
                return Optional.empty();
            }
            byte[] bytes = new byte[length];
            in.readFully(bytes);
            UnsafeBuffer reply = new UnsafeBuffer(bytes);
            MessageHeaderDecoder header = new MessageHeaderDecoder().wrap(reply, 0);
            return header.templateId() == ServerHelloDecoder.TEMPLATE_ID
                    ? Optional.of(new ServerHelloDecoder()
                            .wrapAndApplyHeader(reply, 0, header)
                            .serverVersion())
                    : Optional.empty();
        } catch (IOException e) {
            return Optional.empty(); // etcd closes the connection, and the load's own client reports any other cause
        }
    }

    Map<String, ScrapedMetrics> metrics() {
        Map<String, ScrapedMetrics> pages = new LinkedHashMap<>();
        endpoints.forEach(endpoint -> metrics(endpoint).ifPresent(page -> pages.put(endpoint, page)));
        return pages;
    }

    private Optional<ScrapedMetrics> metrics(String endpoint) {
        try (Socket socket = connect(endpoint, METRICS_TIMEOUT_MS)) {
            socket.getOutputStream().write(("GET /metrics HTTP/1.0\r\nHost: " + endpoint + "\r\n\r\n").getBytes(UTF_8));
            return Optional.of(ScrapedMetrics.parse(
                            new String(socket.getInputStream().readNBytes(LENGTH_MAX), UTF_8)))
                    .filter(page -> !page.values().isEmpty());
        } catch (IOException e) {
            return Optional.empty(); // the report says that the server's own figures are missing
        }
    }

    private Socket connect(String endpoint, int timeoutMs) throws IOException {
        int colon = endpoint.lastIndexOf(':');
        String host = endpoint.substring(0, colon).replaceAll("[\\[\\]]", "");
        int port = Integer.parseInt(endpoint.substring(colon + 1));
        Socket socket = new Socket(Proxy.NO_PROXY);
        try {
            socket.connect(new InetSocketAddress(host, port), timeoutMs);
            socket.setSoTimeout(timeoutMs);
            if (!access.usesTls()) {
                return socket;
            }
            SSLSocket secure = (SSLSocket) tls().createSocket(socket, host, port, true);
            SSLParameters parameters = secure.getSSLParameters();
            parameters.setEndpointIdentificationAlgorithm(access.skipsVerification() ? null : "HTTPS");
            secure.setSSLParameters(parameters);
            return secure;
        } catch (IOException | RuntimeException e) {
            socket.close();
            throw e;
        }
    }

    private synchronized SSLSocketFactory tls() {
        if (tls == null) {
            tls = ((JdkSslContext) access.tls(SslContextBuilder.forClient().sslProvider(SslProvider.JDK)))
                    .context()
                    .getSocketFactory();
        }
        return tls;
    }
}
