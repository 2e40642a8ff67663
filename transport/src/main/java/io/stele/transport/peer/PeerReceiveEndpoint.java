package io.stele.transport.peer;

import io.aeron.driver.DataPacketDispatcher;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.media.ReceiveChannelEndpoint;
import io.aeron.driver.media.UdpChannel;
import io.aeron.exceptions.AeronException;
import io.aeron.protocol.SetupFlyweight;
import io.aeron.status.ChannelEndpointStatus;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.function.Function;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.AtomicCounter;

/**
 * The driver's end of one listening UDP socket. It admits only the streams of known peers. Runs on the driver's thread.
 *
 * <p>It opens its socket itself, so that a wildcard takes both address families, as in etcd, and so that an address can
 * be bound beside a wildcard on the same port; see {@link PeerListeners}.
 */
final class PeerReceiveEndpoint extends ReceiveChannelEndpoint {
    private final Map<Integer, DatagramChannel> wildcards;
    private final BiPredicate<SetupFlyweight, InetSocketAddress> admission;
    private final Function<DatagramChannel, Runnable> sockets;
    private final SocketReads.Socket reads;
    private Runnable closing = () -> {};

    /**
     * @param wildcards the driver's wildcard sockets by port
     * @param admission decides on a new stream, given its source
     * @param sockets told of the socket; returns what must run before it is closed
     */
    PeerReceiveEndpoint(
            UdpChannel channel,
            DataPacketDispatcher dispatcher,
            AtomicCounter statusIndicator,
            MediaDriver.Context context,
            Map<Integer, DatagramChannel> wildcards,
            BiPredicate<SetupFlyweight, InetSocketAddress> admission,
            Function<DatagramChannel, Runnable> sockets,
            SocketReads reads) {
        super(channel, dispatcher, statusIndicator, context);
        this.wildcards = wildcards;
        this.admission = admission;
        this.sockets = sockets;
        this.reads = reads.newSocket();
    }

    @Override
    public void openDatagramChannel(AtomicCounter statusIndicator) {
        InetSocketAddress address = udpChannel.remoteData();
        boolean isWildcard = address.getAddress().isAnyLocalAddress();
        DatagramChannel socket = null;
        try {
            socket = isWildcard ? DatagramChannel.open() : DatagramChannel.open(udpChannel.protocolFamily());
            socket.setOption(StandardSocketOptions.SO_SNDBUF, socketSndbufLength());
            socket.setOption(StandardSocketOptions.SO_RCVBUF, socketRcvbufLength());
            socket.configureBlocking(false);
            if (isWildcard) {
                wildcards.put(address.getPort(), socket.bind(new InetSocketAddress(address.getPort())));
            } else {
                bindBeside(wildcards.get(address.getPort()), socket, address);
            }
        } catch (IOException e) {
            CloseHelper.quietClose(socket);
            statusIndicator.setRelease(ChannelEndpointStatus.ERRORED);
            throw new AeronException("UDP " + PeerTarget.endpoint(address) + ": " + e.getMessage(), e);
        }
        sendDatagramChannel = socket;
        receiveDatagramChannel = socket;
        closing = sockets.apply(socket);
    }

    /** The port is shared only for the moment of binding, so other processes still find it taken. */
    private static void bindBeside(DatagramChannel wildcard, DatagramChannel socket, InetSocketAddress address)
            throws IOException {
        if (wildcard == null) {
            socket.bind(address);
            return;
        }
        wildcard.setOption(StandardSocketOptions.SO_REUSEADDR, true);
        try {
            socket.setOption(StandardSocketOptions.SO_REUSEADDR, true).bind(address);
            socket.setOption(StandardSocketOptions.SO_REUSEADDR, false);
        } finally {
            wildcard.setOption(StandardSocketOptions.SO_REUSEADDR, false);
        }
    }

    @Override
    public InetSocketAddress receive(ByteBuffer buffer) {
        InetSocketAddress source = reads.mayRead() ? super.receive(buffer) : null;
        if (source == null) {
            reads.onEmpty();
        }
        return source;
    }

    @Override
    public void onSetupMessage(
            SetupFlyweight header, UnsafeBuffer buffer, int length, InetSocketAddress source, int transportIndex) {
        if (admission.test(header, source)) {
            super.onSetupMessage(header, buffer, length, source, transportIndex);
        }
    }

    @Override
    public void close() {
        closing.run();
        super.close();
    }
}
