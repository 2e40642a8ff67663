package io.stele.server.node.member;

import io.stele.machine.FeatureLevel;
import io.stele.server.node.identity.PeerOrigin;
import io.stele.storage.wal.ClusterOrigin;
import io.stele.storage.wal.Superblock;
import io.stele.transport.MalformedMessageException;
import io.stele.transport.peer.codec.IntroductionDecoder;
import io.stele.transport.peer.codec.IntroductionEncoder;
import io.stele.transport.peer.codec.MessageHeaderDecoder;
import io.stele.transport.peer.codec.MessageHeaderEncoder;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

/** Reads and writes the handshake, which the schema calls {@code Introduction}, in the forms of all releases. */
final class HandshakeCodec {
    private static final int BLOCK_LENGTH_MIN = IntroductionDecoder.appliedIndexEncodingOffset();
    private static final int BLOCK_LENGTH_WITH_STATE = IntroductionDecoder.voterCountEncodingOffset();
    private static final int BLOCK_LENGTH_WITH_VOTERS = IntroductionDecoder.offeredLevelEncodingOffset();
    private static final int BLOCK_LENGTH_WITH_LEVELS = IntroductionDecoder.originIdEncodingOffset();
    private static final int BLOCK_LENGTH_WITH_ORIGIN =
            IntroductionDecoder.hasHistoryEncodingOffset() + IntroductionDecoder.hasHistoryEncodingLength();
    private static final int BLOCK_LENGTH_WITH_LOST_TERM =
            IntroductionDecoder.lostTermEncodingOffset() + IntroductionDecoder.lostTermEncodingLength();
    private static final int BLOCK_LENGTH_WITH_REPLICA =
            IntroductionDecoder.vouchedBootIdEncodingOffset() + IntroductionDecoder.vouchedBootIdEncodingLength();

    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final MessageHeaderEncoder headerEncoder = new MessageHeaderEncoder();
    private final IntroductionDecoder decoder = new IntroductionDecoder();
    private final IntroductionEncoder encoder = new IntroductionEncoder();
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer(128);

    /** Begins a handshake in {@link #buffer}. */
    IntroductionEncoder write(long incarnation, long bootId, int diskLevel) {
        encoder.wrapAndApplyHeader(buffer, 0, headerEncoder);

        // Releases without origins log incarnation 0 as a rollback, unless the boot ID is 0 too.
        boolean hidesBootId = incarnation == 0 && diskLevel < FeatureLevel.CLUSTER_ORIGIN;
        return encoder.incarnation(incarnation).bootId(hidesBootId ? 0 : bootId).diskLevel(diskLevel);
    }

    DirectBuffer buffer() {
        return buffer;
    }

    int length() {
        return MessageHeaderEncoder.ENCODED_LENGTH + IntroductionEncoder.BLOCK_LENGTH;
    }

    /** Reads a handshake. The methods below describe the one that was read last. */
    IntroductionDecoder read(DirectBuffer source, int offset, int length) {
        header.wrap(source, offset);
        if (header.blockLength() < BLOCK_LENGTH_MIN
                || header.blockLength() > length - MessageHeaderDecoder.ENCODED_LENGTH) {
            throw new MalformedMessageException("a handshake message is truncated");
        }
        return decoder.wrap(
                source, offset + MessageHeaderDecoder.ENCODED_LENGTH, header.blockLength(), header.version());
    }

    boolean hasState() {
        return header.blockLength() >= BLOCK_LENGTH_WITH_STATE;
    }

    boolean hasVoterCount() {
        return header.blockLength() >= BLOCK_LENGTH_WITH_VOTERS;
    }

    long lostTerm() {
        return header.blockLength() < BLOCK_LENGTH_WITH_LOST_TERM ? 0 : decoder.lostTerm();
    }

    boolean listsVoter() {
        return header.blockLength() < BLOCK_LENGTH_WITH_REPLICA || decoder.listsVoter() != 0;
    }

    boolean vouchesFor(long bootId) {
        return !listsVoter() && decoder.vouchedBootId() != 0 && decoder.vouchedBootId() == bootId;
    }

    int clusterLevel() {
        return header.blockLength() < BLOCK_LENGTH_WITH_LEVELS ? FeatureLevel.BASE : decoder.clusterLevel();
    }

    PeerVersion version(long nowNs) {
        return header.blockLength() < BLOCK_LENGTH_WITH_LEVELS
                ? new PeerVersion("", FeatureLevel.BASE, FeatureLevel.BASE, nowNs)
                : new PeerVersion(decoder.release(), decoder.offeredLevel(), decoder.diskLevel(), nowNs);
    }

    PeerOrigin origin() {
        if (header.blockLength() < BLOCK_LENGTH_WITH_ORIGIN) {
            boolean isBlank = hasState()
                    && decoder.appliedIndex() == 0
                    && decoder.incarnation() < Superblock.FIRST_VOTING_INCARNATION;
            return new PeerOrigin(ClusterOrigin.LEGACY, 0, isBlank, decoder.incarnation());
        }
        try {
            ClusterOrigin origin =
                    new ClusterOrigin(decoder.originId(), ClusterOrigin.Status.of(decoder.originStatus()));
            return new PeerOrigin(origin, decoder.leads() == 1 ? decoder.term() : 0, decoder.hasHistory() == 0, 0);
        } catch (IllegalArgumentException e) {
            throw new MalformedMessageException(e.getMessage());
        }
    }
}
