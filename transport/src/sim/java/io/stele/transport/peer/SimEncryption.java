package io.stele.transport.peer;

import static io.stele.transport.peer.AuthenticatedDatagramDescriptor.FLOW_STREAM;
import static io.stele.transport.peer.AuthenticatedDatagramDescriptor.OVERHEAD;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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
        private final boolean isTagged;
        private boolean isEncrypted;
        private boolean wasDelivered;

        private Datagram(byte[] bytes, boolean isTagged) {
            this.bytes = bytes;
            this.isTagged = isTagged;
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
    private final FrameEncrypter encrypter = new FrameEncrypter();
    private final FrameAuthenticator authenticator;
    private final Map<Long, Peer> peers = new TreeMap<>();
    private boolean authenticatesDatagrams;
    private boolean encryptsDatagrams;

    public SimEncryption(PeerIdentity identity, NanoClock clock, FrameGate gate, Dialer dialer) {
        this.identity = identity;
        this.clock = clock;
        this.gate = gate;
        this.dialer = dialer;
        exchange = new KeyExchange(identity, clock, chain -> false);
        authenticator =
                new FrameAuthenticator(gate, id -> peers.containsKey(id) ? peers.get(id).keys : null, id -> true);
    }

    public void addPeer(long memberId) {
        if (!peers.containsKey(memberId)) {
            PeerKeys keys = new PeerKeys(true, () -> gate.acceptedBootId(memberId));
            keys.rekeyAgeNs(REKEY_AGE_NS);
            if (authenticatesDatagrams) {
                keys.offerDatagramAuthentication();
            }
            if (encryptsDatagrams) {
                keys.allowDatagramEncryption();
            }
            keys.onUrls(true, true, clock.nanoTime());
            peers.put(memberId, new Peer(keys, clock.nanoTime() - RETRY_NS));
            exchange.addPeer(memberId, keys);
        }
    }

    public void removePeer(long memberId) {
        peers.remove(memberId);
        exchange.removePeer(memberId);
    }

    public void authenticateDatagrams() {
        authenticatesDatagrams = true;
        peers.values().forEach(peer -> peer.keys.offerDatagramAuthentication());
    }

    public void encryptDatagrams() {
        encryptsDatagrams = true;
        peers.values().forEach(peer -> peer.keys.allowDatagramEncryption());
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
                    peer.connection = new Connection(exchange.newOffer(memberId, peer.keys), nowNs);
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
            if (peer.shouldEncryptDatagrams() && keys.canEncryptDatagrams()) {
                datagrams.add(encrypt(keys, kind, header, body));
                continue;
            }
            int length = encrypter.encrypt(keys, kind, encrypter.nextFrameNumber(), header, body, 0, body.capacity());
            boolean isTagged = keys.datagrams() != null;
            byte[] bytes = new byte[length + (isTagged ? OVERHEAD : 0)];
            encrypter.piece().getBytes(0, bytes, 0, length);
            if (isTagged) {
                keys.datagrams().wrap(FLOW_STREAM, ByteBuffer.wrap(bytes), 0, length, ByteBuffer.wrap(bytes), 0);
            }
            datagrams.add(new Datagram(bytes, isTagged));
        }
        return datagrams;
    }

    private Datagram encrypt(SessionKeys keys, StreamKind kind, DirectBuffer header, DirectBuffer body) {
        int bodyAt = encrypter.number(keys, kind, encrypter.nextFrameNumber(), header);
        byte[] piece = new byte[bodyAt + body.capacity()];
        encrypter.piece().getBytes(0, piece, 0, bodyAt);
        body.getBytes(0, piece, bodyAt, body.capacity());
        Datagram datagram = new Datagram(new byte[piece.length + OVERHEAD], true);
        datagram.isEncrypted = true;
        keys.datagrams().encrypt(piece, 0, piece.length, ByteBuffer.wrap(datagram.bytes), 0);
        return datagram;
    }

    /** Receives {@code arrived} in place of what was sent, and fails if it accepts an altered or repeated piece. */
    public void onDatagram(SimEncryption from, Datagram sent, UnsafeBuffer arrived, PeerHandler handler) {
        int length = arrived.capacity() - (sent.isTagged ? OVERHEAD : 0);
        Peer peer = peers.get(from.identity.memberId());
        UnsafeBuffer piece = sent.isEncrypted ? new UnsafeBuffer(new byte[arrived.capacity()]) : arrived;
        if (peer == null && sent.isEncrypted) {
            gate.refuse(PeerRefusal.STRANGER, from.identity.memberId(), 0);
            return;
        }
        if (peer != null && !sent.isTagged) {
            peer.keys.onUnauthenticatedDatagram();
        } else if (peer != null) {
            if (Arrays.stream(peer.keys.valid())
                    .map(SessionKeys::datagrams)
                    .filter(Objects::nonNull)
                    .noneMatch(keys -> sent.isEncrypted
                            ? keys.decrypt(arrived, 0, length, piece.byteArray())
                            : keys.verify(FLOW_STREAM, arrived, 0, length))) {
                peer.keys.onConnection(false, clock.nanoTime());
                return;
            }
            requireFirstAndIntact(sent, arrived, arrived.capacity());
        }
        authenticator.onPiece(piece, 0, length, clock.nanoTime(), handler);
        if (authenticator.delivering() != null) {
            requireFirstAndIntact(sent, arrived, length);
            sent.wasDelivered = true;
        }
    }

    private void requireFirstAndIntact(Datagram sent, UnsafeBuffer arrived, int length) {
        if (sent.wasDelivered || !Arrays.equals(sent.bytes, 0, length, arrived.byteArray(), 0, length)) {
            throw new IllegalStateException("member " + identity.memberId() + " accepted a sealed piece that was "
                    + (sent.wasDelivered ? "replayed" : "altered"));
        }
    }
}
