package io.stele.admin.host;

import io.netty.util.NetUtil;
import io.stele.server.network.PeerNetwork;
import io.stele.settings.ClusterConfig;
import io.stele.settings.ListenUrl;
import io.stele.transport.peer.PathCheckPacket;
import io.stele.transport.peer.PeerDialer;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.Inet4Address;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What one host sees of another's peer port. Like replication, it sends from the member's address, and
 * from a port that the kernel chooses.
 *
 * @param source the address that this host sends from; empty without a route
 * @param wantedMtu the sender's {@code --peer-mtu}
 * @param mtu the longest IP packet that was answered, of those that were tried; 0 if none was
 */
public record PathCheck(String source, boolean isTcpOpen, int wantedMtu, int mtu) {
    private static final Logger LOG = LoggerFactory.getLogger(PathCheck.class);
    private static final List<Integer> SMALLER_MTUS = List.of(8900, 1500, 1400, 1280, 1200, 1100, 1000, 800, 576, 128);
    private static final int ATTEMPTS = 8;
    private static final int ATTEMPT_MS = 500;

    public static PathCheck of(ListenUrl url, ClusterConfig sender) {
        InetSocketAddress address = url.address();
        PeerDialer dialer = PeerNetwork.newDialer(sender, null);
        return address.isUnresolved()
                ? new PathCheck("", false, sender.peerMtu(), 0)
                : of(url, dialer.resolveSourceFor(address.getAddress()), sender.peerMtu());
    }

    public static PathCheck of(ListenUrl url, InetSocketAddress from, int wantedMtu) {
        boolean isTcpOpen = isOpen(url, from);
        String source = "";
        try (DatagramSocket socket = new DatagramSocket(from)) {
            socket.connect(url.address());
            source = NetUtil.toAddressString(socket.getLocalAddress());
            NetworkInterface link = NetworkInterface.getByInetAddress(socket.getLocalAddress());
            // The kernel would split a longer packet, and the loss of either part loses both.
            int limit = link == null ? wantedMtu : Math.min(wantedMtu, link.getMTU());
            return new PathCheck(source, isTcpOpen, wantedMtu, longestAnswered(socket, limit));
        } catch (IOException e) {
            LOG.debug("no UDP path to {}: {}", url, e.toString());
            return new PathCheck(source, isTcpOpen, wantedMtu, 0);
        }
    }

    public static PathCheck from(Fields fields) throws IOException {
        return new PathCheck(fields.text("source"), fields.flag("tcp"), (int) fields.number("wanted-mtu"), (int)
                fields.number("mtu"));
    }

    public Fields toFields() {
        return new Fields()
                .with("source", source)
                .with("tcp", isTcpOpen)
                .with("wanted-mtu", wantedMtu)
                .with("mtu", mtu);
    }

    public static boolean isOpen(ListenUrl url) {
        return isOpen(url, new InetSocketAddress(0));
    }

    private static boolean isOpen(ListenUrl url, InetSocketAddress from) {
        try (Socket socket = new Socket()) {
            socket.bind(from);
            socket.connect(url.address(), JoinConnection.CONNECT_TIMEOUT_MS);
            return true;
        } catch (IOException e) {
            LOG.debug("no TCP path to {}: {}", url, e.toString());
            return false;
        }
    }

    private static int longestAnswered(DatagramSocket socket, int limit) throws IOException {
        List<Integer> mtus = Stream.concat(
                        Stream.of(limit), SMALLER_MTUS.stream().filter(mtu -> mtu < limit))
                .toList();
        int headerLength = socket.getInetAddress() instanceof Inet4Address ? 28 : 48;
        long nonce = new SecureRandom().nextLong();
        int longest = 0;
        socket.setSoTimeout(ATTEMPT_MS);
        for (int attempt = 0; attempt < ATTEMPTS && longest < limit; attempt++) {
            try {
                for (int mtu : mtus) {
                    byte[] request = PathCheckPacket.request(nonce + mtu, mtu - headerLength);
                    socket.send(new DatagramPacket(request, request.length));
                }
                for (int i = 0; i < mtus.size() && longest < limit; i++) {
                    byte[] reply = PathCheckPacket.reply(0);
                    socket.receive(new DatagramPacket(reply, reply.length));
                    for (int mtu : mtus) {
                        longest = Arrays.equals(reply, PathCheckPacket.reply(nonce + mtu))
                                ? Math.max(longest, mtu)
                                : longest;
                    }
                }
            } catch (SocketTimeoutException | SocketException e) { // the second for an ICMP error
                LOG.debug("a UDP path check got no answer: {}", e.toString());
            }
        }
        return longest;
    }
}
