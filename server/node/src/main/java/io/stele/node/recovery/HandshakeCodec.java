package io.stele.node.recovery;

import io.stele.node.peer.PeerVersion;
import io.stele.node.recovery.rules.PeerTimeline;
import io.stele.protocol.MalformedMessageException;
import io.stele.storage.wal.TimelineId;
import io.stele.transport.peer.codec.IntroductionDecoder;
import io.stele.transport.peer.codec.IntroductionEncoder;
import io.stele.transport.peer.codec.MessageHeaderDecoder;
import io.stele.transport.peer.codec.MessageHeaderEncoder;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

/** Reads and writes the handshake, which the schema calls {@code Introduction}. */
final class HandshakeCodec {
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final MessageHeaderEncoder headerEncoder = new MessageHeaderEncoder();
    private final IntroductionDecoder decoder = new IntroductionDecoder();
    private final IntroductionEncoder encoder = new IntroductionEncoder();
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer(128);

    /** Begins a handshake in {@link #buffer}. */
    IntroductionEncoder write() {
        return encoder.wrapAndApplyHeader(buffer, 0, headerEncoder);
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
        if (header.blockLength() < IntroductionDecoder.BLOCK_LENGTH
                || header.blockLength() > length - MessageHeaderDecoder.ENCODED_LENGTH) {
            throw new MalformedMessageException("a handshake message is truncated");
        }
        return decoder.wrap(
                source, offset + MessageHeaderDecoder.ENCODED_LENGTH, header.blockLength(), header.version());
    }

    boolean listsVoter() {
        return decoder.listsVoter() != 0;
    }

    boolean vouchesFor(long bootId) {
        return !listsVoter() && decoder.vouchedBootId() != 0 && decoder.vouchedBootId() == bootId;
    }

    PeerVersion version(long nowNs) {
        return new PeerVersion(decoder.release(), decoder.offeredLevel(), decoder.diskLevel(), nowNs);
    }

    PeerTimeline timeline() {
        try {
            TimelineId timelineId = new TimelineId(decoder.originId(), TimelineId.Status.of(decoder.originStatus()));
            return new PeerTimeline(timelineId, decoder.leads() == 1 ? decoder.term() : 0, decoder.hasHistory() == 0);
        } catch (IllegalArgumentException e) {
            throw new MalformedMessageException(e.getMessage());
        }
    }
}
