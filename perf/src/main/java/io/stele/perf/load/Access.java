package io.stele.perf.load;

import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContextBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.stele.client.ClientContext;
import io.stele.client.ClientTls;
import io.stele.gateway.etcdserverpb.AuthGrpc;
import io.stele.gateway.etcdserverpb.AuthenticateRequest;
import io.stele.protocol.ApiError;
import io.stele.protocol.ErrorTexts;
import io.stele.transport.tls.Pem;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;

/** How the benchmark connects: TLS files and a user, for the native client and for gRPC. An absent value is null. */
public record Access(
        boolean usesTls,
        Path caFile,
        Path certFile,
        Path keyFile,
        boolean skipsVerification,
        String user,
        String password) {
    public static final Access PLAINTEXT = new Access(false, null, null, null, false, null, null);

    private static final long LOGIN_SECONDS_MAX = 10;

    /** Wide enough that flow control does not pace a large list. */
    private static final int FLOW_CONTROL_WINDOW = 8 << 20;

    public Access as(String name, String secret) {
        return new Access(usesTls, caFile, certFile, keyFile, skipsVerification, name, secret);
    }

    /** The Java client's default settings, except that it is routed as a busy client at any rate of requests. */
    public ClientContext context(List<String> endpoints) {
        return context(endpoints, ClientTls.DEFAULT).followLeader(true);
    }

    /** The default routing, and BoringSSL, because the JDK's handshakes would make the generator a fleet's limit. */
    public ClientContext lightContext(List<String> endpoints) {
        return context(endpoints, ClientTls.DEFAULT.withNativeProvider());
    }

    private ClientContext context(List<String> endpoints, ClientTls provider) {
        ClientContext context = new ClientContext().endpoints(String.join(",", endpoints));
        if (usesTls) {
            ClientTls tls = caFile == null ? provider : provider.withTrustedCa(caFile);
            tls = certFile == null ? tls : tls.withCertificate(certFile, keyFile);

            context.tls(skipsVerification ? tls.withInsecureSkipVerify() : tls);
        }
        return user == null ? context : context.credentials(user, password);
    }

    /** A gRPC channel builder. With a user this logs in at once, and again when the token is refused. */
    public NettyChannelBuilder channel(String endpoint) {
        if (user == null) {
            return transport(endpoint);
        }
        return transport(endpoint)
                .intercept(new TokenRenewal(user, password, login(endpoint).orElse("")));
    }

    /** For load: no executor between the network and the callbacks, no retries, and replies of any length. */
    public NettyChannelBuilder loadChannel(String endpoint) {
        return channel(endpoint)
                .directExecutor()
                .flowControlWindow(FLOW_CONTROL_WINDOW)
                .maxInboundMessageSize(Integer.MAX_VALUE)
                .disableRetry();
    }

    private Optional<String> login(String endpoint) {
        ManagedChannel channel = transport(endpoint).build();
        try {
            return Optional.of(AuthGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(LOGIN_SECONDS_MAX, TimeUnit.SECONDS)
                    .authenticate(AuthenticateRequest.newBuilder()
                            .setName(user)
                            .setPassword(password)
                            .build())
                    .getToken());
        } catch (StatusRuntimeException e) {
            if (ErrorTexts.etcdError(e.getStatus().getDescription()) == ApiError.AUTH_NOT_ENABLED) {
                return Optional.empty();
            }
            throw new BenchException("cannot log in as " + user + " at " + endpoint + ": " + Reason.of(e), e);
        } finally {
            channel.shutdownNow();
        }
    }

    /** A channel to {@code host:port}, for any host name that resolves. */
    public static NettyChannelBuilder address(String endpoint) {
        if (!endpoint.matches("[^/]+:\\d{1,5}")) { // one of gRPC's own forms, such as dns:///host:port
            return NettyChannelBuilder.forTarget(endpoint);
        }
        int colon = endpoint.lastIndexOf(':');
        String host = endpoint.substring(0, colon);
        int port = Integer.parseInt(endpoint.substring(colon + 1));
        if (host.contains(":") || URI.create("//" + endpoint).getHost() != null) {
            return NettyChannelBuilder.forAddress(host, port);
        }
        try { // grpc-java refuses host names that java.net.URI refuses, such as with an underscore
            return NettyChannelBuilder.forAddress(InetAddress.getByName(host).getHostAddress(), port);
        } catch (UnknownHostException e) {
            throw new BenchException("cannot resolve " + endpoint + ": " + e.getMessage(), e);
        }
    }

    private NettyChannelBuilder transport(String endpoint) {
        NettyChannelBuilder builder = address(endpoint);
        return usesTls ? builder.sslContext(tls(GrpcSslContexts.forClient())) : builder.usePlaintext();
    }

    /** Completes a TLS context with the certificates. */
    public SslContext tls(SslContextBuilder tls) {
        if (skipsVerification) {
            tls.trustManager(InsecureTrustManagerFactory.INSTANCE);
        } else if (caFile != null) {
            tls.trustManager(Pem.certificates(caFile));
        }
        if (certFile != null) {
            tls.keyManager(Pem.privateKey(keyFile), Pem.certificates(certFile));
        }
        try {
            return tls.build();
        } catch (SSLException e) {
            throw new BenchException("cannot set up TLS: " + e.getMessage(), e);
        }
    }

    /** For reports; never contains the password. */
    @Override
    public String toString() {
        String transport = certFile == null ? "TLS" : "mutual TLS";
        return (usesTls ? transport : "plaintext") + (user == null ? "" : ", user " + user);
    }
}
