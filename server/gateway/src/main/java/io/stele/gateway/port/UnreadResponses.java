package io.stele.gateway.port;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.EventLoop;
import io.stele.protocol.Limit;

/**
 * One connection's account in the {@link UnreadBudget}, whose lock guards it. It sits near the head of the pipeline,
 * where it counts the bytes that go to the client. Its public methods are for the connection's thread.
 */
public final class UnreadResponses extends ChannelOutboundHandlerAdapter {

    /** Less than this can be pings and acknowledgements, and does not show that the client reads responses. */
    private static final int PROGRESS_BYTES = 1024;

    private final UnreadBudget budget;
    private final Channel channel;

    private long held;
    private int filledCount;
    private int revisionCount;
    private long writtenBytes;
    private long readBytesBefore;
    private int stalledSweeps;

    private boolean isOver;

    /** The memory of one response, or of one window of a long one, held until the client has read it. */
    public final class Reservation {
        private int length;
        private boolean isHeld;

        /** Whether the bytes have come from the node, so that only the client delays their release. */
        private boolean isFilled;

        private boolean isRevision;

        /** Whether it holds or awaits anything. Only the connection's thread uses this, so it needs no lock. */
        private boolean isInUse;

        /** Reserves bytes that the client may have no credit for, if memory is plentiful. It never waits. */
        public boolean tryReadAhead(int wantedLength) {
            assert !isInUse;
            synchronized (budget) {
                if (!isOver && budget.allowsReadAhead(held)) {
                    isInUse = true;
                    length = wantedLength;
                    take();
                }
                return isInUse;
            }
        }

        /** The most that one response should reserve without read-ahead, whatever its credit. */
        public int fairLength() {
            return budget.fairLength();
        }

        /** Reserves a frame. If it returns false, {@code then} runs once that has been done. */
        public boolean reserve(int frameLength, Runnable then) {
            assert !isInUse;
            isInUse = true;
            synchronized (budget) {
                length = frameLength;
                return isOver || budget.takeOrAwait(this, then); // the calls of a closed connection are being cancelled
            }
        }

        UnreadResponses connection() {
            return UnreadResponses.this;
        }

        void take() {
            isHeld = true;
            held += length;
            budget.reserved(length);
        }

        /** Charges a response that is being sent, unless its memory is reserved. */
        public void hold(int responseLength) {
            if (!isInUse) {
                resize(responseLength);
            }
        }

        /** Sets the charge to what has really been sent, or may still be. */
        public void resize(int newLength) {
            isInUse = true;
            synchronized (budget) {
                if (isOver) {
                    return;
                }
                int grownLength = newLength - (isHeld ? length : 0);
                isHeld = true;
                filledCount += isFilled ? 0 : 1;
                isFilled = true;
                length = newLength;
                held += grownLength;
                if (grownLength > 0) {
                    budget.grown(grownLength);
                } else {
                    budget.shrunk(-grownLength);
                }
            }
        }

        /** Notes that a watch's long revision is being sent. Its memory is charged to another budget. */
        public void holdRevision() {
            synchronized (budget) {
                if (!isRevision && !isOver) {
                    isInUse = true;
                    isRevision = true;
                    revisionCount++;
                    budget.sweepLater(UnreadResponses.this);
                }
            }
        }

        /**
         * Closes the connection unless the revision has been read by then. Failing the call would free nothing, since
         * the error queues behind it. Runs as a later task, because the caller may be responding to the same client.
         */
        public void closeUnlessRead() {
            later(() -> {
                if (isRevision) {
                    budget.close(UnreadResponses.this, Limit.BLOCKING_READER);
                }
            });
        }

        /** The response was read or cancelled. The reservation can be used again. */
        public void end() {
            if (!isInUse) {
                return;
            }
            isInUse = false;
            synchronized (budget) {
                budget.stopWaiting(this);
                filledCount -= isFilled ? 1 : 0;
                isFilled = false;
                revisionCount -= isRevision ? 1 : 0;
                isRevision = false;
                if (isHeld && !isOver) {
                    stalledSweeps = 0;
                    held -= length;
                    budget.shrunk(length);
                }
                isHeld = false;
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

    /** Gives all memory back, because the channel is closed or soon will be. */
    void leave() {
        synchronized (budget) {
            budget.left(this);
            long rest = held;
            held = 0;
            isOver = true;
            budget.shrunk(rest);
        }
    }

    void later(Runnable task) {
        if (!channel.eventLoop().isShuttingDown()) {
            channel.eventLoop().execute(task);
        }
    }

    /** Bypasses the pipeline, where gRPC would wait for the calls to finish. */
    void close() {
        channel.unsafe().close(channel.voidPromise());
    }

    /** For the log. */
    String describe() {
        return "client " + channel.remoteAddress();
    }

    EventLoop eventLoop() {
        return channel.eventLoop();
    }

    // ---- called under the budget's lock

    boolean isReadingRevision() {
        return revisionCount > 0;
    }

    boolean holdsAny() {
        return filledCount > 0 || revisionCount > 0;
    }

    /** Once per sweep, on its own thread. Returns for how many sweeps in a row the client has read nothing. */
    int stalledSweeps() {
        ChannelOutboundBuffer out = channel.unsafe().outboundBuffer();
        long readBytes = writtenBytes - (out == null ? 0 : out.totalPendingWriteBytes() - out.currentProgress());
        if (!holdsAny() || readBytes - readBytesBefore >= PROGRESS_BYTES) {
            readBytesBefore = readBytes;
            stalledSweeps = 0;
        } else {
            stalledSweeps++;
        }
        return stalledSweeps;
    }

    long held() {
        return held;
    }
}
