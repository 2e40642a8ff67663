package io.stele.transport.peer;

import io.stele.transport.tls.TlsContext;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;

/** Opens blocking connections to the peer TCP ports of other members. Any thread. */
public final class PeerDialer {
    /** Allows for one lost SYN, which is sent again after a second. */
    private static final int PORT_CHECK_TIMEOUT_MS = 1_800;

    /**
     * Far more than the members' addresses. At the limit all are forgotten, and the next port checks find them again.
     */
    private static final int FALLBACKS_MAX = 1024;

    private final TlsContext tls;
    private final InetAddress localAddress;
    private final SourceAddresses sources;

    /** The hosts that could last be reached only from the routing table's source address, not from the chosen one. */
    private final Set<InetAddress> fallbacks = ConcurrentHashMap.newKeySet();

    /** For a caller that is no member. {@code tls} is null without a certificate. */
    public PeerDialer(TlsContext tls) {
        this(tls, null, List.of(), List.of());
    }

    /**
     * For a member with these peer URLs.
     *
     * @param localAddress the source address of all traffic in its family; null to choose it from the URLs
     */
    public PeerDialer(
            TlsContext tls, InetAddress localAddress, List<PeerAddress> advertised, List<PeerAddress> listened) {
        this.tls = tls;
        this.localAddress = localAddress;
        sources = new SourceAddresses(advertised, listened, new SourceAddresses.HostNetwork());
    }

    /** The first IP literal among the URLs that is neither loopback nor a wildcard; null if there is none. */
    public static InetAddress firstRoutable(List<PeerAddress> urls) {
        return PeerTarget.literals(urls).stream()
                .map(target -> target.address().getAddress())
                .filter(ip -> !ip.isLoopbackAddress() && !ip.isAnyLocalAddress())
                .findFirst()
                .orElse(null);
    }

    /** Sets the URLs that the member list has for this member. */
    void onListed(List<PeerAddress> urls) {
        sources.onListed(urls);
    }

    /** The address to bind for traffic to a destination, with any port. Blocks to resolve this member's host names. */
    public InetSocketAddress resolveSourceFor(InetAddress destination) {
        sources.resolve();
        return sourceFor(destination);
    }

    /** Like {@link #resolveSourceFor}, by the latest lookup. Does not block. */
    InetSocketAddress sourceFor(InetAddress destination) {
        InetAddress source = hasFallenBack(destination) ? null : preferredSource(destination);
        return source == null
                ? new InetSocketAddress(destination instanceof Inet6Address ? "::" : "0.0.0.0", 0)
                : new InetSocketAddress(source, 0);
    }

    boolean hasFallenBack(InetAddress destination) {
        return fallbacks.contains(destination);
    }

    private InetAddress preferredSource(InetAddress destination) {
        return localAddress != null && (localAddress instanceof Inet6Address) == (destination instanceof Inet6Address)
                ? localAddress
                : sources.choose(destination);
    }

    /** Connects to the first of the URL's addresses that works, with TLS if it is https. Reads time out too. */
    public Socket connect(PeerAddress url, int timeoutMs) throws IOException {
        IOException failure = new UnknownHostException("unknown host " + url.host());
        for (PeerTarget target : PeerTarget.resolve(List.of(url))) {
            try {
                return url.isSecure()
                        ? connectTls(target, timeoutMs, timeoutMs)
                        : connectTcp(target.address(), timeoutMs);
            } catch (IOException e) {
                failure = failure instanceof SSLException ? failure : e;
            }
        }
        throw failure;
    }

    SSLSocket connectTls(PeerTarget target, int connectTimeoutMs, int readTimeoutMs) throws IOException {
        if (tls == null) {
            throw new IOException("the peer URL is https:// but this member has no peer certificate (set"
                    + " --peer-cert-file, --peer-key-file and --peer-trusted-ca-file, or --peer-auto-tls)");
        }
        Socket socket = connectTcp(target.address(), connectTimeoutMs);
        try {
            socket.setSoTimeout(readTimeoutMs);
            return tls.handshake(socket, target.url().host());
        } catch (IOException | RuntimeException e) {
            socket.close();
            throw new SSLException(e.getMessage(), e);
        }
    }

    boolean hasCertificate() {
        return tls != null;
    }

    /** Does not block. */
    boolean isRevoked(List<X509Certificate> chain) {
        return tls.isRevoked(chain);
    }

    boolean isOpen(InetSocketAddress address) {
        try (Socket socket = connectTcp(address, PORT_CHECK_TIMEOUT_MS)) {
            return socket.isConnected();
        } catch (IOException e) {
            return false;
        }
    }

    /** The network may drop packets from an address that the host has, such as a floating IP address behind NAT. */
    private Socket connectTcp(InetSocketAddress address, int timeoutMs) throws IOException {
        sources.resolve();
        InetAddress source = preferredSource(address.getAddress());
        try {
            Socket socket = connectFrom(source, address, timeoutMs);
            fallbacks.remove(address.getAddress());
            return socket;
        } catch (IOException e) {
            if (source == null || source.equals(localAddress)) {
                throw e;
            }
            return fallBack(address, timeoutMs, e);
        }
    }

    private Socket fallBack(InetSocketAddress address, int timeoutMs, IOException failure) throws IOException {
        try {
            Socket socket = connectFrom(null, address, timeoutMs);
            if (fallbacks.size() >= FALLBACKS_MAX) {
                fallbacks.clear();
            }
            fallbacks.add(address.getAddress());
            return socket;
        } catch (IOException e) {
            failure.addSuppressed(e);
            throw failure;
        }
    }

    private static Socket connectFrom(InetAddress source, InetSocketAddress address, int timeoutMs) throws IOException {
        Socket socket = new Socket();
        try {
            socket.setTcpNoDelay(true);
            socket.setSoTimeout(timeoutMs);
            if (source != null) {
                socket.bind(new InetSocketAddress(source, 0));
            }
            socket.connect(address, timeoutMs);
            return socket;
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }
}
