package io.stele.client;

import io.stele.transport.MessageSequence;
import java.util.function.IntConsumer;

/**
 * Carries the encoded events of a {@link BufferWatch} from the watch thread to the polling one, in whole revisions.
 * While it is full, the watch is paused, and later reads what it has missed from the server's history.
 */
final class EventBuffer implements WatchListener {
    private static final int LENGTH_MAX = 4 * 1024 * 1024;

    /** Is told 1 when there is something to poll, and -1 when there no longer is. */
    private final IntConsumer readiness;

    /** Shared by the watches of one {@link BufferClient}. */
    private final MemoryBudget.Account account;

    private PooledBuffer incoming;
    private PooledBuffer polled;
    private int polledLength;
    private int limit;
    private int wholeLimit;
    private long lastRevision;
    private Watch paused;
    private boolean isClosed;
    private volatile boolean isReady;
    private volatile WatchEnd end;

    EventBuffer(IntConsumer readiness, MemoryBudget.Account account, RequestPool pool) {
        this.readiness = readiness;
        this.account = account;
        incoming = new PooledBuffer(pool);
        polled = new PooledBuffer(pool);
    }

    /** Call before each frame. Returns whether the frame must be dropped. */
    synchronized boolean pauseIfFull(Watch watch) {
        if (!isClosed && paused == null && !hasSpace()) {
            paused = watch;
            watch.pause();
            ready(true); // only a poll resumes the watch
        }
        return isClosed || paused != null;
    }

    /**
     * A revision has to be completed before it can be polled. An empty buffer goes beyond the account's share, because
     * its thread may poll the other watches only after this one.
     */
    private boolean hasSpace() {
        if (wholeLimit == 0 && (limit > 0 || polledLength == 0)) {
            return limit > 0 || account.isWithinLimit();
        }
        return wholeLimit < LENGTH_MAX && account.isWithinShare();
    }

    /** Copies the frame's events from this index on. */
    synchronized void add(WatchFrames frame, int from) {
        if (isClosed) {
            return;
        }
        int start = frame.offset(from);
        int length = frame.offset(frame.eventCount()) - start;
        incoming.reserve(limit, length);
        account.charge(0, length);
        incoming.bytes.putBytes(limit, frame.buffer(), start, length);
        for (int i = from; i < frame.eventCount(); i++) {
            if (frame.revision(i) != lastRevision) {
                lastRevision = frame.revision(i);
                wholeLimit = limit + frame.offset(i) - start;
            }
        }
        limit += length;
        wholeLimit = frame.isFragment() ? wholeLimit : limit;
        if (wholeLimit > 0) {
            ready(true);
        }
    }

    @Override
    public void onEvents(WatchEvents events) {
        throw new AssertionError("the watch passes its frames to add()");
    }

    @Override
    public synchronized void onEnd(WatchEnd value) {
        end = value;
        ready(true);
    }

    /** Null until the watch has ended. */
    WatchEnd end() {
        return end;
    }

    /** Points the sequence at the next events, which replace those of the last call. Returns false without any. */
    boolean take(MessageSequence into) {
        return isReady && swap(into);
    }

    private synchronized boolean swap(MessageSequence into) {
        PooledBuffer full = incoming;
        account.charge(0, -polledLength);
        polled.release();
        polledLength = wholeLimit;
        if (wholeLimit > 0) {
            incoming = polled;
            polled = full;
            limit -= wholeLimit;
            incoming.reserve(0, limit);
            incoming.bytes.putBytes(0, full.bytes, wholeLimit, limit);
            into.wrap(full.bytes, 0, wholeLimit);
            wholeLimit = 0;
        }
        if (paused != null && hasSpace()) {
            paused.resume();
            paused = null;
        }
        ready(polledLength > 0 || paused != null || end != null);
        return polledLength > 0;
    }

    /** A handler may still read its event, so the polled array stays. */
    synchronized void close() {
        ready(false);
        isClosed = true;
        account.charge(0, -(long) limit - polledLength);
        incoming.release();
        limit = 0;
        wholeLimit = 0;
        polledLength = 0;
    }

    private void ready(boolean value) {
        if (isReady != value && !isClosed) {
            isReady = value;
            readiness.accept(value ? 1 : -1);
        }
    }
}
