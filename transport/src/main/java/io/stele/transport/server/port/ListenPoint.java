package io.stele.transport.server.port;

import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.List;

/**
 * One address that a link listens on.
 *
 * @param address TCP, where port 0 takes a free one, or a Unix domain socket
 * @param use what the port is for
 * @param protocols the protocols served beside the native one
 * @param security whether it uses TLS
 */
public record ListenPoint(SocketAddress address, PortUse use, List<PortProtocol> protocols, PortSecurity security) {
    public boolean isPeerPort() {
        return use == PortUse.MEMBERS;
    }

    /** A copy with the port that was bound. */
    public ListenPoint withPort(int port) {
        return address instanceof InetSocketAddress inet
                ? new ListenPoint(new InetSocketAddress(inet.getAddress(), port), use, protocols, security)
                : this;
    }
}
