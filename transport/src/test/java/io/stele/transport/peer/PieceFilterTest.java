package io.stele.transport.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What member 1 accepts from member 2, without a network. */
class PieceFilterTest {
    private static final PeerIdentity ONE = new PeerIdentity(7, 1, 11);
    private static final PeerIdentity TWO = new PeerIdentity(7, 2, 22);
    private static final PeerIdentity TWO_RESTARTED = new PeerIdentity(7, 2, 23);

    private final PeerCounters counters = new PeerCounters();
    private final Received received = new Received();
    private final List<String> gateOutput = new ArrayList<>();
    private final FrameGate gate =
            new FrameGate(ONE, 1024, counters, (reason, sender, cluster) -> {}, new FrameGate.Outlet() {
                @Override
                public void send(long memberId, byte kind, long challenge) {
                    gateOutput.add("question");
                }

                @Override
                public void refuse(long memberId) {
                    gateOutput.add("duplicate");
                }
            });
    private final PeerKeys keys = new PeerKeys(true, () -> gate.acceptedBootId(2));
    private long streamOwner = 2;
    private final PieceFilter filter = new PieceFilter(gate, id -> id == 2 ? keys : null, id -> id == streamOwner);
    private long nowNs;
    private final KeyExchange exchange = new KeyExchange(ONE, () -> nowNs, chain -> false);

    @BeforeEach
    void addPeer() {
        gate.addPeer(2);
        exchange.addPeer(2, keys);
        keys.onUrls(true, true, nowNs);
    }

    @Test
    void shouldRejectReplaysButLetOneStreamOvertakeTheOther() {
        SessionKeys two = exchange(TWO);
        byte[] bulk = numbered(two, StreamKind.BULK, "entry");
        byte[] urgent = numbered(two, StreamKind.URGENT, "vote");

        deliver(urgent, bulk, bulk);
        exchange(TWO);
        deliver(urgent);

        assertEquals(List.of("2 restarted", "2: vote", "2: entry"), received.events);
        assertEquals(2, counters.refused(PeerRefusal.REPLAY));
        assertEquals(2, counters.rejectedFrames(2));
    }

    @Test
    void shouldUseANewKeyForEachDirectionAndExchange() {
        SessionKeys first = exchange(TWO);
        SessionKeys second = exchange(TWO);

        assertEquals(
                4,
                Stream.of(first.own(), first.peer(), second.own(), second.peer())
                        .map(KeyOffer::key)
                        .distinct()
                        .count());
    }

    @Test
    void shouldNotJoinPiecesOfDifferentFrames() {
        SessionKeys two = exchange(TWO);

        deliver(
                number(two, StreamKind.BULK, 1, piece(TWO, StreamKind.BULK, "aa", 0, 4)),
                number(two, StreamKind.BULK, 2, piece(TWO, StreamKind.BULK, "bb", 2, 4)));

        assertEquals(List.of("2 restarted"), received.events);
        assertEquals(1, counters.refused(PeerRefusal.GAP));
    }

    @Test
    void shouldKeepUnauthenticatedBootIdsFromTheGate() {
        SessionKeys two = exchange(TWO);
        deliver(numbered(two, StreamKind.BULK, "first"));
        byte[] claim = piece(TWO_RESTARTED, StreamKind.URGENT, "x", 0, 1);

        for (int i = 0; i < 3; i++) {
            deliver(claim, number(two, StreamKind.URGENT, 0, claim));
            advance(TimeUnit.SECONDS.toNanos(1));
        }

        assertEquals(List.of("2 restarted", "2: first"), received.events);
        assertEquals(List.of(), gateOutput);
        assertFalse(keys.isDuplicateToken(""));
        assertFalse(keys.isDuplicateToken(two.own().duplicateToken()));
        assertTrue(keys.isDuplicateToken(two.peer().duplicateToken()));
    }

    @Test
    void shouldKeepSendingToTheAcceptedProcessWhileAnotherExchangesKeys() {
        deliver(numbered(exchange(TWO), StreamKind.BULK, "first"));
        for (int i = 0; i < 2 * PeerKeys.SESSIONS_MAX; i++) {
            exchange(TWO_RESTARTED);
        }
        assertEquals(TWO.bootId(), keys.forSending().peer().bootId());
    }

    @Test
    void shouldExpireKeysWithoutFallingBackToPlaintext() {
        SessionKeys two = exchange(TWO);
        advance(SessionKeys.REKEY_AGE_NS - 1);
        assertFalse(keys.needsExchange(nowNs));
        advance(1);
        assertTrue(keys.needsExchange(nowNs) && keys.canSend());

        advance(SessionKeys.AGE_NS_MAX);
        deliver(numbered(two, StreamKind.BULK, "late"), plaintext(StreamKind.BULK, "plain"));

        assertFalse(keys.canSend());
        assertEquals(List.of(), received.events);
    }

    @Test
    void shouldSwitchARunningPairStreamByStreamAndWithinALimit() {
        keys.onUrls(true, false, nowNs);
        deliver(plaintext(StreamKind.URGENT, "before"));

        deliver(
                numbered(exchange(TWO), StreamKind.URGENT, "encrypted"),
                plaintext(StreamKind.URGENT, "after"),
                plaintext(StreamKind.BULK, "in flight"));
        advance(PeerKeys.SWITCH_NS);
        deliver(plaintext(StreamKind.BULK, "late"));

        assertEquals(List.of("2 restarted", "2: before", "2: encrypted", "2: in flight"), received.events);
        assertFalse(keys.allowsPlaintext());
    }

    @Test
    void shouldNotSendPlaintextWhenAnHttpsMemberStartsWithoutItsCertificate() {
        PeerKeys without = new PeerKeys(false, () -> 0);
        without.onUrls(true, true, nowNs);
        assertFalse(without.canSend());
    }

    @Test
    void shouldGiveNoKeyToAnotherClusterOrMember() {
        for (byte[] request : List.of(
                KeyOffer.generate(new PeerIdentity(8, 2, 22), 1).bytes(),
                KeyOffer.generate(new PeerIdentity(7, 3, 33), 1).bytes(),
                KeyOffer.generate(TWO, 3).bytes(),
                new byte[KeyOffer.LENGTH])) {
            assertEquals(1, exchange.respond(request, List.of()).bytes().remaining());
        }
        assertFalse(keys.hasAdded());
    }

    @Test
    void shouldAcceptANumberedPieceOnlyFromAnEncryptedStreamOfItsSender() {
        SessionKeys two = exchange(TWO);
        streamOwner = 3;
        deliver(numbered(two, StreamKind.BULK, "forged"));
        streamOwner = 2;
        deliver(numbered(two, StreamKind.BULK, "genuine"));

        assertEquals(List.of("2 restarted", "2: genuine"), received.events);
        assertEquals(1, counters.refused(PeerRefusal.NOT_AUTHENTIC));
    }

    /** The offsets are those of the marks, which older releases draw at random. */
    @ParameterizedTest
    @ValueSource(ints = {40, 80})
    void shouldRefuseTheOfferOfAnOlderReleaseAndNameTheUpgradeStep(int markOffset) {
        byte[] offer = KeyOffer.generate(TWO, 1).bytes();
        offer[markOffset]++;

        assertEquals(1, exchange.respond(offer, List.of()).bytes().remaining());
        IOException refusal =
                assertThrows(IOException.class, () -> exchange.complete(exchange.newOffer(2), offer, List.of(), keys));
        assertEquals(PeerRefusal.OLD_ENCRYPTION.text(), refusal.getMessage());
        assertFalse(keys.hasAdded());
    }

    /** Returns member 2's side. */
    private SessionKeys exchange(PeerIdentity dialler) {
        KeyOffer own = KeyOffer.generate(dialler, 1);
        KeyExchange.Response response = exchange.respond(own.bytes(), List.of());
        byte[] offer = new byte[KeyOffer.LENGTH];
        response.bytes().get(1, offer);
        response.onConfirmed().run();
        keys.update(nowNs);
        return new SessionKeys(own, new KeyOffer(offer), () -> false, nowNs);
    }

    private void advance(long durationNs) {
        nowNs += durationNs;
        keys.update(nowNs);
    }

    private void deliver(byte[]... pieces) {
        for (byte[] piece : pieces) {
            filter.onPiece(new UnsafeBuffer(piece), 0, piece.length, nowNs, received);
        }
    }

    private static byte[] plaintext(StreamKind streamKind, String text) {
        return piece(TWO, streamKind, text, 0, text.length());
    }

    private static byte[] numbered(SessionKeys session, StreamKind streamKind, String text) {
        return number(session, streamKind, 0, plaintext(streamKind, text));
    }

    private static byte[] piece(PeerIdentity sender, StreamKind streamKind, String text, int pieceAt, int frameLength) {
        byte[] body = text.getBytes(StandardCharsets.US_ASCII);
        FrameSealer sealer = new FrameSealer(sender);
        sealer.seal(1, streamKind, frameLength, pieceAt, new UnsafeBuffer(body), 0, body.length);
        byte[] piece = Arrays.copyOf(sealer.header().byteArray(), sealer.headerLength() + body.length);
        System.arraycopy(body, 0, piece, sealer.headerLength(), body.length);
        return piece;
    }

    private static byte[] number(SessionKeys session, StreamKind streamKind, int frameNumber, byte[] piece) {
        byte[] numbered = new byte[NumberedPieceDescriptor.HEADER_LENGTH + piece.length];
        new PieceNumberer()
                .number(session, streamKind, frameNumber, new UnsafeBuffer(piece))
                .getBytes(0, numbered, 0, NumberedPieceDescriptor.HEADER_LENGTH);
        System.arraycopy(piece, 0, numbered, NumberedPieceDescriptor.HEADER_LENGTH, piece.length);
        return numbered;
    }
}
