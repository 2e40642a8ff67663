package io.stele.machine.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.machine.kv.ReplyEncoder;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.ReplySplitter;
import io.stele.protocol.RequestFrame;
import io.stele.protocol.codec.ContinuationDecoder;
import io.stele.protocol.codec.ErrorReplyDecoder;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

/** Joins the frames of a reply that continues in Continuations, and checks the protocol's rules for each. */
public final class Frames {
    private final ExpandableArrayBuffer joined = new ExpandableArrayBuffer();
    private int length;
    private boolean isComplete;

    /** Adds the frame in the encoder, if it has one. */
    public void add(ReplyEncoder frame) {
        if (frame.length() > 0) {
            add(frame.buffer(), frame.length());
        }
    }

    public void add(DirectBuffer frame, int frameLength) {
        assertFalse(isComplete, "a frame follows the last one");
        int templateId = RequestFrame.templateId(frame, 0);
        length = templateId == ErrorReplyDecoder.TEMPLATE_ID ? 0 : length;
        assertEquals(length > 0, templateId == ContinuationDecoder.TEMPLATE_ID);
        if (length > 0) {
            assertEquals(ReplySplitter.correlationId(joined, 0), ReplySplitter.correlationId(frame, 0));
        }
        assertFalse(ReplySplitter.isOutline(frame, 0));
        int skipped = length == 0 ? 0 : MessageSequence.measure(frame, 0, frameLength);
        joined.putBytes(length, frame, skipped, frameLength - skipped);
        length += frameLength - skipped;
        isComplete = !ReplySplitter.isPartial(frame, 0);
    }

    public boolean isComplete() {
        return isComplete;
    }

    /** The messages of the whole reply, before the first. */
    public MessageSequence messages() {
        assertTrue(isComplete, "the last frame is missing");
        return new MessageSequence().wrap(joined, 0, length);
    }

    public Reply reply() {
        assertTrue(isComplete, "the last frame is missing");
        return new ReplyCodec().decode(joined, 0, length);
    }
}
