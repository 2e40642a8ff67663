package io.stele.server.network;

import io.stele.node.platform.LinuxMemory;
import io.stele.node.platform.PeerBuffers;
import io.stele.server.config.HostDefaults;
import io.stele.settings.ClusterConfig;
import io.stele.settings.ListenUrl;
import io.stele.settings.ServerConfig;
import io.stele.settings.ThreadingMode;
import io.stele.transport.peer.AeronPeerLink;
import io.stele.transport.peer.PeerAddress;
import io.stele.transport.peer.PeerDialer;
import io.stele.transport.peer.PeerIdentity;
import io.stele.transport.peer.PeerLinkContext;
import io.stele.transport.peer.tcp.KeyExchangeProtocol;
import io.stele.transport.platform.LinuxUdpOffload;
import io.stele.transport.tls.TlsContext;
import io.stele.transport.tls.TlsSettings;
import java.net.InetAddress;
import java.util.List;
import org.agrona.CloseHelper;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sets up a member's peer ports: the UDP link with its buffers, and the TCP listeners. */
public final class PeerNetwork implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PeerNetwork.class);

    /** The longest request or value, with its framing. Peers may have a higher request limit than this member. */
    private static final int FRAME_LENGTH_MAX = ServerConfig.MAX_REQUEST_BYTES_MAX + 2 * 1024 * 1024;

    private final ServerConfig config;
    private final PeerDialer dialer;
    private final PeerSockets sockets = new PeerSockets(HostDefaults.hasSpareCores());
    private PeerBuffers buffers;
    private AeronPeerLink link;

    /** @param tls null if this member has no peer certificate */
    public PeerNetwork(ServerConfig config, TlsContext tls) {
        this.config = config;
        dialer = newDialer(config.cluster(), tls);
        InetAddress address = localAddress(config.cluster());
        if (address != null) {
            LOG.info("traffic to peers leaves from {}", address.getHostAddress());
        } else if (config.cluster().dialsFromAdvertised()) {
            LOG.warn("SetMemberLocalAddr has no effect: --initial-advertise-peer-urls has no IP address but loopback");
        }
    }

    /** Connects from the address that the member's peers expect. The commands on its host need that too. */
    public static PeerDialer newDialer(ClusterConfig cluster, TlsContext tls) {
        return new PeerDialer(
                tls,
                localAddress(cluster),
                addresses(cluster.advertisePeerUrls()),
                addresses(cluster.listenPeerUrls()));
    }

    /** For a connection to a member's port from outside its own peer link. */
    public static TlsContext clientTls(TlsSettings settings) {
        boolean isSelfSigned = settings.autoTls() && settings.certFile() == null;
        return TlsContext.forClient(
                isSelfSigned ? TlsSettings.builder().insecureSkipVerify(true).build() : settings);
    }

    /** As in etcd, the first advertised IP address that is neither loopback nor a wildcard; null without the gate. */
    private static InetAddress localAddress(ClusterConfig cluster) {
        return cluster.dialsFromAdvertised() ? PeerDialer.firstRoutable(addresses(cluster.advertisePeerUrls())) : null;
    }

    public PeerDialer dialer() {
        return dialer;
    }

    public PeerSockets sockets() {
        return sockets;
    }

    /** The caller closes the link. */
    public AeronPeerLink openLink(PeerIdentity identity, boolean mayUseSharedMemory) {
        ClusterConfig cluster = config.cluster();
        buffers = mayUseSharedMemory
                ? PeerBuffers.open(config.dataDirectory())
                : PeerBuffers.openOnDisk(config.dataDirectory());
        link = new AeronPeerLink(new PeerLinkContext()
                .identity(identity)
                .listen(addresses(cluster.listenPeerUrls()))
                .advertise(addresses(cluster.advertisePeerUrls()))
                .dialer(dialer)
                .directory(buffers.directory())
                .inMemory(buffers.inMemory())
                .sparseFiles(LinuxMemory.INSTANCE)
                .fallbackDirectory(PeerBuffers.onDisk(config.dataDirectory()))
                .pathMtu(cluster.peerMtu())
                .listensAlone(cluster.existing())
                .frameLengthMax(FRAME_LENGTH_MAX)
                .dedicated(config.threadingMode() == ThreadingMode.DEDICATED)
                .spareCore(sockets.hasPeerThread())
                .sockets(sockets)
                .offload(new LinuxUdpOffload())
                .info(LOG::info)
                .log(LOG::warn));
        return link;
    }

    /** Adds the TCP ports, which serve the member list and, with TLS, the key exchange. Follows {@link #openLink}. */
    public void addListeners(ClientListeners listeners) {
        if (config.cluster().isListening()) {
            listeners.addPeers(config.cluster().listenPeerUrls(), List.of(new KeyExchangeProtocol(link.keyExchange())));
        }
    }

    public static PeerAddress address(ListenUrl url) {
        return new PeerAddress(url.host(), url.port(), url.isTls());
    }

    /** Port 0 is no address at which a peer could be reached. */
    public static List<PeerAddress> addresses(List<ListenUrl> urls) {
        return urls.stream()
                .filter(url -> url.port() != 0)
                .map(PeerNetwork::address)
                .toList();
    }

    @Override
    public void close() {
        CloseHelper.close(buffers);
    }
}
