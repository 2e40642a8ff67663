package io.stele.transport.peer;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.SetupFlyweight;
import io.stele.gateway.fuzz.FuzzTarget;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;

/** The filter beneath Aeron, for a plaintext peer and for one that must encrypt its datagrams. */
public final class DatagramFuzzTarget implements FuzzTarget {
    private static final PeerIdentity OWN = new PeerIdentity(7, 1, 11);
    private static final PeerIdentity PEER = new PeerIdentity(7, 2, 12);
    private static final InetSocketAddress SOURCE = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
    private static final int FRAME_LENGTH = 64;

    private final DatagramFilter plaintext = filter(false);
    private final DatagramFilter secure = filter(true);
    private long passedCount;

    private static DatagramFilter filter(boolean isSecure) {
        PeerKeys keys = new PeerKeys(isSecure, PEER::bootId);
        keys.onUrls(isSecure, isSecure, 0);
        if (isSecure) {
            SessionKeys session = new SessionKeys(
                    KeyOffer.generate(OWN, PEER.memberId()), KeyOffer.generate(PEER, OWN.memberId()), () -> false, 0);
            session.confirm();
            keys.add(session);
            keys.update(0);
        }
        DatagramLayer layer = new DatagramLayer(
                new PeerLinkContext(),
                new PeerCounters(),
                new RefusalLog(line -> {}, () -> 0),
                new PeerSessions(OWN),
                () -> {});
        layer.addPeer(PEER.memberId(), keys);
        return layer.filter();
    }

    @Override
    public List<byte[]> seeds() {
        int sessionId = new PeerSessions(PEER).outgoing(OWN.memberId(), StreamKind.URGENT, 0);
        byte[] data = new byte[2 * FRAME_LENGTH];
        for (int at = 0; at < data.length; at += FRAME_LENGTH) {
            DataHeaderFlyweight header = new DataHeaderFlyweight();
            header.wrap(data, at, FRAME_LENGTH);
            header.termOffset(at)
                    .sessionId(sessionId)
                    .streamId(1)
                    .headerType(HeaderFlyweight.HDR_TYPE_DATA)
                    .frameLength(FRAME_LENGTH);
        }
        byte[] setup = new byte[SetupFlyweight.HEADER_LENGTH];
        new SetupFlyweight(new UnsafeBuffer(setup))
                .sessionId(sessionId)
                .streamId(1)
                .termLength(PeerDriver.termLength(StreamKind.URGENT))
                .mtuLength(1408)
                .headerType(HeaderFlyweight.HDR_TYPE_SETUP)
                .frameLength(setup.length);
        return List.of(data, setup);
    }

    @Override
    public void accept(byte[] input) {
        if (input.length == 0) {
            return;
        }
        UnsafeBuffer datagram = new UnsafeBuffer(input);
        plaintext.onRead(datagram, input.length, SOURCE, (packet, length, source) -> {
            assertTrue(length > 0 && length <= input.length);
            passedCount++;
        });
        secure.onRead(datagram, input.length, SOURCE, (packet, length, source) -> {
            throw new AssertionError("a datagram without a valid tag has passed");
        });
    }

    @Override
    public void close() {
        assertTrue(passedCount > 0, "not even the seeds have passed");
    }
}
