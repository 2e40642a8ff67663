package io.stele.client.internal.codec;

import io.stele.protocol.HeapBuffer;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.MessageTable;
import io.stele.protocol.RequestFrame;
import io.stele.protocol.TimingsFlag;
import io.stele.protocol.codec.CompareDecoder;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The bytes of a {@code Request}, and what kind of request they make. They are kept for retries. */
public final class RequestBody {
    private static final byte[] NO_BYTES = {};

    // About what the objects of a queued request, and those of its writer, take on the heap:
    private static final int OBJECT_BYTES = 576;
    private static final int WRITER_BYTES = 1152;

    /** Exactly the encoded request, from {@link #finishEncoding} on. */
    public final HeapBuffer frame = new HeapBuffer(NO_BYTES);

    /** Null after {@link #shrink}. */
    private @Nullable OperationWriter writer;

    private int length;
    private boolean isWrite;
    private boolean isPointRead;
    private boolean isSerializable;
    private boolean returnsPairs;

    public RequestBody(ArrayPool pool) {
        writer = new OperationWriter(new PooledBuffer(pool));
    }

    public OperationWriter writer() {
        return Objects.requireNonNull(writer);
    }

    /** Takes bytes that the {@link #writer} has not encoded. */
    public void wrap(byte[] encoded, boolean writes) {
        frame.wrap(encoded);
        length = encoded.length;
        isWrite = writes;
    }

    /** Takes what the {@link #writer} has encoded. */
    public void seal() {
        OperationWriter written = writer();
        length = written.seal(frame);
        isWrite = written.isWrite();
        isPointRead = written.isPointRead();
        isSerializable = written.isSerializable();
        returnsPairs = written.returnsPairs();
    }

    /** Timings describe the leader's own confirmation too, so the client does not confirm a timed get. */
    public void askForTimings() {
        TimingsFlag.set(frame, 0);
        isPointRead = false;
    }

    public void finishEncoding() {
        if (writer != null && writer.appendDeferredValue()) {
            writer.seal(frame);
        }
    }

    /** Prepares for a wait among any number of other requests: a short one keeps only its bytes. */
    public void shrink() {
        if (length < WRITER_BYTES) {
            finishEncoding();
            byte[] bytes = new byte[length];
            frame.getBytes(0, bytes);
            frame.wrap(bytes);
            writer = null;
        }
    }

    /** Gives up the bytes. Returns whether the body can be used again. */
    public boolean reset() {
        frame.wrap(NO_BYTES);
        isPointRead = false;
        isSerializable = false;
        returnsPairs = false;
        if (writer != null) {
            writer.reset();
        }
        return writer != null;
    }

    public int length() {
        return length;
    }

    /** About what the request takes on the heap while it is queued. */
    public int footprint() {
        return length + OBJECT_BYTES + (writer == null ? 0 : WRITER_BYTES);
    }

    public boolean isWrite() {
        return isWrite;
    }

    /** Whether it reads only single keys, all with the same consistency. */
    public boolean isPointRead() {
        return isPointRead;
    }

    public boolean isSerializable() {
        return isSerializable;
    }

    /** Whether the reply can have keys and values, and so any length. */
    public boolean returnsPairs() {
        return returnsPairs;
    }

    /** Whether it is a transaction whose effect depends on a comparison, at any depth. */
    public boolean hasComparison() {
        MessageSequence messages = new MessageSequence().wrap(frame, 0, length);
        while (messages.next()) {
            if (messages.templateId() == CompareDecoder.TEMPLATE_ID) {
                return true;
            }
        }
        return false;
    }

    /** For example {@code DeleteRange}. */
    public String operation() {
        return MessageTable.name(RequestFrame.templateId(frame, 0)).replace("Request", "");
    }
}
