package io.stele.transport.peer;

import static io.stele.transport.peer.AuthenticatedDatagramDescriptor.OVERHEAD;

import io.aeron.CommonContext;
import io.aeron.driver.DriverConductorProxy;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.NetworkPublication;
import io.aeron.driver.media.SendChannelEndpoint;
import io.aeron.driver.media.UdpChannel;
import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.NakFlyweight;
import io.aeron.protocol.StatusMessageFlyweight;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.PortUnreachableException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.LangUtil;
import org.agrona.SystemUtil;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.AtomicCounter;

/**
 * The socket for the streams to one peer, whose member ID is the channel's alias. Runs on the driver's thread.
 *
 * <p>Datagrams are encrypted with the keys of the process that replies here. While no process replies, the peer may
 * have restarted. Each process that has exchanged keys since then gets a copy that it can decrypt.
 *
 * <p>The channel's {@linkplain #tag tag} says whether the socket encrypts, which never changes.
 *
 * <p>A host answers a packet for a closed port, and the kernel reports that with the next call on the socket. Aeron
 * ignores it; here it is passed on, because it shows the end of a peer's process much sooner than silence does.
 */
final class PeerSendEndpoint extends SendChannelEndpoint {
    /** A peer sends a status message every 100 ms. */
    private static final long SILENCE_NS = TimeUnit.MILLISECONDS.toNanos(250);

    private static final int READS_MAX = 64;

    private final DatagramLayer layer;
    private final DatagramPeer peer;
    private final DatagramWriter writer;
    private final DatagramBundle bundle;
    private final UnsafeBuffer packet = new UnsafeBuffer(0, 0);
    private final DriverSockets.Socket reads = new DriverSockets.Socket();
    private final NanoClock clock;
    private final int mtu;
    private final boolean isEncrypted;
    private final UnsafeBuffer reply = new UnsafeBuffer(0, 0);
    private final List<NetworkPublication> publications = new ArrayList<>();

    /** Null until Aeron has passed it to {@link #onStatusMessage}, which is the only way to get it. */
    private DriverConductorProxy conductor;

    private boolean hasSent;

    /** Null while the socket has no BULK stream. It never has two. */
    private NetworkPublication bulkPublication;

    /** Null until the BULK stream has a receiver. */
    private BulkSender bulk;

    private long bulkReceiverId;

    /** The boot ID of the process that last replied; 0 if the reply had no tag. */
    private long replierBootId;

    private long repliedNs;

    PeerSendEndpoint(
            UdpChannel channel, AtomicCounter statusIndicator, MediaDriver.Context context, DatagramLayer layer) {
        super(channel, statusIndicator, context);
        this.layer = layer;
        peer = layer.peer(Long.parseLong(channel.channelUri().get(CommonContext.ALIAS_PARAM_NAME)));
        isEncrypted = (channel.tag() & 1) != 0;
        clock = context.senderCachedNanoClock();
        repliedNs = clock.nanoTime() - SILENCE_NS;
        mtu = (int) SystemUtil.parseSize("mtu", channel.channelUri().get(CommonContext.MTU_LENGTH_PARAM_NAME));
        writer = new DatagramWriter(new Socket(), mtu, peer.counts(), clock);
        bundle = new DatagramBundle(mtu, this::sendEncrypted);
    }

    /** The tag of a channel. The driver opens one socket for each tag. */
    static long tag(int socketNumber, boolean isEncrypted) {
        return 2L * socketNumber + (isEncrypted ? 1 : 0);
    }

    @Override
    public void openChannel() {
        super.openChannel();
        layer.sockets().add(sendDatagramChannel, reads);
        layer.add(this);
    }

    @Override
    public void registerForSend(NetworkPublication publication) {
        super.registerForSend(publication);
        publications.add(publication);
        if (publication.streamId() == PeerDriver.streamId(StreamKind.BULK)) {
            bulkPublication = publication;
        }
    }

    /**
     * Aeron's duty cycle sends one datagram of each stream. Call this afterwards to send the rest; false if some
     * remain.
     */
    boolean drain() {
        boolean isDrained = true;
        if (bulk != null) {
            resend();
        }
        for (int i = 0; hasSent && i < publications.size(); i++) {
            isDrained &= PublicationSender.drain(publications.get(i), clock.nanoTime());
        }
        if (bulk != null && !isSilent()) { // a silent peer would echo no ping
            layer.runWithin(bulk.endCycle(System.nanoTime()));
        }
        hasSent = false;
        bundle.flush(clock.nanoTime());
        writer.flush();
        return isDrained;
    }

    private void resend() {
        try {
            bulk.resend();
        } catch (RuntimeException e) { // as in Aeron's own duty cycle: a stray NAK may point into a frame
            errorHandler.onError(e);
        }
    }

    private boolean isBulk(int sessionId) {
        return bulkPublication != null && bulkPublication.sessionId() == sessionId;
    }

    @Override
    public void unregisterForSend(NetworkPublication publication) {
        publications.remove(publication);
        if (isBulk(publication.sessionId())) {
            bulkPublication = null;
            bulk = null;
        }
        writer.release();
        super.unregisterForSend(publication);
    }

    @Override
    public void close() {
        layer.remove(this);
        writer.close();
        reads.end();
        super.close();
    }

    @Override
    public int send(ByteBuffer buffer) {
        int length = buffer.remaining();
        packet.wrap(buffer, buffer.position(), length);
        boolean isPaced = bulk != null && AeronFrames.hasData(packet) && isBulk(AeronFrames.sessionId(packet, 0));
        boolean isTaken =
                isPaced ? bulk.send(buffer, AeronFrames.termOffset(packet, 0), clock.nanoTime()) : transmit(buffer);
        return isTaken ? length : 0;
    }

    /** False if the packet is to be offered again. */
    private boolean transmit(ByteBuffer buffer) {
        int at = buffer.position();
        int length = buffer.remaining();
        if (isEncrypted) {
            packet.wrap(buffer, at, length);
            boolean isTaken = (AeronFrames.isHeartbeat(packet)
                            && bundle.defer(AeronFrames.streamKind(packet, 0), packet, clock.nanoTime()))
                    || bundle.add(packet);
            hasSent |= isTaken;
            return isTaken;
        }
        if (!peer.keys().allowsPlaintext()) {
            return true; // lost, as it would be at the peer
        }
        boolean isTaken = writer.send(buffer, at, length, null);
        hasSent |= isTaken;
        return isTaken;
    }

    private boolean sendEncrypted(ByteBuffer payload, int at, int length) {
        SessionKeys keys = sendingKeys();
        if (keys == null) {
            return true; // lost, as it would be at the peer
        }
        if (!writer.send(payload, at, length, keys.datagrams())) {
            return false;
        }
        if (isSilent()) {
            sendCopies(payload, at, length, keys);
        }
        return true;
    }

    private boolean isSilent() {
        return clock.nanoTime() - repliedNs >= SILENCE_NS;
    }

    boolean isUnansweredBy(long memberId) {
        return peer.memberId() == memberId && isSilent() && sendDatagramChannel.isOpen();
    }

    InetSocketAddress localAddress() {
        return (InetSocketAddress) sendDatagramChannel.socket().getLocalSocketAddress();
    }

    private SessionKeys sendingKeys() {
        SessionKeys keys = peer.keys().newestOf(replierBootId);
        return keys == null ? peer.keys().newestOf(0) : keys;
    }

    private void sendCopies(ByteBuffer buffer, int at, int length, SessionKeys used) {
        for (SessionKeys keys : peer.keys().valid()) {
            if (keys.equals(used) && keys.peer().bootId() == replierBootId) {
                break; // older keys belong to the peer's earlier processes, and it would reject them as forged
            }
            if (!keys.equals(used)
                    && keys.equals(peer.keys().newestOf(keys.peer().bootId()))) {
                writer.send(buffer, at, length, keys.datagrams());
            }
        }
    }

    /** Whether bundles from this socket are known to reach the process that has these keys. */
    boolean bundlesFor(SessionKeys keys) {
        return keys.peer().sender() == peer.memberId()
                && keys.peer().bootId() == replierBootId
                && isEncrypted
                && !isSilent();
    }

    boolean deferStatus(StreamKind streamKind, DirectBuffer status) {
        return bundle.defer(streamKind, status, clock.nanoTime());
    }

    /** Takes a status message from a peer's bundle, if it concerns a stream of this socket. */
    void onBundledStatus(SessionKeys keys, StatusMessageFlyweight status) {
        if (conductor == null || keys.peer().sender() != peer.memberId()) {
            return;
        }
        for (int i = 0; i < publications.size(); i++) {
            if (publications.get(i).sessionId() == status.sessionId()) {
                replierBootId = keys.peer().bootId();
                repliedNs = clock.nanoTime();
                onStatusMessage(status, status, status.capacity(), connectAddress, conductor);
            }
        }
    }

    @Override
    public void onStatusMessage(
            StatusMessageFlyweight status,
            UnsafeBuffer buffer,
            int length,
            InetSocketAddress source,
            DriverConductorProxy proxy) {
        conductor = proxy;
        if (isBulk(status.sessionId()) && status.receiverId() != bulkReceiverId) {
            bulkReceiverId = status.receiverId();
            bulk = new BulkSender(status.sessionId(), mtu, bulkPublication, this::transmit, clock.nanoTime());
        }
        super.onStatusMessage(status, buffer, length, source, proxy);
    }

    @Override
    public void onNakMessage(NakFlyweight nak, UnsafeBuffer buffer, int length, InetSocketAddress source) {
        if (bulk != null && isBulk(nak.sessionId())) {
            bulk.onNak(nak.termId(), nak.termOffset(), nak.length());
        } else {
            super.onNakMessage(nak, buffer, length, source);
        }
    }

    @Override
    public InetSocketAddress receive(ByteBuffer buffer) {
        for (int i = 0; i < READS_MAX && reads.mayRead(); i++) {
            InetSocketAddress source = read(buffer);
            reads.onRead(source == null);
            if (source != null && unwrap(buffer)) {
                repliedNs = clock.nanoTime();
                peer.counts().onReceiveCall(1);
                onReply(buffer.position());
                return source; // Aeron ignores the link's own frames
            }
            layer.onIdleRead();
            if (source == null) {
                break;
            }
            if (!HolePunch.is(reply, buffer.position())) {
                layer.refuse(PeerRefusal.UNAUTHENTIC_DATAGRAM, source);
            }
        }
        return null;
    }

    private void onReply(int length) {
        int sessionId = AeronFrames.sessionId(reply, 0);
        if (LinkFrameDescriptor.is(LinkFrameDescriptor.ECHO, reply, 0, length) && bulk != null && isBulk(sessionId)) {
            bulk.onEcho(reply, reads.emptyNs(), System.nanoTime());
        } else if (LinkFrameDescriptor.is(LinkFrameDescriptor.PUNCH_REQUEST, reply, 0, length)
                && publications.stream().anyMatch(publication -> publication.sessionId() == sessionId)) {
            HolePunch.destinations(reply, connectAddress.getAddress())
                    .forEach(to -> layer.punchHole(to, peer.counts()));
        }
    }

    /** Leaves Aeron's datagram before the buffer's position; false if it is rejected. */
    private boolean unwrap(ByteBuffer buffer) {
        reply.wrap(buffer);
        int length = buffer.position() - OVERHEAD;
        boolean hasTrailer = length > 0
                && reply.getInt(HeaderFlyweight.FRAME_LENGTH_FIELD_OFFSET, ByteOrder.LITTLE_ENDIAN) == length
                && AuthenticatedDatagramDescriptor.isTrailer(reply, length, buffer.position());
        SessionKeys keys = hasTrailer ? peer.verify(reply, 0, length) : null;
        if (keys != null) {
            buffer.position(length);
            replierBootId = keys.peer().bootId();
        } else if (!hasTrailer
                && !isEncrypted
                && !HolePunch.is(reply, buffer.position())
                && peer.keys().allowsPlaintext()) {
            replierBootId = 0;
        } else {
            return false;
        }
        return true;
    }

    private InetSocketAddress read(ByteBuffer buffer) {
        for (int i = 0; i < READS_MAX; i++) {
            try {
                return (InetSocketAddress) receiveDatagramChannel.receive(buffer.clear());
            } catch (PortUnreachableException e) { // datagrams may wait behind it
                layer.onAbsent(udpChannel().remoteData());
            } catch (ClosedChannelException e) {
                break; // the endpoint is being closed
            } catch (IOException e) {
                LangUtil.rethrowUnchecked(e);
            }
        }
        return null;
    }

    private final class Socket implements DatagramWriter.Socket {
        @Override
        public boolean write(ByteBuffer bytes) throws IOException {
            if (!sendDatagramChannel.isConnected()) {
                return false;
            }
            if (sendDatagramChannel.write(bytes) == 0) {
                layer.onSocketFull();
                return false;
            }
            return true;
        }

        @Override
        public boolean segment(int datagramLength) {
            return layer.offload().segment(sendDatagramChannel, datagramLength);
        }

        @Override
        public void onFailure(IOException failure) {
            if (failure instanceof PortUnreachableException) {
                layer.onAbsent(udpChannel().remoteData());
            } else {
                onSendError(failure, connectAddress, errorHandler);
            }
        }

        @Override
        public void onSegmentationRefused(IOException refusal) {
            layer.onSegmentationRefused(connectAddress, refusal);
        }
    }
}
