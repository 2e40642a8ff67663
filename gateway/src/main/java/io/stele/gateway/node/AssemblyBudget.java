package io.stele.gateway.node;

import java.util.ArrayDeque;

/**
 * Memory for answers that have to be whole before their first byte may leave, as gRPC wants it: a message begins with
 * its length. Belongs to one thread.
 *
 * <p>While all of them together hold no more than the budget, all go on. Beyond it only the oldest does, and beyond
 * {@link #LEAVING_FACTOR} budgets only when none is on its way out: so answers pile up neither while they are put
 * together nor behind callers that take them slowly. What holds nothing yet may begin in any case, since most answers
 * are over with their first frame, unless too many first frames are kept already.
 *
 * <p>One that is taken very slowly must not hold back the others for ever: see {@link Share#stall}. Who takes nothing
 * at all is hung up on before that.
 */
public final class AssemblyBudget {
    /** So many budgets are held at most while answers leave; the oldest may be longer than that by itself. */
    static final int LEAVING_FACTOR = 2;
    /** Those that are taken very slowly keep what they hold until all together hold more budgets than that. */
    static final int STALLED_FACTOR = 3;

    private final long bytesMax;
    /** What those that are not the oldest may hold before none begins any more. */
    private final long waitingBytesMax;

    private final ArrayDeque<Share> open = new ArrayDeque<>();
    /** The others do not wait for these any more; the one that has been leaving for longest is first. */
    private final ArrayDeque<Share> stalled = new ArrayDeque<>();
    /** Of those that are put together and those that are leaving. */
    private long bytes;

    private long leavingBytes;
    private long stalledBytes;

    /** One answer being put together. */
    public interface Assembly {
        void pause();

        void unpause();

        /** Others need what it holds, and its caller takes it very slowly: it is to end soon. */
        void giveUp();
    }

    /** What one answer holds. */
    public final class Share {
        private final Assembly assembly;
        private long held;
        private boolean isLeaving;
        private boolean isStalled;
        private boolean isOver;

        private Share(Assembly assembly) {
            this.assembly = assembly;
        }

        public void grow(long more) {
            held += more;
            bytes += more;
            reclaim();
            if (passes(bytes, bytesMax, more)
                    || passes(bytes, LEAVING_FACTOR * bytesMax, more)
                    || passes(waitingBytes(), waitingBytesMax, more)) {
                resume();
            } else if (!mayGoOn(this)) {
                assembly.pause(); // it could begin, and has
            }
        }

        /** It is whole: from here on its memory only shrinks, and the next oldest may go on. */
        public void complete() {
            isLeaving = true;
            open.remove(this);
            leavingBytes += held;
            resume();
        }

        /** It has been leaving for so long that the others do not wait for it any more. */
        public void stall() {
            if (isLeaving && !isStalled && !isOver) {
                isStalled = true;
                stalled.add(this);
                stalledBytes += held;
                forget();
                reclaim();
            }
        }

        /** What it held was given back; once. */
        public void end() {
            assert !isOver;
            isOver = true;
            open.remove(this);
            if (!isStalled) {
                forget();
            } else if (stalled.remove(this)) {
                stalledBytes -= held;
            }
        }

        private void forget() {
            bytes -= held;
            leavingBytes -= isLeaving ? held : 0;
            assert bytes >= 0 && leavingBytes >= 0;
            resume();
        }
    }

    public AssemblyBudget(long bytesMax) {
        this.bytesMax = bytesMax;
        waitingBytesMax = bytesMax + bytesMax / 2;
    }

    public Share begin(Assembly assembly) {
        Share share = new Share(assembly);
        open.add(share);
        if (!mayGoOn(share)) {
            assembly.pause();
        }
        return share;
    }

    private static boolean passes(long sum, long limit, long more) {
        return sum > limit && sum - more <= limit;
    }

    /** What is held by those that are put together, but for the oldest. */
    private long waitingBytes() {
        Share oldest = open.peek();
        return bytes - leavingBytes - (oldest == null ? 0 : oldest.held);
    }

    /**
     * The first may take as long as its caller needs, and those behind it have to begin again. The other way round many
     * that are slow would end one another, and none would ever have its answer.
     */
    private void reclaim() {
        while (stalled.size() > 1 && bytes + stalledBytes > STALLED_FACTOR * bytesMax) {
            Share last = stalled.removeLast();
            stalledBytes -= last.held;
            last.assembly.giveUp();
        }
    }

    private void resume() {
        for (Share share : open.toArray(new Share[0])) {
            if (share.isOver || share.isLeaving) {
                continue; // by what came when another went on
            }
            if (mayGoOn(share)) {
                share.assembly.unpause();
            } else {
                share.assembly.pause();
            }
        }
    }

    private boolean mayGoOn(Share share) {
        if (bytes <= bytesMax || (share.held == 0 && waitingBytes() <= waitingBytesMax)) {
            return true;
        }
        return share == open.peek() && (leavingBytes == 0 || bytes <= LEAVING_FACTOR * bytesMax);
    }

    long bytes() {
        return bytes;
    }
}
