package io.stele.transport.peer.sim;

import io.stele.protocol.SendResult;
import io.stele.transport.peer.FrameGate;
import io.stele.transport.peer.FrameSealer;
import io.stele.transport.peer.KeyExchange;
import io.stele.transport.peer.PeerAddress;
import io.stele.transport.peer.PeerCounters;
import io.stele.transport.peer.PeerHandler;
import io.stele.transport.peer.PeerIdentity;
import io.stele.transport.peer.PeerLink;
import io.stele.transport.peer.SimEncryption;
import io.stele.transport.peer.StreamKind;
import java.util.ArrayList;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.agrona.collections.LongArrayList;
import org.agrona.collections.LongHashSet;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * An in-memory peer link. Frames, headers and their validation are the real ones, and the network is a
 * {@link SimPeerNetwork}. Addresses are ignored: members are found by ID.
 */
public final class SimPeerLink implements PeerLink {
    private static final int FRAME_LENGTH_MAX = 16 * 1024 * 1024;

    /** What happens on the receiver's link when a piece or a step of a key exchange arrives. */
    private interface Delivery {
        void to(SimPeerLink receiver, PeerHandler handler);
    }

    private record Arrival(long atNs, int streamKind, long sequence, Delivery delivery, SimPeerLink from)
            implements Comparable<Arrival> {
        @Override
        public int compareTo(Arrival other) {
            int byTime = Long.compare(atNs, other.atNs);
            int byStream = byTime != 0 ? byTime : Integer.compare(streamKind, other.streamKind);
            return byStream != 0 ? byStream : Long.compare(sequence, other.sequence);
        }
    }

    private final SimPeerNetwork network;
    private final PeerIdentity identity;
    private final PeerCounters counters = new PeerCounters();
    private final FrameSealer sealer;
    private final FrameGate gate;

    /** Null on a plaintext network. */
    private final SimEncryption encryption;

    private final LongHashSet peers = new LongHashSet();
    private final PriorityQueue<Arrival> arrivals = new PriorityQueue<>();
    private final ArrayList<Arrival> later = new ArrayList<>();
    private final LongArrayList gone = new LongArrayList();
    private final LongArrayList rejectedAsDuplicate = new LongArrayList();
    private SimPeerLink speaking;
    private boolean isClosed;

    SimPeerLink(SimPeerNetwork network, PeerIdentity identity) {
        this.network = network;
        this.identity = identity;
        sealer = new FrameSealer(identity);
        gate = new FrameGate(
                identity, FRAME_LENGTH_MAX, counters, (reason, sender, cluster) -> {}, new FrameGate.Outlet() {
                    @Override
                    public void send(long memberId, byte kind, long challenge) {
                        sendChallenge(memberId, kind, challenge);
                    }

                    @Override
                    public void refuse(long memberId) {
                        speaking.rejectedAsDuplicate.addLong(identity.memberId());
                    }
                });
        encryption = network.isSealed() ? new SimEncryption(identity, network::nowNs, gate, this::dial) : null;
    }

    private void dial(long memberId, Consumer<SimEncryption> onArrival) {
        if (isReachable(memberId)) {
            long delayNs = network.networkFaults()
                    .delayNs(identity.memberId(), memberId, StreamKind.URGENT, KeyExchange.REQUEST_LENGTH);
            if (delayNs >= 0) {
                arrive(
                        memberId,
                        StreamKind.URGENT,
                        delayNs,
                        (receiver, handler) -> onArrival.accept(receiver.encryption));
            }
        }
    }

    @Override
    public void addPeer(long memberId, PeerAddress address) {
        gate.addPeer(memberId);
        peers.add(memberId);
        if (encryption != null) {
            encryption.addPeer(memberId);
        }
    }

    @Override
    public void removePeer(long memberId) {
        gate.removePeer(memberId);
        peers.remove(memberId);
        if (encryption != null) {
            encryption.removePeer(memberId);
        }
    }

    @Override
    public int poll(PeerHandler handler, int limit) {
        return poll(handler, limit, StreamKind.BULK);
    }

    @Override
    public int pollUrgent(PeerHandler handler, int limit) {
        return poll(handler, limit, StreamKind.URGENT);
    }

    private int poll(PeerHandler handler, int limit, StreamKind last) {
        int count = 0;
        long nowNs = network.nowNs();
        while (count < limit && !arrivals.isEmpty() && arrivals.peek().atNs() <= nowNs) {
            Arrival arrival = arrivals.poll();
            if (arrival.streamKind() > last.code()) {
                later.add(arrival);
                continue;
            }
            speaking = arrival.from();
            arrival.delivery().to(this, handler);
            count++;
        }
        arrivals.addAll(later);
        later.clear();
        if (encryption != null && !isClosed) {
            encryption.doWork();
        }
        for (int i = 0; i < gone.size(); i++) {
            handler.onPeerStopped(gone.getLong(i));
        }
        gone.clear();
        for (int i = 0; i < rejectedAsDuplicate.size(); i++) {
            handler.onRejectedAsDuplicate(rejectedAsDuplicate.getLong(i));
        }
        rejectedAsDuplicate.clear();
        return count;
    }

    @Override
    public int send(long memberId, StreamKind streamKind, DirectBuffer buffer, int offset, int length) {
        if (isClosed || !peers.contains(memberId) || length > FRAME_LENGTH_MAX) {
            return SendResult.CLOSED;
        }
        SimPeerFaults networkFaults = network.networkFaults();
        boolean isThere = network.linkOf(memberId) != null;
        if (networkFaults.reportsPortUnreachable(identity.memberId(), memberId, isThere)) {
            gone.addLong(memberId);
        }
        if (!isConnected(memberId)) {
            return SendResult.NOT_CONNECTED;
        }
        if (networkFaults.isBackPressured(identity.memberId(), memberId, streamKind)) {
            counters.onBackPressured();
            return SendResult.BACK_PRESSURED;
        }
        sealer.seal(memberId, streamKind, length, 0, buffer, offset, length);
        counters.onSent(memberId, length);
        DirectBuffer body = new UnsafeBuffer(buffer, offset, length);
        SimEncryption.Datagram sealed = encryption == null
                ? null
                : encryption
                        .seal(memberId, streamKind, false, sealer.header(), body)
                        .get(0);
        launch(memberId, streamKind, body, sealed);
        if (networkFaults.repeats(identity.memberId(), memberId, streamKind, length)) {
            launch(memberId, streamKind, body, sealed);
        }
        return SendResult.QUEUED;
    }

    private void sendChallenge(long memberId, byte kind, long challenge) {
        if (isConnected(memberId)) {
            sealer.sealChallenge(memberId, kind, challenge);
            if (encryption == null) {
                launch(memberId, StreamKind.URGENT, sealer.challenge(), null);
            } else {
                encryption
                        .seal(memberId, StreamKind.URGENT, true, sealer.header(), sealer.challenge())
                        .forEach(each -> launch(memberId, StreamKind.URGENT, sealer.challenge(), each));
            }
        }
    }

    /** {@code sealed}: null on a plaintext network. */
    private void launch(long memberId, StreamKind streamKind, DirectBuffer body, SimEncryption.Datagram sealed) {
        SimPeerFaults networkFaults = network.networkFaults();
        long delayNs = networkFaults.delayNs(identity.memberId(), memberId, streamKind, body.capacity());
        if (delayNs < 0) {
            return;
        }
        UnsafeBuffer piece = sealed == null ? withHeader(body) : new UnsafeBuffer(sealed.bytes());
        int bit = networkFaults.flippedBit(identity.memberId(), memberId, piece.capacity() * Byte.SIZE);
        if (bit >= 0) {
            int place = bit / Byte.SIZE;
            piece.putByte(place, (byte) (piece.getByte(place) ^ 1 << bit % Byte.SIZE));
        }
        arrive(memberId, streamKind, delayNs, (receiver, handler) -> {
            if (sealed == null) {
                receiver.gate.onPiece(piece, 0, piece.capacity(), network.nowNs(), handler);
            } else {
                receiver.encryption.onDatagram(encryption, sealed, piece, handler);
            }
        });
    }

    private UnsafeBuffer withHeader(DirectBuffer body) {
        int headerLength = sealer.headerLength();
        UnsafeBuffer piece = new UnsafeBuffer(new byte[headerLength + body.capacity()]);
        piece.putBytes(0, sealer.header(), 0, headerLength);
        piece.putBytes(headerLength, body, 0, body.capacity());
        return piece;
    }

    private void arrive(long memberId, StreamKind streamKind, long delayNs, Delivery delivery) {
        network.linkOf(memberId)
                .arrivals
                .add(new Arrival(network.nowNs() + delayNs, streamKind.code(), network.nextSequence(), delivery, this));
    }

    /** Makes all frames in flight to this member arrive now. */
    void hurry() {
        long nowNs = network.nowNs();
        List<Arrival> all = List.copyOf(arrivals);
        arrivals.clear();
        for (Arrival each : all) {
            arrivals.add(new Arrival(
                    Math.min(each.atNs(), nowNs), each.streamKind(), each.sequence(), each.delivery(), each.from()));
        }
    }

    @Override
    public void flush() {}

    @Override
    public boolean isConnected(long memberId) {
        return isReachable(memberId) && (encryption == null || encryption.canSend(memberId));
    }

    private boolean isReachable(long memberId) {
        return peers.contains(memberId)
                && network.linkOf(memberId) != null
                && network.networkFaults().isConnected(identity.memberId(), memberId);
    }

    @Override
    public boolean isHeard(long memberId) {
        return isConnected(memberId);
    }

    @Override
    public int frameLengthMax() {
        return FRAME_LENGTH_MAX;
    }

    @Override
    public PeerCounters counters() {
        return counters;
    }

    @Override
    public void close() {
        if (!isClosed && network.linkOf(identity.memberId()) == this) {
            network.drop(identity.memberId());
        }
        isClosed = true;
    }

    void forget() {
        isClosed = true;
        arrivals.clear();
    }

    long nextArrivalNs() {
        return arrivals.isEmpty() ? Long.MAX_VALUE : arrivals.peek().atNs();
    }
}
