package io.stele.transport.peer;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import javax.net.ssl.SSLSocket;
import org.agrona.concurrent.NanoClock;

/**
 * Both sides of the key exchange, which runs on a TLS connection of its own to the peer TCP port. Any thread.
 *
 * <ol>
 *   <li>The dialling member sends its {@link KeyOffer}.
 *   <li>The listening member installs the keys for receiving, then sends a status byte and its own offer.
 *   <li>The dialling member installs the keys, then sends one byte.
 *   <li>The listening member starts to send with the keys.
 * </ol>
 *
 * <p>So neither side sends with a key that the other lacks. As in etcd, an accepted certificate proves that its holder
 * belongs to the cluster, not which member it is.
 */
public final class KeyExchange {
    /** The first four bytes of a request, big endian. */
    public static final int MAGIC = KeyOffer.MAGIC;

    public static final int REQUEST_LENGTH = KeyOffer.LENGTH;

    private enum Status {
        OK(0, "ok"),
        UNSUPPORTED(1, "unsupported key exchange version"),
        OTHER_CLUSTER(2, "cluster ID mismatch"),
        OTHER_MEMBER(3, "a different member listens at this address"),
        UNKNOWN_SENDER(4, "the peer's member list does not contain this member"),
        BUSY(5, "too many key exchanges are pending"),
        /** The peer reads this code as {@link #UNSUPPORTED}. */
        OLD_PEER(1, PeerRefusal.OLD_ENCRYPTION.text());

        private final byte code;
        private final String text;

        Status(int code, String text) {
            this.code = (byte) code;
            this.text = text;
        }

        static Status of(byte code) {
            return Arrays.stream(values())
                    .filter(each -> each.code == code)
                    .findFirst()
                    .orElse(UNSUPPORTED);
        }
    }

    /**
     * The listening side's response.
     *
     * @param onConfirmed to be run when one more byte has arrived
     */
    public record Response(ByteBuffer bytes, Runnable onConfirmed) {}

    private final PeerIdentity identity;
    private final NanoClock clock;
    private final Predicate<List<X509Certificate>> isRevoked;
    private final Map<Long, PeerKeys> peers = new ConcurrentHashMap<>();

    KeyExchange(PeerIdentity identity, NanoClock clock, Predicate<List<X509Certificate>> isRevoked) {
        this.identity = identity;
        this.clock = clock;
        this.isRevoked = isRevoked;
    }

    void addPeer(long memberId, PeerKeys keys) {
        peers.put(memberId, keys);
    }

    void removePeer(long memberId) {
        peers.remove(memberId);
    }

    /** Responds to a request that arrived over TLS, with the dialling member's certificates. */
    public Response respond(byte[] request, List<X509Certificate> chain) {
        KeyOffer offer = new KeyOffer(request);
        Status status = check(offer);
        if (status != Status.OK) {
            return refusal(status);
        }
        PeerKeys peer = peers.get(offer.sender());
        if (peer == null) {
            return refusal(Status.UNKNOWN_SENDER);
        }
        SessionKeys keys =
                new SessionKeys(newOffer(offer.sender()), offer, () -> isRevoked.test(chain), clock.nanoTime());
        if (!peer.add(keys)) {
            return refusal(Status.BUSY);
        }
        ByteBuffer bytes = ByteBuffer.allocate(1 + KeyOffer.LENGTH);
        return new Response(bytes.put(Status.OK.code).put(keys.own().bytes()).flip(), keys::confirm);
    }

    /** Runs the dialling side; blocks. */
    void request(SSLSocket socket, long memberId, PeerKeys peer) throws IOException {
        List<X509Certificate> chain = Stream.of(socket.getSession().getPeerCertificates())
                .map(X509Certificate.class::cast)
                .toList();
        KeyOffer own = newOffer(memberId);
        socket.getOutputStream().write(own.bytes());
        int code = socket.getInputStream().read();
        if (code < 0) {
            throw new IOException("the peer closed the connection; its log gives the reason");
        }
        require(Status.of((byte) code));
        complete(own, socket.getInputStream().readNBytes(KeyOffer.LENGTH), chain, peer);
        socket.getOutputStream().write(Status.OK.code);
    }

    /** Installs the dialling side's keys, from the offer in the response. */
    void complete(KeyOffer own, byte[] response, List<X509Certificate> chain, PeerKeys peer) throws IOException {
        KeyOffer offer = new KeyOffer(response);
        require(check(offer));
        require(offer.sender() == own.receiver() ? Status.OK : Status.OTHER_MEMBER);
        SessionKeys keys = new SessionKeys(own, offer, () -> isRevoked.test(chain), clock.nanoTime());
        keys.confirm();
        require(peer.add(keys) ? Status.OK : Status.BUSY);
    }

    KeyOffer newOffer(long memberId) {
        return KeyOffer.generate(identity, memberId);
    }

    private Status check(KeyOffer offer) {
        if (!offer.isWellFormed()) {
            return Status.UNSUPPORTED;
        }
        if (offer.clusterId() != identity.clusterId()) {
            return Status.OTHER_CLUSTER;
        }
        if (offer.receiver() != identity.memberId()) {
            return Status.OTHER_MEMBER;
        }
        return offer.takesEncryptedStreams() ? Status.OK : Status.OLD_PEER;
    }

    private static Response refusal(Status status) {
        return new Response(ByteBuffer.wrap(new byte[] {status.code}), () -> {});
    }

    private static void require(Status status) throws IOException {
        if (status != Status.OK) {
            throw new IOException(status.text);
        }
    }
}
