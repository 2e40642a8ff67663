package io.stele.gateway.port;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.EventLoop;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * One connection's account in the {@link UnreadBudget}, whose lock guards it. It sits near the head of the pipeline,
 * where it counts the bytes that go to the client. Its public methods are for the connection's thread.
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
    private int revisionCount;
    private long writtenBytes;
    private long readBytesBefore;
    private int stalledSweeps;

    /** Whether the client has read at least one response. */
    private boolean isReader;

    private boolean isOver;

    /** The memory of one response, or of one window of a long one, held until the client has read it. */
    public final class Reservation {
        private int length;
        private boolean isHeld;
        private boolean isWindow;
        private boolean isRevision;

        /** Whether it holds or awaits anything. Only the connection's thread uses this, so it needs no lock. */
        private boolean isInUse;

        /**
         * Whether a response of this length may be sent now. If not, the caller drops it and repeats its request when
         * {@code again} runs, with the memory reserved.
         */
        public boolean suffices(int responseLength, Runnable again) {
            return isInUse || responseLength <= SHORT_RESPONSE_BYTES || acquire(responseLength, false, again);
        }

        /** Reserves a window of a long response. If it returns false, {@code then} runs once it has been reserved. */
        public boolean reserve(int windowLength, Runnable then) {
            return acquire(windowLength, true, then);
        }

        private boolean acquire(int wantedLength, boolean wantsWindow, Runnable then) {
            assert !isInUse;
            isInUse = true;
            synchronized (budget) {
                length = wantedLength;
                isWindow = wantsWindow;
                if (isOver) {
                    return true; // the call is about to be cancelled
                }
                if (waiting.isEmpty() && fits()) {
                    take();
                    return true;
                }
                waiting.put(this, then);
                budget.await(UnreadResponses.this);
                return false;
            }
        }

        private boolean fits() {
            return budget.hasCapacity(held, isReader && !isWindow);
        }

        private void take() {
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
            List<Runnable> tasks;
            synchronized (budget) {
                if (isOver) {
                    return;
                }
                int grownLength = newLength - (isHeld ? length : 0);
                isHeld = true;
                length = newLength;
                held += grownLength;
                tasks = grownLength > 0 ? budget.grown(grownLength) : budget.shrunk(-grownLength);
            }
            tasks.forEach(Runnable::run);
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
            channel.eventLoop().execute(() -> {
                if (isRevision) {
                    budget.closeBlocking(UnreadResponses.this);
                }
            });
        }

        /** The response was read or cancelled. The reservation can be used again. */
        public void end() {
            if (!isInUse) {
                return;
            }
            isInUse = false;
            List<Runnable> tasks = List.of();
            synchronized (budget) {
                if (!waiting.isEmpty() && waiting.remove(this) != null && waiting.isEmpty()) {
                    budget.stopWaiting(UnreadResponses.this);
                }
                revisionCount -= isRevision ? 1 : 0;
                isRevision = false;
                if (isHeld && !isOver) {
                    isReader = true;
                    stalledSweeps = 0;
                    held -= length;
                    tasks = budget.shrunk(length);
                }
                isHeld = false;
            }
            tasks.forEach(Runnable::run);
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

    /** The channel has closed. */
    void end() {
        List<Runnable> tasks;
        synchronized (budget) {
            tasks = leave();
        }
        tasks.forEach(Runnable::run);
    }

    void onOwnThread(Runnable task) {
        if (channel.eventLoop().inEventLoop()) {
            task.run();
        } else if (!channel.eventLoop().isShuttingDown()) {
            channel.eventLoop().execute(task);
        }
    }

    /** Bypasses the pipeline, where gRPC would wait for the calls to finish. */
    void close() {
        channel.unsafe().close(channel.voidPromise());
    }

    EventLoop eventLoop() {
        return channel.eventLoop();
    }

    // ---- called under the budget's lock

    /** Gives all memory back. Returns the tasks that resume other connections. */
    List<Runnable> leave() {
        waiting.clear();
        budget.left(this);
        long rest = held;
        held = 0;
        isOver = true;
        return budget.shrunk(rest);
    }

    /** Reserves memory for the waiting responses that fit now, and adds their tasks. Returns whether there were any. */
    boolean resume(List<Runnable> tasks) {
        int taskCount = tasks.size();
        for (var entries = waiting.entrySet().iterator(); entries.hasNext(); ) {
            Map.Entry<Reservation, Runnable> next = entries.next();
            if (!next.getKey().fits()) {
                break;
            }
            Runnable then = next.getValue();
            next.getKey().take();
            entries.remove();
            tasks.add(() -> onOwnThread(then));
        }
        return tasks.size() > taskCount;
    }

    boolean isWaiting() {
        return !waiting.isEmpty();
    }

    boolean isReadingRevision() {
        return revisionCount > 0;
    }

    boolean holdsAny() {
        return held > 0 || revisionCount > 0;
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
