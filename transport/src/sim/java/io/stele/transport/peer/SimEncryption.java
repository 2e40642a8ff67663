package io.stele.transport.peer;

import static io.stele.transport.peer.AuthenticatedDatagramDescriptor.OVERHEAD;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The production key exchange, encryption and replay protection for one simulated process. TLS and Aeron are left out:
 * an exchange is three messages that may be delayed or lost, and a piece is one datagram. The keys are random, but
 * nothing that a run observes depends on their values.
 */
public final class SimEncryption {
    private static final long REKEY_AGE_NS = TimeUnit.SECONDS.toNanos(2);
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(100);

    /** As in {@link KeyRenewal}, a member dials again only when its exchange has ended or has taken this long. */
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(15);

    /** Carries a step of an exchange to the process that runs as a member, or loses it. */
    public interface Dialer {
        void send(long memberId, Consumer<SimEncryption> onArrival);
    }

    /** A sealed piece on its way. A network that duplicates it delivers the same object twice. */
    public static final class Datagram {
        private final byte[] bytes;
        private boolean wasDelivered;

        private Datagram(byte[] bytes) {
            this.bytes = bytes;
        }

        public byte[] bytes() {
            return bytes.clone();
        }
    }

    /** One exchange. Its request is repeated, as TCP would do, but each process acts on it only once. */
    private static final class Connection {
        private final KeyOffer offer;
        private final long openedNs;
        private final Map<SimEncryption, KeyExchange.Response> responses = new HashMap<>();

        Connection(KeyOffer offer, long openedNs) {
            this.offer = offer;
            this.openedNs = openedNs;
        }
    }

    private static final class Peer {
        private final PeerKeys keys;
        private Connection connection;
        private long dialledNs;

        Peer(PeerKeys keys, long dialledNs) {
            this.keys = keys;
            this.dialledNs = dialledNs;
        }
    }

    private final PeerIdentity identity;
    private final NanoClock clock;
    private final FrameGate gate;
    private final Dialer dialer;
    private final KeyExchange exchange;
    private final PieceNumberer numberer = new PieceNumberer();
    private final PieceFilter pieces;
    private final Map<Long, Peer> peers = new TreeMap<>();

    public SimEncryption(PeerIdentity identity, NanoClock clock, FrameGate gate, Dialer dialer) {
        this.identity = identity;
        this.clock = clock;
        this.gate = gate;
        this.dialer = dialer;
        exchange = new KeyExchange(identity, clock, chain -> false);
        pieces = new PieceFilter(gate, id -> peers.containsKey(id) ? peers.get(id).keys : null, id -> true);
    }

    public void addPeer(long memberId) {
        if (!peers.containsKey(memberId)) {
            PeerKeys keys = new PeerKeys(true, () -> gate.acceptedBootId(memberId));
            keys.rekeyAgeNs(REKEY_AGE_NS);
            keys.onUrls(true, true, clock.nanoTime());
            peers.put(memberId, new Peer(keys, clock.nanoTime() - RETRY_NS));
            exchange.addPeer(memberId, keys);
        }
    }

    public void removePeer(long memberId) {
        peers.remove(memberId);
        exchange.removePeer(memberId);
    }

    public boolean canSend(long memberId) {
        return peers.get(memberId).keys.canSend();
    }

    /** Starts the exchanges that are due. */
    public void doWork() {
        long nowNs = clock.nanoTime();
        peers.forEach((memberId, peer) -> {
            peer.keys.update(nowNs);
            if (peer.connection != null && nowNs - peer.connection.openedNs >= TIMEOUT_NS) {
                peer.connection = null;
            }
            if (nowNs - peer.dialledNs >= RETRY_NS && (peer.connection != null || peer.keys.needsExchange(nowNs))) {
                peer.dialledNs = nowNs;
                if (peer.connection == null) {
                    peer.connection = new Connection(exchange.newOffer(memberId), nowNs);
                }
                Connection connection = peer.connection;
                dialer.send(memberId, listener -> listener.onRequest(this, connection));
            }
        });
    }

    private void onRequest(SimEncryption from, Connection connection) {
        KeyOffer offer = connection.offer;
        KeyExchange.Response response =
                connection.responses.computeIfAbsent(this, process -> exchange.respond(offer.bytes(), List.of()));
        dialer.send(offer.sender(), process -> {
            if (process.equals(from)) { // a connection does not outlive its process
                from.onResponse(this, connection, response);
            }
        });
    }

    private void onResponse(SimEncryption from, Connection connection, KeyExchange.Response response) {
        KeyOffer own = connection.offer;
        Peer peer = peers.get(own.receiver());
        byte[] bytes = response.bytes().array();
        if (peer == null || !connection.equals(peer.connection)) {
            return;
        }
        peer.connection = null;
        try {
            exchange.complete(own, Arrays.copyOfRange(bytes, 1, bytes.length), List.of(), peer.keys);
        } catch (IOException refusal) {
            return; // as in production, the member dials again
        }
        dialer.send(own.receiver(), process -> {
            if (process.equals(from)) {
                response.onConfirmed().run();
            }
        });
    }

    /** Seals a piece with the sending keys; a challenge, for each process that has claimed to be the member. */
    public List<Datagram> seal(
            long memberId, StreamKind kind, boolean isChallenge, DirectBuffer header, DirectBuffer body) {
        PeerKeys peer = peers.get(memberId).keys;
        List<Datagram> datagrams = new ArrayList<>();
        for (SessionKeys keys : isChallenge ? peer.forEachProcess() : List.of(peer.forSending())) {
            datagrams.add(encrypt(keys, kind, header, body));
        }
        return datagrams;
    }

    private Datagram encrypt(SessionKeys keys, StreamKind kind, DirectBuffer header, DirectBuffer body) {
        DirectBuffer headers = numberer.number(keys, kind, numberer.nextFrameNumber(), header);
        int bodyAt = headers.capacity();
        byte[] piece = new byte[bodyAt + body.capacity()];
        headers.getBytes(0, piece, 0, bodyAt);
        body.getBytes(0, piece, bodyAt, body.capacity());
        Datagram datagram = new Datagram(new byte[piece.length + OVERHEAD]);
        keys.datagrams().encrypt(piece, 0, piece.length, ByteBuffer.wrap(datagram.bytes), 0);
        return datagram;
    }

    /** Receives {@code arrived} in place of what was sent, and fails if it accepts an altered or repeated piece. */
    public void onDatagram(SimEncryption from, Datagram sent, UnsafeBuffer arrived, PeerHandler handler) {
        int length = arrived.capacity() - OVERHEAD;
        Peer peer = peers.get(from.identity.memberId());
        if (peer == null) {
            gate.refuse(PeerRefusal.STRANGER, from.identity.memberId(), 0);
            return;
        }
        UnsafeBuffer piece = new UnsafeBuffer(new byte[arrived.capacity()]);
        if (Arrays.stream(peer.keys.valid())
                .noneMatch(keys -> keys.datagrams().decrypt(arrived, 0, length, piece.byteArray()))) {
            peer.keys.onConnection(false, clock.nanoTime());
            return;
        }
        requireFirstAndIntact(sent, arrived);
        pieces.onPiece(piece, 0, length, clock.nanoTime(), handler);
        sent.wasDelivered = pieces.delivering() != null;
    }

    private void requireFirstAndIntact(Datagram sent, UnsafeBuffer arrived) {
        if (sent.wasDelivered || !Arrays.equals(sent.bytes, arrived.byteArray())) {
            throw new IllegalStateException("member " + identity.memberId() + " accepted a sealed piece that was "
                    + (sent.wasDelivered ? "replayed" : "altered"));
        }
    }
}
