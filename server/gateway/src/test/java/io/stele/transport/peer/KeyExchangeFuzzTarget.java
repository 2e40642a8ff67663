package io.stele.transport.peer;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.gateway.fuzz.FuzzTarget;
import java.util.Arrays;
import java.util.List;

/** The listening side of the key exchange, which reads a request of fixed length. */
public final class KeyExchangeFuzzTarget implements FuzzTarget {
    private static final PeerIdentity OWN = new PeerIdentity(7, 1, 11);
    private static final PeerIdentity PEER = new PeerIdentity(7, 2, 12);

    @Override
    public List<byte[]> seeds() {
        byte[] offer = KeyOffer.generate(PEER, OWN.memberId()).bytes();
        Arrays.fill(offer, 44, 80, (byte) 1); // in place of the random key ID and key
        Arrays.fill(offer, 84, offer.length, (byte) 1); // and of the token
        return List.of(offer);
    }

    @Override
    public void accept(byte[] input) {
        KeyExchange exchange = new KeyExchange(OWN, () -> 0, chain -> false);
        PeerKeys keys = new PeerKeys(true, PEER::bootId);
        exchange.addPeer(PEER.memberId(), keys);
        byte[] request = Arrays.copyOf(input, KeyExchange.REQUEST_LENGTH);
        KeyExchange.Response response = exchange.respond(request, List.of());
        response.onConfirmed().run();
        keys.update(0);
        KeyOffer offer = new KeyOffer(request);
        boolean isOfPeer = offer.clusterId() == OWN.clusterId()
                && offer.sender() == PEER.memberId()
                && offer.receiver() == OWN.memberId();
        assertTrue(isOfPeer || response.bytes().remaining() == 1, "a key was sent to an unknown member");
    }
}
