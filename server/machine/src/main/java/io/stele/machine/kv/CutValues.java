package io.stele.machine.kv;

import io.stele.machine.record.RevisionView;
import io.stele.protocol.CutFrameDescriptor;
import io.stele.protocol.ReplySplitter;
import io.stele.protocol.codec.KeyValueDecoder;
import io.stele.protocol.codec.KeyValueEncoder;
import io.stele.protocol.codec.MessageHeaderDecoder;
import io.stele.protocol.codec.MessageHeaderEncoder;
import io.stele.storage.page.io.Fetch;
import io.stele.storage.page.layout.Slice;
import java.util.ArrayDeque;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * The values that were cut from a frame: see {@link CutFrameDescriptor}. Each piece is read from the store again, so a
 * slow client holds no value in memory. The owner keeps their history until the last piece has been written.
 */
public final class CutValues implements SlicedRead {
    /** A value in a frame, whose pair begins and ends at these offsets, and its version in the history. */
    record Value(int pairOffset, int endOffset, int length, long main, int sub) {
        boolean isBeyond(int frameLength) {
            return endOffset - CutFrameDescriptor.WHOLE_VALUE_LENGTH_MAX > frameLength;
        }
    }

    private final KeySpace space;
    private final long correlationId;
    private final boolean endsReply;
    private final ArrayDeque<Value> values = new ArrayDeque<>(2);
    private final RevisionView content = new RevisionView();
    private final Slice piece = new Slice();
    private int sentLength;

    /** Replaces the frame in {@code reply}, which {@link ReplyEncoder#hasValuesBeyond} the length, by a cut one. */
    public CutValues(KeySpace space, ReplyEncoder reply, int frameLength) {
        this.space = space;
        DirectBuffer whole = reply.buffer();
        correlationId = ReplySplitter.correlationId(whole, 0);
        endsReply = !ReplySplitter.isPartial(whole, 0);
        ExpandableArrayBuffer cut = new ExpandableArrayBuffer();
        int from = 0;
        int length = 0;
        for (Value value : reply.longValues()) {
            if (value.isBeyond(frameLength)) {
                int keptLength = value.endOffset - value.length - from;
                cut.putBytes(length, whole, from, keptLength);
                writeStub(cut, length + value.pairOffset - from, length + keptLength, value.length);
                length += keptLength + CutFrameDescriptor.STUB_LENGTH;
                from = value.endOffset;
                values.add(value);
            }
        }
        cut.putBytes(length, whole, from, reply.length() - from);
        Slice frame = new Slice();
        frame.wrap(cut, 0, length + reply.length() - from);
        reply.reset();
        reply.snapshot(correlationId, 0, 1, frame);
    }

    private static void writeStub(MutableDirectBuffer frame, int pairOffset, int valueOffset, int valueLength) {
        long version = new KeyValueDecoder()
                .wrapAndApplyHeader(frame, pairOffset, new MessageHeaderDecoder())
                .version();
        assert version > 0 : "a pair with a value has a version";
        new KeyValueEncoder()
                .wrap(frame, pairOffset + MessageHeaderEncoder.ENCODED_LENGTH)
                .version(-version);
        frame.putInt(
                valueOffset - KeyValueEncoder.valueHeaderLength(),
                CutFrameDescriptor.STUB_LENGTH,
                KeyValueEncoder.BYTE_ORDER);
        frame.putInt(valueOffset, valueLength, KeyValueEncoder.BYTE_ORDER);
    }

    /** Whether the frame was the last of its reply. */
    public boolean endsReply() {
        return endsReply;
    }

    @Override
    public boolean next(ReplyEncoder reply, int bytes) {
        Value value = values.element();
        space.content(value.main, value.sub, content);
        assert content.valueLength() == value.length : "a version has changed while it was held";
        int length = Math.min(value.length - sentLength, bytes - bytes % CutFrameDescriptor.PIECE_UNIT);
        piece.wrap(content.buffer(), content.valueOffset() + sentLength, length);
        sentLength += length;
        if (sentLength == value.length) {
            values.poll();
            sentLength = 0;
        }
        reply.snapshot(correlationId, 0, endsReply && isDone() ? 0 : 1, piece);
        return !isDone();
    }

    @Override
    public boolean fetch(Fetch fetch, int bytes) {
        Value value = values.element();
        Prefetcher lookups = space.prefetcher;
        return !lookups.dryRun.isCold()
                || lookups.run(fetch, () -> lookups.dryRun.attempt(() -> lookups.version(value.main, value.sub)));
    }

    @Override
    public boolean isDone() {
        return values.isEmpty();
    }

    @Override
    public void close() {
        values.clear();
    }
}
