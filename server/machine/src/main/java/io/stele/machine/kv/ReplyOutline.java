package io.stele.machine.kv;

import io.stele.protocol.MessageSequence;
import io.stele.protocol.codec.KeyValueEncoder;
import io.stele.protocol.codec.MessageHeaderEncoder;
import io.stele.protocol.codec.RangeRequestEncoder;
import io.stele.protocol.codec.SortOrder;
import io.stele.protocol.codec.SortTarget;
import java.util.Arrays;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.collections.IntArrayList;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The reply to a write or a transaction without its pairs. In their place it has the ranges of the history that yield
 * them, so it is about as short as the request, and any member that has that history can expand it.
 *
 * <pre>
 *   reply:    | TxnReply | DeleteRangeReply | KeyValue | KeyValue | RangeReply | KeyValue | ...      | PutReply |
 *   outline:  | TxnReply | DeleteRangeReply | RangeRequest        | RangeReply | RangeRequest        | PutReply |
 * </pre>
 *
 * <p>Each RangeRequest is the source of the head before it. Its {@code revision} is the one to read. Its
 * {@code correlationId} is the number of that revision's changes that had been made when the operation ran, or
 * {@link KeySpace#ALL_CHANGES}. The {@code count} of a RangeReply is -1 if the keys have not been counted yet.
 *
 * <p>The outline of a LeaseTimeToLiveReply is its head alone.
 *
 * <p>An instance collects the sources while a reply is built.
 */
public final class ReplyOutline {
    private static final int KEPT_LENGTH = 64 * 1024;

    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final RangeRequestEncoder source = new RangeRequestEncoder();

    /** For each source, where its head begins in the reply. */
    private final IntArrayList heads = new IntArrayList();

    private ExpandableArrayBuffer sources = new ExpandableArrayBuffer();
    private int length;

    void clear() {
        if (sources.capacity() > KEPT_LENGTH) {
            sources = new ExpandableArrayBuffer();
        }
        heads.clear();
        length = 0;
    }

    boolean isEmpty() {
        return length == 0;
    }

    /** The pairs of the head at {@code headAt} are those of the range that the sequence is on. */
    public void addRange(int headAt, MessageSequence request, long revision, int changeCount) {
        sources.putBytes(length, request.buffer(), request.messageOffset(), request.messageLength());
        source.wrap(sources, length + MessageHeaderEncoder.ENCODED_LENGTH)
                .correlationId(changeCount)
                .revision(revision);
        heads.addInt(headAt);
        length += request.messageLength();
    }

    /** The pairs of the head at {@code headAt} are these keys as they are now. */
    void addKeys(int headAt, KeyRange keys, KeySpace space) {
        addKeys(headAt, keys, space.revision(), space.changeCount());
    }

    /** Likewise, as they were after this many changes of a revision. */
    void addKeys(int headAt, KeyRange keys, long revision, int changeCount) {
        source.wrapAndApplyHeader(sources, length, header)
                .correlationId(changeCount)
                .revision(revision)
                .pairLimit(0);
        source.minModRevision(0).maxModRevision(0).minCreateRevision(0).maxCreateRevision(0);
        source.sortOrder(SortOrder.NONE).sortTarget(SortTarget.KEY).flags().clear();
        source.putKey(keys.buffer(), keys.keyOffset(), keys.keyLength());
        source.putRangeEnd(keys.buffer(), keys.endOffset(), keys.endLength());
        heads.addInt(headAt);
        length = source.limit();
    }

    /** A new buffer with the heads of the reply, each followed by its source. */
    DirectBuffer merge(DirectBuffer reply, int replyLength) {
        ExpandableArrayBuffer outline = new ExpandableArrayBuffer();
        MessageSequence messages = new MessageSequence().wrap(reply, 0, replyLength);
        MessageSequence ranges = new MessageSequence().wrap(sources, 0, length);
        int position = 0;
        int next = 0;
        while (messages.next()) {
            if (messages.templateId() != KeyValueEncoder.TEMPLATE_ID) {
                position = copy(messages, outline, position);
            }
            if (next < heads.size() && heads.getInt(next) == messages.messageOffset()) {
                next++;
                ranges.next();
                position = copy(ranges, outline, position);
            }
        }
        return new UnsafeBuffer(Arrays.copyOf(outline.byteArray(), position));
    }

    private static int copy(MessageSequence from, MutableDirectBuffer to, int position) {
        to.putBytes(position, from.buffer(), from.messageOffset(), from.messageLength());
        return position + from.messageLength();
    }
}
