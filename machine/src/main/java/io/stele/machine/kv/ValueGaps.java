package io.stele.machine.kv;

import io.stele.machine.record.RevisionView;
import io.stele.storage.page.ExtentCopy;
import io.stele.storage.page.io.Fetch;
import java.util.ArrayList;
import java.util.List;

/**
 * The long values that one slice of a range leaves out of its frame, so that a reader thread can copy and verify them.
 * The frame must not be sent before {@link #finish}, and the range must stay open until then, to keep its versions.
 */
public final class ValueGaps {
    private record Gap(int offset, long main, int sub) {}

    private final KeySpace space;
    private final ReplyEncoder reply;
    private final ExtentCopy copy;
    private final List<Gap> gaps = new ArrayList<>();
    private final RevisionView version = new RevisionView();
    private final int valueLengthMin;

    /** Applies to the frame that is written into {@code reply} next. */
    public ValueGaps(KeySpace space, ReplyEncoder reply, int valueLengthMin) {
        this.valueLengthMin = valueLengthMin;
        this.space = space;
        this.reply = reply;
        copy = space.newCopy();
        reply.gaps = this;
    }

    /** Like {@link KeySpace#writePair}. */
    void writePair(long main, int sub) {
        space.header(main, sub, version);
        int missing = space.revisions.foundValueLength() - version.slice.length();
        if (missing > 0) {
            int offset = reply.nextValueOffset(version.keyLength());
            if (missing >= valueLengthMin && space.revisions.copyFoundLater(copy, version.slice, offset)) {
                reply.keyAndGap(version, missing, main, sub);
                gaps.add(new Gap(offset, main, sub));
                return;
            }
            space.revisions.foundValue(version.slice);
            version.wrap();
        }
        reply.keyValue(version, main, sub);
    }

    public boolean isEmpty() {
        return gaps.isEmpty();
    }

    /** Hands the frame to a reader thread until {@code fetch} has ended. */
    public void start(Fetch fetch) {
        copy.start(fetch, reply.buffer().byteBuffer());
    }

    /** Completes the frame. The calling thread reads the values, unless a reader thread has delivered all of them. */
    public void finish() {
        if (!copy.isComplete()) {
            for (Gap gap : gaps) {
                space.content(gap.main, gap.sub, version);
                reply.buffer().putBytes(gap.offset, version.buffer(), version.valueOffset(), version.valueLength());
            }
        }
    }

    /** See {@link ExtentCopy#cancel}. */
    public boolean cancel() {
        return copy.cancel();
    }
}
