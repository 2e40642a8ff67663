package io.stele.client;

import io.stele.transport.HeapBuffer;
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

    private HeapBuffer incoming = new HeapBuffer();
    private HeapBuffer polled = new HeapBuffer();
    private int limit;
    private int wholeLimit;
    private long lastRevision;
    private Watch paused;
    private boolean isClosed;
    private volatile boolean isReady;
    private volatile WatchEnd end;

    EventBuffer(IntConsumer readiness) {
        this.readiness = readiness;
    }

    /** Copies the frame's events from this index on. */
    synchronized void add(Watch watch, WatchFrames frame, int from) {
        int start = frame.offset(from);
        int length = frame.offset(frame.eventCount()) - start;
        incoming.putBytes(limit, frame.buffer(), start, length);
        for (int i = from; i < frame.eventCount(); i++) {
            if (frame.revision(i) != lastRevision) {
                lastRevision = frame.revision(i);
                wholeLimit = limit + frame.offset(i) - start;
            }
        }
        limit += length;
        wholeLimit = frame.isFragment() ? wholeLimit : limit;
        if (wholeLimit >= LENGTH_MAX && paused == null) {
            paused = watch;
            watch.pause();
        }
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
        if (wholeLimit == 0) {
            ready(end != null);
            return false;
        }
        HeapBuffer full = incoming;
        incoming = polled;
        polled = full;
        limit -= wholeLimit;
        incoming.putBytes(0, full, wholeLimit, limit);
        into.wrap(full, 0, wholeLimit);
        wholeLimit = 0;
        if (paused != null) {
            paused.resume();
            paused = null;
        }
        return true;
    }

    synchronized void close() {
        ready(false);
        isClosed = true;
    }

    private void ready(boolean value) {
        if (isReady != value && !isClosed) {
            isReady = value;
            readiness.accept(value ? 1 : -1);
        }
    }
}
