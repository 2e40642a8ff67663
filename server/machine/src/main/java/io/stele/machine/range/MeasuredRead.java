package io.stele.machine.range;

import io.stele.machine.kv.ReplyEncoder;
import io.stele.machine.kv.SlicedRead;
import io.stele.protocol.LongBuffer;
import io.stele.protocol.ReplyLengths;
import io.stele.protocol.RequestFrame;
import io.stele.protocol.codec.ContinuationDecoder;
import io.stele.storage.page.io.Fetch;
import org.agrona.DirectBuffer;

/**
 * Runs a read twice: first to measure its items, which writes nothing and reads no long values, and then to write them.
 * It is for replies with one head.
 */
public final class MeasuredRead implements SlicedRead {
    private final SlicedRead read;
    private final ReplyLengths lengths = new ReplyLengths();
    private DirectBuffer head;
    private boolean isMeasured;

    /** Takes over a read that has written its first items into {@code slice}, and empties that. */
    public MeasuredRead(SlicedRead read, ReplyEncoder slice) {
        this.read = read;
        read.beginMeasuring(slice, lengths);
        slice.reset();
    }

    @Override
    public boolean next(ReplyEncoder reply, int bytes) {
        if (isMeasured) {
            return read.next(reply, bytes);
        }
        reply.measure(lengths);
        boolean hasMore = read.next(reply, bytes);
        // The last slice of a range has its count. Other replies have their head in the first slice only.
        if (reply.length() > 0 && RequestFrame.templateId(reply.buffer(), 0) != ContinuationDecoder.TEMPLATE_ID) {
            head = LongBuffer.copyOf(reply.buffer(), 0, reply.length());
        }
        reply.reset();
        if (!hasMore) {
            lengths.endHead(head, 0, head.capacity());
            isMeasured = true;
            read.rewind(false);
        }
        return true;
    }

    @Override
    public boolean fetch(Fetch fetch, int bytes) {
        return read.fetch(fetch, bytes);
    }

    @Override
    public ReplyLengths lengths() {
        return isMeasured ? lengths : null;
    }

    @Override
    public long heldRevision() {
        return read.heldRevision();
    }

    @Override
    public boolean pinsPages() {
        return read.pinsPages();
    }

    @Override
    public boolean isDone() {
        return read.isDone();
    }

    @Override
    public void close() {
        read.close();
    }
}
