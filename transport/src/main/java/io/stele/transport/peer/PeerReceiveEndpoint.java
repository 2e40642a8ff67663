package io.stele.transport.peer;

import static io.stele.transport.peer.AuthenticatedDatagramDescriptor.OVERHEAD;

import io.aeron.driver.DataPacketDispatcher;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.media.ReceiveChannelEndpoint;
import io.aeron.driver.media.UdpChannel;
import io.aeron.exceptions.AeronException;
import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.ErrorFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.SetupFlyweight;
import io.aeron.status.ChannelEndpointStatus;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.DatagramChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.agrona.BitUtil;
import org.agrona.BufferUtil;
import org.agrona.CloseHelper;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.AtomicCounter;

/**
 * The driver's end of one listening UDP socket. Aeron gets only what has passed the {@link DatagramFilter}. Runs on the
 * driver's thread.
 *
 * <p>It opens its socket itself, so that a wildcard takes both address families, as in etcd, and so that an address can
 * be bound beside a wildcard on the same port; see {@link PeerListeners}.
 */
final class PeerReceiveEndpoint extends ReceiveChannelEndpoint {
    private static final int READS_MAX = 64;
    private static final int READ_LENGTH_MAX = 64 * 1024;
    private static final int REPLY_LENGTH_MAX = ErrorFlyweight.MAX_ERROR_FRAME_LENGTH + OVERHEAD;

    /** Status messages, NAKs and errors have their session and stream in the same place. */
    private static final int REPLY_SESSION_OFFSET = 8;

    private static final int REPLY_STREAM_OFFSET = 12;

    /** Far more than the live streams. At the limit all are forgotten, which each sender sees as one loss event. */
    private static final int BULK_RECEIVERS_MAX = 1024;

    private final Map<Integer, DatagramChannel> wildcards;
    private final DatagramLayer layer;
    private final DriverSockets.Socket reads = new DriverSockets.Socket();
    private final ByteBuffer received = BufferUtil.allocateDirectAligned(READ_LENGTH_MAX, BitUtil.CACHE_LINE_LENGTH);
    private final UnsafeBuffer receivedView = new UnsafeBuffer(received);
    private final ByteBuffer authenticatedReply = ByteBuffer.allocateDirect(REPLY_LENGTH_MAX);
    private final UnsafeBuffer reply = new UnsafeBuffer(0, 0);
    private final DataHeaderFlyweight data = new DataHeaderFlyweight();
    private final SetupFlyweight setup = new SetupFlyweight();
    private final DatagramFilter.Sink sink = this::onPacket;

    /** By session ID, for the streams that have had a ping. */
    private final Int2ObjectHashMap<BulkReceiver> bulkReceivers = new Int2ObjectHashMap<>();

    private final List<BulkReceiver> pinged = new ArrayList<>();

    /** @param wildcards the driver's wildcard sockets by port */
    PeerReceiveEndpoint(
            UdpChannel channel,
            DataPacketDispatcher dispatcher,
            AtomicCounter statusIndicator,
            MediaDriver.Context context,
            Map<Integer, DatagramChannel> wildcards,
            DatagramLayer layer) {
        super(channel, dispatcher, statusIndicator, context);
        this.wildcards = wildcards;
        this.layer = layer;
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
        layer.offload().coalesce(socket); // if it is refused, each read returns one datagram
        layer.sockets().add(socket, reads);
        layer.add(this);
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

    /** Hands the packets to Aeron itself and returns null, because the driver's poller takes one packet a cycle. */
    @Override
    public InetSocketAddress receive(ByteBuffer unused) {
        for (int i = 0; i < READS_MAX && reads.mayRead(); i++) {
            InetSocketAddress source = super.receive(received);
            reads.onRead(source == null);
            if (source == null) {
                layer.onIdleRead();
                break;
            }
            if (PathCheckPacket.isRequest(receivedView, received.position())) {
                PathCheckPacket.answer(receivedView, receiveDatagramChannel, source);
                layer.onIdleRead();
                continue;
            }
            layer.onReceived();
            layer.filter().onRead(receivedView, received.position(), source, sink);
        }
        return null;
    }

    private void onPacket(UnsafeBuffer packet, int length, InetSocketAddress source) {
        if (AeronFrames.isSetup(packet, 0)) {
            setup.wrap(packet);
            onSetupMessage(setup, packet, length, source, 0);
        } else if (LinkFrameDescriptor.is(LinkFrameDescriptor.PING, packet, 0, length)) {
            onPing(packet, source);
        } else {
            data.wrap(packet);
            onDataPacket(data, packet, length, source, 0);
            boolean isHeartbeat = DataHeaderFlyweight.isHeartbeat(packet, length);
            BulkReceiver bulk = bulkReceivers.get(data.sessionId());
            if (bulk != null) {
                bulk.onData(data, isHeartbeat ? 0 : length, source);
            }
            if (!isHeartbeat) {
                layer.onNews();
            }
        }
    }

    private void onPing(UnsafeBuffer ping, InetSocketAddress source) {
        int sessionId = AeronFrames.sessionId(ping, 0);
        BulkReceiver bulk = bulkReceivers.get(sessionId);
        if (bulk == null) {
            if (bulkReceivers.size() >= BULK_RECEIVERS_MAX) {
                bulkReceivers.clear();
            }
            bulk = new BulkReceiver(sessionId, this::sendReply);
            bulkReceivers.put(sessionId, bulk);
        }
        if (bulk.onPing(ping, source, reads.emptyNs())) {
            pinged.add(bulk);
        }
    }

    /** Follows each duty cycle. */
    void sendEchoes() {
        while (!pinged.isEmpty()) {
            pinged.remove(pinged.size() - 1).sendEcho(System.nanoTime());
        }
    }

    @Override
    public int sendTo(ByteBuffer buffer, InetSocketAddress destination) {
        int length = buffer.remaining();
        reply.wrap(buffer, buffer.position(), length);
        int sessionId = reply.getInt(REPLY_SESSION_OFFSET, ByteOrder.LITTLE_ENDIAN);
        StreamKind streamKind = PeerDriver.streamKind(reply.getInt(REPLY_STREAM_OFFSET, ByteOrder.LITTLE_ENDIAN));
        if (AeronFrames.type(reply, 0) == HeaderFlyweight.HDR_TYPE_SM && streamKind == StreamKind.URGENT) {
            requestHolePunches(sessionId, destination);
        }
        SessionKeys established = layer.filter().establishedKeys(sessionId);
        if (established != null
                && AeronFrames.isPlainStatus(reply, 0, length)
                && layer.deferStatus(established, streamKind, reply)) {
            return length;
        }
        return sendReply(buffer, streamKind, sessionId, destination) ? length : 0;
    }

    /** Asks the sender of an URGENT stream to punch a hole for each local socket that gets no answer from it. */
    private void requestHolePunches(int sessionId, InetSocketAddress destination) {
        DatagramPeer peer = layer.senderOf(StreamKind.URGENT, sessionId);
        for (int i = 0; peer != null && i < layer.senders().size(); i++) {
            PeerSendEndpoint sender = layer.senders().get(i);
            if (sender.isUnansweredBy(peer.memberId())) {
                ByteBuffer request = ByteBuffer.allocate(LinkFrameDescriptor.LENGTH);
                HolePunch.writeRequest(new UnsafeBuffer(request), sessionId, sender.localAddress());
                sendReply(request, StreamKind.URGENT, sessionId, destination);
            }
        }
    }

    private boolean sendReply(ByteBuffer buffer, StreamKind streamKind, int sessionId, InetSocketAddress destination) {
        int length = buffer.remaining();
        DatagramPeer peer = layer.senderOf(streamKind, sessionId);
        DatagramKeys keys = layer.filter().replyKeys(sessionId);
        if (keys != null) {
            keys.wrap(buffer, buffer.position(), length, authenticatedReply.clear());
        }
        boolean isSent =
                super.sendTo(keys == null ? buffer : authenticatedReply.limit(length + OVERHEAD), destination) > 0;
        if (peer != null) {
            peer.counts().onSendCall(isSent ? 1 : 0);
        }
        return isSent;
    }

    @Override
    public void close() {
        layer.remove(this);
        reads.end();
        super.close();
    }
}
