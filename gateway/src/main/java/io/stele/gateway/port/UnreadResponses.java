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
 * One connection's account in the {@link UnreadBudget}. It sits near the head of the pipeline, where it counts the
 * bytes that go to the client.
 */
public final class UnreadResponses extends ChannelOutboundHandlerAdapter {
    /** Shorter responses never wait. */
    private static final int SHORT_RESPONSE_BYTES = 16 * 1024;
    /** Less than this can be pings and acknowledgements, and does not show that the client reads responses. */
    private static final int PROGRESS_BYTES = 1024;

    private final UnreadBudget budget;
    private final Channel channel;
    private final LinkedHashMap<Reservation, Runnable> waiting = new LinkedHashMap<>();
    private long held;
    private int listCount;
    private long writtenBytes;
    private long readBytesBefore;
    private int stalledSweeps;
    /** Whether the client has read at least one response. */
    private boolean isReader;

    private boolean isOver;

    /** The memory of one response, held until the client has read it. */
    public final class Reservation {
        private int length;
        private boolean isHeld;
        private boolean isList;

        /**
         * Whether a response of this length may be sent now. If not, the caller drops it and repeats its request when
         * {@code again} runs, with the memory reserved.
         */
        public boolean suffices(int responseLength, Runnable again) {
            if (isHeld
                    || responseLength <= SHORT_RESPONSE_BYTES
                    || (waiting.isEmpty() && budget.hasCapacity(held, isReader))) {
                return true;
            }
            length = responseLength;
            waiting.put(this, again);
            budget.await(UnreadResponses.this);
            return false;
        }

        /** Charges a response that is being sent. */
        public void hold(int responseLength) {
            if (!isHeld && !isOver) {
                isHeld = true;
                length = responseLength;
                held += length;
                budget.grown(length);
            }
        }

        /** Notes that a long list is being sent. Its memory is charged to the assembly budget. */
        public void holdList() {
            if (!isList && !isOver) {
                isList = true;
                listCount++;
                budget.sweepLater(UnreadResponses.this);
            }
        }

        /**
         * Closes the connection unless the list has been read by then. Failing the call would free nothing, since the
         * error queues behind the list. Runs as a later task, because the caller may be responding to the same client.
         */
        public void closeUnlessRead() {
            channel.eventLoop().execute(() -> {
                if (isList) {
                    close();
                }
            });
        }

        /** The response was read or cancelled. The reservation can be used again. */
        public void end() {
            if (waiting.remove(this) != null && waiting.isEmpty()) {
                budget.stopWaiting(UnreadResponses.this);
            }
            if (isList) {
                isList = false;
                listCount--;
            }
            if (isHeld) {
                isHeld = false;
                isReader = true;
                stalledSweeps = 0;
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

    /** A reservation for consecutive responses. */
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

    /** Retries the waiting responses that fit now. Returns whether there were any. */
    boolean resume() {
        boolean hasResumed = false;
        while (!waiting.isEmpty() && budget.hasCapacity(held, isReader)) {
            Map.Entry<Reservation, Runnable> next =
                    waiting.entrySet().iterator().next();
            Reservation reservation = next.getKey();
            Runnable again = next.getValue();
            waiting.remove(reservation);
            reservation.hold(reservation.length);
            again.run();
            hasResumed = true;
        }
        return hasResumed;
    }

    boolean isWaiting() {
        return !waiting.isEmpty();
    }

    boolean isReadingList() {
        return listCount > 0;
    }

    /** Called once per sweep. Returns for how many sweeps in a row the client has read none of its responses. */
    int stalledSweeps() {
        ChannelOutboundBuffer out = channel.unsafe().outboundBuffer();
        long readBytes = writtenBytes - (out == null ? 0 : out.totalPendingWriteBytes() - out.currentProgress());
        if ((held == 0 && listCount == 0) || readBytes - readBytesBefore >= PROGRESS_BYTES) {
            readBytesBefore = readBytes;
            stalledSweeps = 0;
        } else {
            stalledSweeps++;
        }
        return stalledSweeps;
    }

    /** Bypasses the pipeline, where gRPC would wait for the calls to finish. */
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
