package io.stele.client.internal.codec;

import static io.stele.protocol.codec.MessageHeaderDecoder.ENCODED_LENGTH;

import io.stele.protocol.RequestFrame;
import io.stele.protocol.codec.ContinuationDecoder;
import java.util.Objects;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/** Joins the frames of one reply into one sequence of messages, without their Continuation headers. */
public final class ReplyFrames {
    private final ArrayPool pool;

    /** Null until there is a frame to keep. */
    private @Nullable PooledBuffer memory;

    private int length;
    private boolean isComplete;

    public ReplyFrames(ArrayPool pool) {
        this.pool = pool;
    }

    /** Does nothing after the last frame, so a receiver may pass back what it was given. */
    public void add(DirectBuffer frame, int offset, int frameLength, boolean isLast) {
        if (isComplete) {
            return;
        }
        if (memory == null) {
            memory = new PooledBuffer(pool);
        }
        boolean continues = RequestFrame.templateId(frame, offset) == ContinuationDecoder.TEMPLATE_ID;
        int skipped = continues ? ENCODED_LENGTH + ContinuationDecoder.BLOCK_LENGTH : 0;
        memory.reserve(length, frameLength - skipped);
        memory.bytes.putBytes(length, frame, offset + skipped, frameLength - skipped);
        length += frameLength - skipped;
        isComplete = isLast;
    }

    public void clear() {
        if (length > 0) {
            Objects.requireNonNull(memory).release();
        }
        length = 0;
        isComplete = false;
    }

    public DirectBuffer bytes() {
        return Objects.requireNonNull(memory).bytes;
    }

    public int length() {
        return length;
    }
}
