package io.stele.gateway.source;

import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.stele.gateway.etcdserverpb.AuthGrpc;
import io.stele.gateway.etcdserverpb.AuthenticateRequest;
import io.stele.protocol.ApiError;
import io.stele.protocol.ErrorTexts;
import io.stele.protocol.HostAndPort;
import io.stele.transport.source.KeySourceException;
import io.stele.transport.tls.TlsContext;
import io.stele.transport.tls.TlsException;
import io.stele.transport.tls.TlsSettings;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.UnknownHostException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * A gRPC connection to a running etcd, optionally logged in. A token expires after some minutes or when any user
 * changes, and reading a large store takes longer, so the connection logs in again when necessary.
 */
final class EtcdConnection implements AutoCloseable {
    /** The deadline of one call. */
    static final long TIMEOUT_SECONDS = 30;

    private static final Metadata.Key<String> TOKEN = Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

    private final ManagedChannel connection;
    /** Null for anonymous access. */
    private final AuthenticateRequest user;

    private Channel channel;

    private EtcdConnection(ManagedChannel connection, AuthenticateRequest user) {
        this.connection = connection;
        this.user = user;
        channel = connection;
    }

    /** Does not connect yet. {@code user} is {@code name:password}, or null. */
    static EtcdConnection open(String endpoint, String user, TlsSettings tls) {
        AuthenticateRequest credentials = user == null ? null : credentials(user);
        NettyChannelBuilder builder = address(endpoint);
        if (endpoint.startsWith("https:")) {
            secure(builder, tls);
        } else if (tls.equals(TlsSettings.NONE)) {
            builder.usePlaintext();
        } else {
            throw new KeySourceException("TLS flags need an https:// endpoint, but --endpoint is " + endpoint);
        }
        return new EtcdConnection(
                builder.maxInboundMessageSize(Integer.MAX_VALUE).build(), credentials);
    }

    private static void secure(NettyChannelBuilder builder, TlsSettings tls) {
        try {
            builder.sslContext(TlsContext.forClient(tls).http2ClientContext());
        } catch (TlsException e) {
            throw new KeySourceException(e.getMessage());
        }
    }

    private static AuthenticateRequest credentials(String user) {
        int colon = user.indexOf(':');
        if (colon <= 0) {
            throw new KeySourceException("--user must be name:password");
        }
        return AuthenticateRequest.newBuilder()
                .setName(user.substring(0, colon))
                .setPassword(user.substring(colon + 1))
                .build();
    }

    private static NettyChannelBuilder address(String endpoint) {
        URI uri = parse(endpoint);
        HostAndPort named = uri == null ? null : HostAndPort.of(uri);
        if (named == null || !endpoint.matches("https?:.*") || named.port() <= 0) {
            throw new KeySourceException(
                    "--endpoint: '" + endpoint + "' must be http://host:port or https://host:port");
        }
        if (uri.getHost() != null) {
            return NettyChannelBuilder.forAddress(named.host(), named.port());
        }
        try { // grpc-java refuses host names that java.net.URI refuses, such as with an underscore
            byte[] found = InetAddress.getByName(named.host()).getAddress();
            return NettyChannelBuilder.forAddress(new InetSocketAddress(InetAddress.getByAddress(found), named.port()));
        } catch (UnknownHostException e) {
            throw new KeySourceException("cannot reach etcd at " + endpoint + ": " + e.getMessage());
        }
    }

    private static URI parse(String endpoint) {
        try {
            return new URI(endpoint);
        } catch (URISyntaxException e) {
            return null;
        }
    }

    /** Logs in, if a user was given. */
    void authenticate() {
        authenticate(TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS));
    }

    void authenticate(long timeoutNs) {
        if (user == null) {
            return;
        }
        Metadata metadata = new Metadata();
        metadata.put(
                TOKEN,
                AuthGrpc.newBlockingStub(connection)
                        .withDeadlineAfter(timeoutNs, TimeUnit.NANOSECONDS)
                        .authenticate(user)
                        .getToken());
        channel = ClientInterceptors.intercept(connection, MetadataUtils.newAttachHeadersInterceptor(metadata));
    }

    /**
     * Call after {@link #authenticate}, which fails unless authentication is enabled. Without a user, a login with no
     * name shows that: etcd 3.4 has no {@code AuthStatus}, and later versions answer it only for root.
     */
    boolean isAuthEnabled() {
        if (user != null) {
            return true;
        }
        try {
            var unused = AuthGrpc.newBlockingStub(connection)
                    .withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                    .authenticate(AuthenticateRequest.getDefaultInstance());
            return true;
        } catch (StatusRuntimeException e) {
            ApiError error = ErrorTexts.etcdError(e.getStatus().getDescription());
            if (error != ApiError.AUTH_NOT_ENABLED && error != ApiError.AUTH_FAILED) {
                throw e;
            }
            return error == ApiError.AUTH_FAILED;
        }
    }

    /** The channel with the current token. It is replaced when {@link #callWithLogin} logs in again. */
    Channel channel() {
        return channel;
    }

    /** Makes a call, and repeats it once with a new token if the old one has expired. */
    <T> T callWithLogin(Function<Channel, T> call) {
        try {
            return call.apply(channel);
        } catch (StatusRuntimeException e) {
            if (!isOutOfDate(e.getStatus())) {
                throw e;
            }
        }
        authenticate();
        return call.apply(channel);
    }

    /** Whether a new login would fix this failure. */
    boolean isOutOfDate(Status failure) {
        return user != null && ApiError.needsNewToken(failure.getDescription());
    }

    @Override
    public void close() {
        connection.shutdownNow();
    }
}
