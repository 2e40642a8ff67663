package io.stele.gateway.tracing;

import io.grpc.ChannelCredentials;
import io.grpc.netty.InternalNettyChannelBuilder;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.nio.NioDomainSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.stele.protocol.HostAndPort;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.UnixDomainSocketAddress;

/** Where spans go: a target as Go's gRPC reads it, or a URL. A host name is not resolved. */
record CollectorAddress(SocketAddress socket, boolean isTls) {
    private static final int GRPC_PORT = 443;
    private static final int HTTP_PORT = 80;

    /** See {@link io.stele.transport.tracing.TraceExporterProvider#open}. */
    static CollectorAddress of(HostAndPort collector) {
        String text = collector.host();
        if (collector.port() > 0) {
            return new CollectorAddress(InetSocketAddress.createUnresolved(text, collector.port()), false);
        }
        if (text.startsWith("unix:")) {
            return new CollectorAddress(UnixDomainSocketAddress.of(text.replaceFirst("^unix:(//)?", "")), false);
        }
        String authority = text.replaceFirst("^(https?://|(dns|passthrough):(//[^/]*/)?)", "")
                .replaceFirst("^:", "localhost:");
        HostAndPort named;
        try {
            named = authority.matches("[^/@?#]+(/.*)?") && !authority.contains(":/")
                    ? HostAndPort.of(new URI("//" + authority))
                    : null;
        } catch (URISyntaxException e) {
            named = null;
        }
        if (named == null) {
            throw new IllegalArgumentException(
                    "--distributed-tracing-address must be host:port, unix:///path, or an http or https URL");
        }
        int defaultPort = text.startsWith("http://") ? HTTP_PORT : GRPC_PORT;
        return new CollectorAddress(
                InetSocketAddress.createUnresolved(named.host(), named.port() < 0 ? defaultPort : named.port()),
                text.startsWith("https://"));
    }

    NettyChannelBuilder channel(ChannelCredentials credentials) {
        if (!(socket instanceof InetSocketAddress named)) {
            return NettyChannelBuilder.forAddress(socket, credentials)
                    .overrideAuthority("localhost")
                    .channelType(NioDomainSocketChannel.class, UnixDomainSocketAddress.class)
                    .withOption(ChannelOption.SO_KEEPALIVE, null);
        }
        if (!named.getHostString().contains("_")) {
            return NettyChannelBuilder.forAddress(named.getHostString(), named.getPort(), credentials)
                    .channelType(NioSocketChannel.class);
        }
        // grpc-java refuses a name with an underscore, so the socket looks it up, at each attempt to connect.
        NettyChannelBuilder builder = NettyChannelBuilder.forAddress(
                InetSocketAddress.createUnresolved("collector.invalid", named.getPort()), credentials);
        InternalNettyChannelBuilder.disableCheckAuthority(builder);
        return builder.overrideAuthority(named.getHostString() + ":" + named.getPort())
                .channelFactory(() -> new NioSocketChannel() {
                    @Override
                    protected boolean doConnect(SocketAddress ignored, SocketAddress local) throws Exception {
                        return super.doConnect(
                                new InetSocketAddress(InetAddress.getByName(named.getHostString()), named.getPort()),
                                local);
                    }
                });
    }
}
