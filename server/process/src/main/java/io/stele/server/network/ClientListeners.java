package io.stele.server.network;

import io.stele.node.platform.DescriptorBudget;
import io.stele.server.tls.ServerTls;
import io.stele.settings.ListenUrl;
import io.stele.settings.ServerConfig;
import io.stele.settings.Version;
import io.stele.transport.frontend.FrontEnd;
import io.stele.transport.frontend.FrontEndContext;
import io.stele.transport.server.connection.ClientLinkContext;
import io.stele.transport.server.connection.NettyClientLink;
import io.stele.transport.server.limit.MemoryBudget;
import io.stele.transport.server.port.PortProtocol;
import io.stele.transport.server.port.PortSecurity;
import io.stele.transport.server.port.PortUse;
import io.stele.transport.tls.TlsContext;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.function.BooleanSupplier;
import org.agrona.CloseHelper;
import org.agrona.concurrent.SystemNanoClock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A member's TCP and Unix listeners, and the front ends that serve other protocols than the native one on them. */
public final class ClientListeners implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ClientListeners.class);

    private final ServerConfig config;
    private final ServerTls tls;
    private final List<FrontEnd> frontEnds = new ArrayList<>();
    private final ClientLinkContext context = new ClientLinkContext();
    private final List<Binding> bindings = new ArrayList<>();
    private int socketCount;
    private int[] ports;

    /** A URL, and the position of its socket among those of the link. */
    private record Binding(ListenUrl url, PortUse use, int socket) {}

    public ClientListeners(ServerConfig config, ServerTls tls) {
        this.config = config;
        this.tls = tls;
        if (config.clientBytesMax() > 0) {
            context.clientBytesMax(config.clientBytesMax());
        }
        if (listensEarly()) {
            for (ListenUrl url : config.listenClientUrls()) {
                if (url.socketAddress() instanceof InetSocketAddress address && url.port() != 0) {
                    context.listenEarly(address);
                }
            }
        }
        ServiceLoader.load(FrontEnd.class).forEach(frontEnds::add);
    }

    /** Lets the front ends load their code on the calling thread, before the member's configuration is known. */
    public static void preloadFrontEnds() {
        ServiceLoader.load(FrontEnd.class).forEach(FrontEnd::preload);
    }

    /** Whether the client ports listen during recovery. Clients of a cluster should move on to another member. */
    public boolean listensEarly() {
        return !config.cluster().hasPeers() && !config.cluster().existing();
    }

    /** The settings of the link, with the client, HTTP and metrics listeners. Call it once. */
    public ClientLinkContext context(long clusterId, long memberId) {
        context.identity(clusterId, memberId, config.name(), Version.NUMBER)
                .requestBytesMax(config.maxRequestBytes())
                .unsent(context.memory().account(MemoryBudget.Use.UNSENT_REPLIES))
                .connectionsPerAddressMax(config.frontEnds().connectionsPerAddressMax())
                .connectionsMax(ClientLinkContext.CONNECTIONS_MAX)
                .socketsMax(DescriptorBudget.clientSockets(
                        ClientLinkContext.CONNECTIONS_MAX,
                        !config.frontEnds().listenMetricsUrls().isEmpty()))
                .tracing(config.tracing() != null)
                .goodbyes(new GoodbyeLog(SystemNanoClock.INSTANCE, LOG::warn));
        addClients(config.listenClientUrls(), clientUse());
        addClients(config.frontEnds().listenHttpUrls(), PortUse.HTTP);
        addClients(config.frontEnds().listenMetricsUrls(), PortUse.METRICS);
        return context;
    }

    /** Adds peer ports to the {@link #context}. {@code tlsProtocols} are served on those with TLS. */
    void addPeers(List<ListenUrl> urls, List<PortProtocol> tlsProtocols) {
        add(urls, PortUse.MEMBERS, tls.peer(), List.of(), tlsProtocols);
    }

    /** Starts the front ends, once the link listens. */
    public void start(
            NettyClientLink link,
            long clusterId,
            long memberId,
            BooleanSupplier lacksState,
            BooleanSupplier followsEtcd) {
        ports = link.ports();
        for (FrontEnd frontEnd : frontEnds) {
            frontEnd.start(new FrontEndContext(
                    link,
                    clusterId,
                    memberId,
                    config.name(),
                    Version.ETCD_API,
                    config.maxRequestBytes(),
                    config.electionTimeoutMs(),
                    config.frontEnds().settings(),
                    LOG::info,
                    tls::expiries,
                    config.advertiseClientUrls().stream()
                            .map(ListenUrl::toString)
                            .toList(),
                    lacksState,
                    followsEtcd));
        }
    }

    public void awaitReady() {
        frontEnds.forEach(FrontEnd::awaitReady);
    }

    /** The client URLs with the ports actually bound. The next two methods do the same. */
    public List<ListenUrl> clientUrls() {
        return bound(clientUse());
    }

    public List<ListenUrl> httpUrls() {
        return bound(PortUse.HTTP);
    }

    public List<ListenUrl> metricsUrls() {
        return bound(PortUse.METRICS);
    }

    /** Closes the front ends. The sockets belong to the link. */
    @Override
    public void close() {
        context.closeEarlySockets();
        CloseHelper.closeAll(frontEnds);
    }

    private PortUse clientUse() {
        return config.frontEnds().listenHttpUrls().isEmpty() ? PortUse.CLIENTS : PortUse.CLIENTS_WITHOUT_HTTP;
    }

    private void addClients(List<ListenUrl> urls, PortUse use) {
        List<PortProtocol> protocols = new ArrayList<>();
        frontEnds.forEach(frontEnd -> protocols.addAll(frontEnd.protocols(use)));
        add(urls, use, tls.client(), protocols, protocols);
    }

    /** As in etcd, URLs with the same address share a socket, even if only one of them has TLS. */
    private void add(
            List<ListenUrl> urls,
            PortUse use,
            TlsContext secure,
            List<PortProtocol> plainProtocols,
            List<PortProtocol> tlsProtocols) {
        Map<Object, List<ListenUrl>> sockets = new LinkedHashMap<>();
        for (ListenUrl url : urls) {
            boolean takesFreePort = !url.isUnix() && url.port() == 0;
            sockets.computeIfAbsent(takesFreePort ? new Object() : url.socketAddress(), key -> new ArrayList<>())
                    .add(url);
        }
        for (List<ListenUrl> sharing : sockets.values()) {
            boolean hasTls = false;
            boolean hasPlaintext = false;
            for (ListenUrl url : sharing) {
                hasTls |= url.isTls();
                hasPlaintext |= !url.isTls();
                bindings.add(new Binding(url, use, socketCount));
            }
            context.address(
                    sharing.get(0).socketAddress(),
                    use,
                    hasTls ? tlsProtocols : plainProtocols,
                    new PortSecurity(hasTls ? secure : null, hasPlaintext));
            socketCount++;
        }
    }

    private List<ListenUrl> bound(PortUse use) {
        return bindings.stream()
                .filter(binding -> binding.use() == use)
                .map(binding -> binding.url().withPort(ports[binding.socket()]))
                .toList();
    }
}
