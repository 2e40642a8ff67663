package io.stele.machine.range;

import io.stele.machine.kv.KeySpace;
import io.stele.machine.kv.ReplyEncoder;
import io.stele.machine.kv.ReplyOutline;
import io.stele.machine.kv.SlicedRead;
import io.stele.machine.kv.YieldHook;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.ReplyLengths;
import io.stele.protocol.ReplySplitter;
import io.stele.protocol.RequestFrame;
import io.stele.protocol.codec.DeleteRangeReplyDecoder;
import io.stele.protocol.codec.MessageHeaderDecoder;
import io.stele.protocol.codec.MessageHeaderEncoder;
import io.stele.protocol.codec.PutReplyDecoder;
import io.stele.protocol.codec.RangeReplyDecoder;
import io.stele.protocol.codec.RangeReplyEncoder;
import io.stele.protocol.codec.RangeRequestDecoder;
import io.stele.storage.page.io.Fetch;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Expands a {@link ReplyOutline} from the history, in two passes over its sources. The first completes the heads, which
 * give the number of their pairs, and reads no values. The second writes the frames.
 */
public final class OutlinedReply implements SlicedRead {
    /** Release 0.4.0 gave up on a reply when a pair ended less than this before its limit. */
    private static final int OLD_MARGIN_LENGTH = 16;

    private final KeySpace space;
    private final RangeScan scan;
    private final int rowsPerSlice;
    private final long heldRevision;
    private final Runnable onClose;
    private final UnsafeBuffer outline;
    private final MessageSequence sequence = new MessageSequence();
    private final ReplyLengths lengths = new ReplyLengths();
    private final RangeReplyDecoder rangeHead = new RangeReplyDecoder();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();

    // The heads that come next. If there is a source, it is open in the scan and belongs to the last of them.
    private int headsBegin;
    private int lastHeadAt;
    private int headsEnd;
    private boolean hasSource;

    /** Where the last pair that has been measured ends in the reply. */
    private long pairsEnd;

    private boolean isMeasured;
    private boolean hasBegun;
    private boolean isDone;

    /** The history must reach from {@link #oldestRevision} to the reply's revision until this is closed. */
    public OutlinedReply(KeySpace space, RangeScan scan, DirectBuffer outline, int rowsPerSlice, Runnable onClose) {
        this.space = space;
        this.scan = scan;
        this.outline = new UnsafeBuffer(outline);
        this.rowsPerSlice = rowsPerSlice;
        this.onClose = onClose;
        heldRevision = oldestRevision(outline);
        sequence.wrap(outline, 0, outline.capacity());
        openNextSource();
    }

    /** The revision whose history an outline needs. */
    public static long oldestRevision(DirectBuffer outline) {
        MessageSequence messages = new MessageSequence().wrap(outline, 0, outline.capacity());
        RangeRequestDecoder source = new RangeRequestDecoder();
        long oldest = Long.MAX_VALUE;
        while (messages.next()) {
            if (messages.templateId() == RangeRequestDecoder.TEMPLATE_ID) {
                source.wrap(outline, messages.bodyOffset(), messages.blockLength(), messages.version());
                oldest = Math.min(oldest, source.revision() - (source.correlationId() == KeySpace.ALL_CHANGES ? 0 : 1));
            }
        }
        return oldest;
    }

    /**
     * Whether release 0.4.0, which built the reply in one piece of at most {@code lengthMax}, gave up on it. Measures
     * no further than that takes.
     */
    public boolean exceeds(int lengthMax, ReplyEncoder scratch, YieldHook yieldHook) {
        while (!isMeasured && !isDone && pairsEnd + OLD_MARGIN_LENGTH <= lengthMax) {
            scratch.reset();
            measure(scratch);
            yieldHook.run();
        }
        return isDone || pairsEnd + OLD_MARGIN_LENGTH > lengthMax;
    }

    @Override
    public boolean next(ReplyEncoder reply, int bytes) {
        if (isMeasured) {
            send(reply, bytes);
        } else {
            measure(reply);
        }
        return !isDone;
    }

    private void measure(ReplyEncoder reply) {
        reply.measure(lengths);
        long stepsEnd = scan.stepCount() + rowsPerSlice;
        do {
            addHeadsWithoutSource();
            if (!hasSource) {
                isMeasured = true;
                sequence.position(0);
                openNextSource();
                break;
            }
            if (!step(reply, Integer.MAX_VALUE)) {
                return;
            }
            if (lengths.openCount() > 0) {
                pairsEnd = lengths.nativeLength() + headsEnd - lastHeadAt;
            }
            if (!scan.isDone()) {
                break;
            }
            stepsEnd--;
            completeHead();
            openNextSource();
        } while (goesOn(stepsEnd));
        reply.measure(null);
    }

    private void addHeadsWithoutSource() {
        while (headsBegin < (hasSource ? lastHeadAt : headsEnd)) {
            int length = MessageSequence.measure(outline, headsBegin, headsEnd);
            lengths.endHead(outline, headsBegin, length);
            headsBegin += length;
        }
    }

    private void completeHead() {
        if (isRangeHead()) {
            RangeReplyEncoder head =
                    new RangeReplyEncoder().wrap(outline, lastHeadAt + MessageHeaderEncoder.ENCODED_LENGTH);
            head.kvCount(lengths.openCount()).count(scan.count());
            head.flags().clear().more(scan.hasMore());
        } else if (lengths.openCount() != keyCount()) {
            throw new IllegalStateException(
                    "the history has " + lengths.openCount() + " of a write's " + keyCount() + " previous pairs");
        }
        lengths.endHead(outline, lastHeadAt, headsEnd - lastHeadAt);
    }

    private void send(ReplyEncoder reply, int bytes) {
        if (hasBegun) {
            reply.continuation(ReplySplitter.correlationId(outline, 0), true);
        }
        hasBegun = true;
        int emptyLength = reply.length();
        long stepsEnd = scan.stepCount() + rowsPerSlice;
        do {
            reply.append(outline, headsBegin, headsEnd - headsBegin);
            headsBegin = headsEnd;
            if (!hasSource) {
                isDone = true;
                break;
            }
            if (!step(reply, Math.max(1, bytes - reply.length()))) {
                return;
            }
            if (!scan.isDone()) {
                break;
            }
            stepsEnd--;
            openNextSource();
        } while (!hasSource || (reply.length() < bytes && goesOn(stepsEnd)));
        reply.partial(!isDone);
        if (!isDone && reply.length() == emptyLength) {
            reply.cancel(0);
        }
    }

    /** While the store is cold, each source gets a dry run before it is read. */
    private boolean goesOn(long stepsEnd) {
        return !hasSource || (scan.stepCount() < stepsEnd && !space.prefetcher.dryRun.isCold());
    }

    private boolean step(ReplyEncoder reply, int bytes) {
        if (scan.step(reply, bytes, rowsPerSlice)) {
            return true;
        }
        reply.exhausted(RangeScan.TOO_MANY_TO_SORT, ReplySplitter.correlationId(outline, 0), space.revision());
        isDone = true;
        return false;
    }

    /** Reads nothing from the store, so that a dry run can come first. */
    private void openNextSource() {
        scan.closeSource();
        headsBegin = sequence.position();
        headsEnd = headsBegin;
        while (sequence.next() && sequence.templateId() != RangeRequestDecoder.TEMPLATE_ID) {
            lastHeadAt = sequence.messageOffset();
            headsEnd = sequence.position();
        }
        hasSource = sequence.templateId() == RangeRequestDecoder.TEMPLATE_ID;
        if (hasSource && !(isMeasured && scan.openFound(pairCount()))) {
            RangeQuery source =
                    scan.query().wrap(outline, sequence.bodyOffset(), sequence.blockLength(), sequence.version());
            scan.openSource((int) source.correlationId, keyCount(), !isMeasured);
        }
    }

    /** The pairs of a source that has been measured. */
    private long pairCount() {
        return isRangeHead()
                ? rangeHead.wrapAndApplyHeader(outline, lastHeadAt, header).kvCount()
                : keyCount();
    }

    /** The keys in the source's range according to its head; -1 if they have not been counted. */
    private long keyCount() {
        if (isRangeHead()) {
            return rangeHead.wrapAndApplyHeader(outline, lastHeadAt, header).count();
        }
        return RequestFrame.templateId(outline, lastHeadAt) == PutReplyDecoder.TEMPLATE_ID
                ? 1
                : new DeleteRangeReplyDecoder()
                        .wrapAndApplyHeader(outline, lastHeadAt, header)
                        .deleted();
    }

    private boolean isRangeHead() {
        return RequestFrame.templateId(outline, lastHeadAt) == RangeReplyDecoder.TEMPLATE_ID;
    }

    @Override
    public boolean fetch(Fetch fetch, int bytes) {
        return !hasSource || scan.fetch(fetch, bytes);
    }

    @Override
    public ReplyLengths lengths() {
        return isMeasured ? lengths : null;
    }

    @Override
    public long heldRevision() {
        return heldRevision;
    }

    @Override
    public boolean isDone() {
        return isDone;
    }

    @Override
    public void close() {
        isDone = true;
        scan.close();
        onClose.run();
    }
}
