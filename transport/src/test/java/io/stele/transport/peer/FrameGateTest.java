package io.stele.transport.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.protocol.Crc32c;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class FrameGateTest {
    private static final int LENGTH_MAX = 10_000;

    private final PeerCounters counters = new PeerCounters();
    private final Received received = new Received();
    private final List<String> said = new ArrayList<>();
    private final FrameGate gate = new FrameGate(
            new PeerIdentity(1, 2, 3), LENGTH_MAX, counters, (reason, sender, cluster) -> {}, new FrameGate.Outlet() {
                @Override
                public void send(long memberId, byte kind, long challenge) {
                    said.add((kind == PeerFrameDescriptor.CHALLENGE ? "ask " : "answer ") + memberId);
                    lastChallenge = challenge;
                }

                @Override
                public void refuse(long memberId) {
                    said.add("refuse " + memberId);
                }
            });
    private long lastChallenge;
    private long nowMs;
    private final FrameSealer sealer = new FrameSealer(new PeerIdentity(1, 9, 4));

    private final FrameSealer laterBoot = new FrameSealer(new PeerIdentity(1, 9, 5));

    private UnsafeBuffer piece(byte[] frame, int from, int to) {
        return piece(sealer, frame, from, to);
    }

    private static UnsafeBuffer piece(FrameSealer sealer, byte[] frame, int from, int to) {
        return piece(sealer, new UnsafeBuffer(frame), from, to);
    }

    private static UnsafeBuffer piece(FrameSealer sealer, UnsafeBuffer body, int from, int to) {
        sealer.seal(2, StreamKind.BULK, body.capacity(), from, body, from, to - from);
        UnsafeBuffer piece = new UnsafeBuffer(new byte[sealer.headerLength() + to - from]);
        piece.putBytes(0, sealer.header(), 0, sealer.headerLength());
        piece.putBytes(sealer.headerLength(), body, from, to - from);
        return piece;
    }

    private void take(UnsafeBuffer piece) {
        gate.onPiece(piece, 0, piece.capacity(), TimeUnit.MILLISECONDS.toNanos(nowMs), received);
    }

    @Test
    void shouldAssembleLongFrames() {
        gate.addPeer(9);
        byte[] frame = new byte[LENGTH_MAX];
        new Random(1).nextBytes(frame);
        take(piece(frame, 0, 4000));
        take(piece(frame, 4000, 9999));
        assertEquals(0, received.frames.size());
        take(piece(frame, 9999, LENGTH_MAX));
        org.junit.jupiter.api.Assertions.assertArrayEquals(frame, received.frames.get(0));
    }

    @Test
    void shouldAcceptAFrameWithAKnownChecksumOnlyWhileItIsUnchanged() {
        gate.addPeer(9);
        byte[] bytes = new byte[LENGTH_MAX];
        new Random(1).nextBytes(bytes);
        ChecksummedFrame frame = new ChecksummedFrame();
        frame.reset(new UnsafeBuffer(bytes), LENGTH_MAX, new Crc32c().of(new UnsafeBuffer(bytes), 0, LENGTH_MAX));
        assertEquals(piece(bytes, 0, LENGTH_MAX), piece(sealer, frame, 0, LENGTH_MAX));
        take(piece(sealer, frame, 0, LENGTH_MAX));
        take(piece(sealer, frame, 0, 4000));
        take(piece(sealer, frame, 4000, LENGTH_MAX));
        assertEquals(2, received.frames.size());

        bytes[5000] ^= 1;
        take(piece(sealer, frame, 0, LENGTH_MAX));
        assertEquals(2, received.frames.size());
        assertEquals(1, counters.refused(PeerRefusal.CHECKSUM));
    }

    @Test
    void shouldDropALongFrameThatMissesAPiece() {
        gate.addPeer(9);
        byte[] frame = new byte[LENGTH_MAX];
        take(piece(frame, 0, 4000));
        take(piece(frame, 5000, LENGTH_MAX));
        take(piece(frame, 4000, 5000));
        assertEquals(0, received.frames.size());
        assertEquals(2, counters.refused(PeerRefusal.GAP));
        take(piece(frame, 0, 4000));
        take(piece(frame, 4000, LENGTH_MAX));
        assertEquals(1, received.frames.size());
    }

    @Test
    void shouldNotAllocateForOversizedFrames() {
        gate.addPeer(9);
        take(piece(new byte[LENGTH_MAX + 1], 0, 100));
        assertEquals(1, counters.refused(PeerRefusal.MALFORMED));
    }

    @Test
    void shouldReportAnUnknownPeerAtALimitedRate() {
        for (int i = 0; i < 100; i++) {
            take(piece(new byte[] {1}, 0, 1));
        }
        assertEquals(7, received.events.size());
        assertEquals(100, counters.refused(PeerRefusal.STRANGER));
    }

    private void say(FrameSealer boot) {
        take(piece(boot, new byte[] {1}, 0, 1));
    }

    private void answer(FrameSealer boot, long challenge) {
        take(challenge(boot, PeerFrameDescriptor.CHALLENGE_REPLY, challenge));
    }

    private static UnsafeBuffer challenge(FrameSealer boot, byte kind, long challenge) {
        boot.sealChallenge(2, kind, challenge);
        UnsafeBuffer piece = new UnsafeBuffer(new byte[boot.headerLength() + 8]);
        piece.putBytes(0, boot.header(), 0, boot.headerLength());
        piece.putBytes(boot.headerLength(), boot.challenge(), 0, 8);
        return piece;
    }

    @Test
    void shouldAcceptANewBootIdThatRepliesFromTheMembersAddress() {
        gate.addPeer(9);
        say(sealer);
        say(laterBoot);
        assertEquals(List.of("ask 9"), said);
        assertEquals(1, counters.refused(PeerRefusal.UNCONFIRMED_BOOT_ID));
        answer(laterBoot, lastChallenge);
        say(laterBoot);
        assertEquals(2, received.frames.size());
        say(sealer);
        assertEquals(2, received.frames.size(), "the earlier boot is not heard any more");
        assertEquals(1, counters.refused(PeerRefusal.STALE_BOOT_ID));
    }

    @Test
    void shouldAcceptANewBootIdWhenTheChallengeTimesOut() {
        gate.addPeer(9);
        say(sealer);
        for (nowMs = 0; nowMs < BootIdTracker.TIMEOUT_MS; nowMs += 50) {
            say(laterBoot);
        }
        assertEquals(1, received.frames.size());
        assertEquals(BootIdTracker.TIMEOUT_MS / 50, said.size(), "asked again in case that it was lost");
        say(laterBoot);
        assertEquals(2, received.frames.size());
    }

    @Test
    void shouldRejectADuplicateAndDeliverNoneOfItsFrames() {
        gate.addPeer(9);
        say(sealer);
        for (nowMs = 0; nowMs < 10_000; nowMs += 50) {
            say(laterBoot);
            answer(sealer, lastChallenge);
        }
        assertEquals(1, received.frames.size());
        assertTrue(counters.refused(PeerRefusal.CLONE) > 190);
        assertEquals(List.of("ask 9", "ask 9", "ask 9", "refuse 9"), said.subList(0, 4));
    }

    /** The accepted process was paused and another was started at its address, so the first is now the duplicate. */
    @Test
    void shouldRejectTheEarlierProcessWhenTheLaterOneHasTheMembersAddress() {
        gate.addPeer(9);
        say(sealer);
        say(laterBoot);
        answer(laterBoot, lastChallenge);
        for (nowMs = 0; nowMs < 1_000; nowMs += 50) {
            say(sealer);
            answer(laterBoot, lastChallenge);
        }
        assertTrue(said.contains("refuse 9"));
        say(laterBoot);
        assertEquals(2, received.frames.size());
    }

    @Test
    void shouldIgnoreALateChallengeReply() {
        gate.addPeer(9);
        say(sealer);
        say(laterBoot);
        long first = lastChallenge;
        answer(laterBoot, first);
        for (nowMs = 0; nowMs < BootIdTracker.TIMEOUT_MS; nowMs += 50) {
            say(new FrameSealer(new PeerIdentity(1, 9, 6)));
            answer(sealer, first);
            answer(laterBoot, first);
            answer(laterBoot, lastChallenge + 1);
        }
        assertTrue(!said.contains("refuse 9"));
        assertEquals(0, counters.refused(PeerRefusal.CLONE));
        say(new FrameSealer(new PeerIdentity(1, 9, 6)));
        assertEquals(2, received.frames.size(), "the third boot ID is accepted, as no process has answered");
    }

    @Test
    void shouldReplyToChallengesOfKnownMembers() {
        UnsafeBuffer piece = challenge(sealer, PeerFrameDescriptor.CHALLENGE, 77);
        take(piece);
        assertEquals(List.of(), said);
        gate.addPeer(9);
        take(piece);
        assertEquals(List.of("answer 9"), said);
        assertEquals(77, lastChallenge);
        assertEquals(0, received.frames.size());
    }

    /** A gate that has just opened cannot know that the frame is a late one. */
    @Test
    void shouldReturnToTheBootIdThatALateFrameReplaced() {
        gate.addPeer(9);
        say(laterBoot);
        say(sealer);
        nowMs = BootIdTracker.TIMEOUT_MS;
        say(sealer);
        assertEquals(2, received.frames.size(), "the late one is taken for a newer boot");
        for (int i = 1; i < BootIdTracker.INSISTENT_PIECES; i++) {
            say(laterBoot);
        }
        assertEquals(2, received.frames.size());
        nowMs += BootIdTracker.TIMEOUT_MS;
        say(laterBoot);
        assertEquals(3, received.frames.size());
        say(sealer);
        assertEquals(3, received.frames.size());
    }

    @Test
    void shouldNotAlternateBetweenTwoProcessesWithOneId() {
        gate.addPeer(9);
        for (int i = 0; i < 10 * BootIdTracker.INSISTENT_PIECES; i++) {
            nowMs += 10;
            say(sealer);
            say(laterBoot);
        }
        assertTrue(received.events.stream().filter("9 restarted"::equals).count() <= 2);
    }

    @Test
    void shouldSurviveRandomBytes() {
        gate.addPeer(9);
        Random random = new Random(42);
        for (int i = 0; i < 50_000; i++) {
            byte[] frame = new byte[1 + random.nextInt(200)];
            UnsafeBuffer piece = piece(frame, 0, frame.length);
            int changes = 1 + random.nextInt(4);
            for (int j = 0; j < changes; j++) {
                piece.putByte(random.nextInt(Math.min(64, piece.capacity())), (byte) random.nextInt());
            }
            if (random.nextBoolean()) { // a valid checksum, so that the other fields are checked
                Crc32c checksum = new Crc32c();
                piece.putInt(
                        0,
                        checksum.begin().update(piece, 4, piece.capacity() - 4).value(),
                        ByteOrder.LITTLE_ENDIAN);
            }
            gate.onPiece(piece, 0, random.nextInt(piece.capacity() + 1), 0, received);
        }
        long refused = 0;
        for (PeerRefusal reason : PeerRefusal.values()) {
            refused += counters.refused(reason);
        }
        assertTrue(refused > 10_000);
        assertEquals(counters.framesReceived(), received.frames.size());
    }
}
