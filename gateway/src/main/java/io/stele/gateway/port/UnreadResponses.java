package io.stele.gateway.port;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.EventLoop;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * What one connection was answered and has not taken: see {@link UnreadBudget}. As one of the first
 * handlers, it counts the bytes that go to the client.
 */
public final class UnreadResponses extends ChannelOutboundHandlerAdapter {
    /** Shorter answers never wait. */
    private static final int SHORT_ANSWER_BYTES = 16 * 1024;
    /** Less than this is no part of an answer, but what says that the connection lives. */
    private static final int PROGRESS_BYTES = 1024;

    private final UnreadBudget budget;
    private final Channel channel;
    private final LinkedHashMap<Reservation, Runnable> waiting = new LinkedHashMap<>();
    private long held;
    private int listCount;
    private long writtenBytes;
    private long takenBefore;
    private int stillSweeps;
    /** Whether it has taken anything yet. */
    private boolean isReader;

    private boolean isOver;

    /** Memory for one answer, until the caller has taken it. */
    public final class Reservation {
        private int length;
        private boolean isHeld;
        private boolean isOfList;

        /**
         * Whether there is enough for an answer of this length. If not, it is to be asked for again when {@code again}
         * runs: then there is.
         */
        public boolean suffices(int answerLength, Runnable again) {
            if (isHeld
                    || answerLength <= SHORT_ANSWER_BYTES
                    || (waiting.isEmpty() && budget.hasCapacity(held, isReader))) {
                return true;
            }
            length = answerLength;
            waiting.put(this, again);
            budget.await(UnreadResponses.this);
            return false;
        }

        /** The answer is on its way. */
        public void hold(int answerLength) {
            if (!isHeld && !isOver) {
                isHeld = true;
                length = answerLength;
                held += length;
                budget.grown(length);
            }
        }

        /** A list is on its way, for whose memory there is another budget. */
        public void holdList() {
            if (!isOfList && !isOver) {
                isOfList = true;
                listCount++;
                budget.sweepLater(UnreadResponses.this);
            }
        }

        /**
         * Ends the connection unless the list is taken by then: nothing else gives its memory back, for even the news
         * that a call has failed comes behind what was sent before. Not at once: whoever needs the memory may be in the
         * midst of answering the same client.
         */
        public void closeUnlessRead() {
            channel.eventLoop().execute(() -> {
                if (isOfList) {
                    close();
                }
            });
        }

        /** The answer was taken, or is wanted no more; then another one may come. */
        public void end() {
            if (waiting.remove(this) != null && waiting.isEmpty()) {
                budget.awaitNoMore(UnreadResponses.this);
            }
            if (isOfList) {
                isOfList = false;
                listCount--;
            }
            if (isHeld) {
                isHeld = false;
                isReader = true;
                stillSweeps = 0;
                release(length);
            }
        }
    }

    UnreadResponses(UnreadBudget budget, Channel channel) {
        this.budget = budget;
        this.channel = channel;
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        if (message instanceof ByteBuf bytes) {
            writtenBytes += bytes.readableBytes();
        }
        var unused = context.write(message, promise);
    }

    /** For one answer after the other. */
    public Reservation open() {
        return new Reservation();
    }

    private void release(int length) {
        if (!isOver) {
            held -= length;
            assert held >= 0;
            budget.shrunk(length);
        }
    }

    // ---- called by the budget

    /** Whether anything could go on. */
    boolean resume() {
        boolean hasGoneOn = false;
        while (!waiting.isEmpty() && budget.hasCapacity(held, isReader)) {
            Map.Entry<Reservation, Runnable> next =
                    waiting.entrySet().iterator().next();
            Reservation room = next.getKey();
            Runnable again = next.getValue();
            waiting.remove(room);
            room.hold(room.length);
            again.run();
            hasGoneOn = true;
        }
        return hasGoneOn;
    }

    boolean isWaiting() {
        return !waiting.isEmpty();
    }

    boolean isTakingList() {
        return listCount > 0;
    }

    /** How often this was asked in a row while something was to be taken and nothing was. */
    int stillSweeps() {
        ChannelOutboundBuffer out = channel.unsafe().outboundBuffer();
        long taken = writtenBytes - (out == null ? 0 : out.totalPendingWriteBytes() - out.currentProgress());
        if ((held == 0 && listCount == 0) || taken - takenBefore >= PROGRESS_BYTES) {
            takenBefore = taken;
            stillSweeps = 0;
        } else {
            stillSweeps++;
        }
        return stillSweeps;
    }

    /** At once: gRPC would wait until its calls are over. */
    void close() {
        channel.unsafe().close(channel.voidPromise());
    }

    void end() {
        waiting.clear();
        budget.left(this);
        long rest = held;
        held = 0;
        isOver = true;
        budget.shrunk(rest);
    }

    long held() {
        return held;
    }

    EventLoop eventLoop() {
        return channel.eventLoop();
    }
}
