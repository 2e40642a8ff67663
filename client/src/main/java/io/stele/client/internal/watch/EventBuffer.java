package io.stele.client.internal.watch;

import io.stele.client.Header;
import io.stele.client.SteleException;
import io.stele.client.WatchEnd;
import io.stele.client.WatchEvents;
import io.stele.client.WatchListener;
import io.stele.client.internal.codec.ArrayPool;
import io.stele.client.internal.codec.PooledBuffer;
import io.stele.client.internal.request.ClientMemory;
import io.stele.protocol.MessageSequence;
import java.util.Objects;
import java.util.Queue;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Carries the encoded events of a {@code BufferWatch} from the watch thread to the polling one, in whole revisions.
 * While it is full, the watch is paused, and later reads what it has missed from the server's history.
 */
public final class EventBuffer implements WatchListener {
    private static final int LENGTH_MAX = 4 * 1024 * 1024;

    /** Is told 1 when there is something to poll, and -1 when there no longer is. */
    private final IntConsumer readiness;

    /** Shared by the watches of one {@code BufferClient}. */
    private final ClientMemory.Account account;

    /** Those of them that are paused although they are empty, because the others hold the account's memory. */
    private final Queue<EventBuffer> starved;

    private PooledBuffer incoming;
    private PooledBuffer polled;
    private int polledLength;
    private int limit;
    private int wholeLimit;
    private long lastRevision;

    /** The revision of the first incoming event, if there is one. */
    private long firstRevision;

    /** The first revision that has not arrived whole. */
    private long awaitedRevision;

    /** The latest progress notification that has not been polled, or 0. */
    private volatile long progressRevision;

    /** The disconnections and reconnections that have not been polled. They alternate. */
    private volatile int connectionChangeCount;

    private @Nullable OpenWatch paused;

    /** Whether no poll has followed the pause yet. */
    private boolean isPauseNew;

    private boolean isClosed;
    private volatile boolean isReady;
    private volatile @Nullable WatchEnd end;

    public EventBuffer(
            IntConsumer readiness,
            ClientMemory.Account account,
            Queue<EventBuffer> starved,
            ArrayPool pool,
            long startRevision) {
        awaitedRevision = startRevision;
        this.readiness = readiness;
        this.account = account;
        this.starved = starved;
        incoming = new PooledBuffer(pool);
        polled = new PooledBuffer(pool);
    }

    /** Call before each frame. Returns whether the frame must be dropped. */
    public synchronized boolean pauseIfFull(OpenWatch watch) {
        if (!isClosed && paused == null && !hasSpace()) {
            paused = watch;
            isPauseNew = true;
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
    public synchronized void add(WatchFrames frame, int from, long nextRevision) {
        if (isClosed) {
            return;
        }
        awaitedRevision = nextRevision;
        if (limit == 0 && from < frame.eventCount()) {
            firstRevision = frame.revision(from);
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

    /** No further events precede this revision. */
    synchronized void skipTo(long revision) {
        if (!isClosed) {
            awaitedRevision = revision;
        }
    }

    @Override
    public synchronized void onProgress(Header upTo) {
        progressRevision = upTo.revision();
        ready(true);
    }

    @Override
    public void onDisconnected() {
        countConnectionChanges(1);
    }

    @Override
    public void onReconnected() {
        countConnectionChanges(1);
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
    public @Nullable WatchEnd end() {
        return end;
    }

    /** The {@link #end} as an exception. */
    public SteleException failure() {
        return Objects.requireNonNull(end).toException();
    }

    /** The first revision of which {@link #take} has not returned all events. */
    public synchronized long nextRevision() {
        return limit > 0 ? firstRevision : awaitedRevision;
    }

    public boolean hasProgress() {
        return progressRevision != 0;
    }

    /** Removes the progress notification if the polling thread has passed its revision, and returns whether it did. */
    public synchronized boolean takeProgress(long nextPolledRevision) {
        if (!hasProgress() || progressRevision >= nextPolledRevision) {
            return false;
        }
        progressRevision = 0;
        updateReadiness();
        return true;
    }

    /** Removes the oldest disconnection or reconnection. Returns false without any. */
    public boolean takeConnectionChange() {
        if (connectionChangeCount == 0) {
            return false;
        }
        countConnectionChanges(-1);
        return true;
    }

    private synchronized void countConnectionChanges(int change) {
        connectionChangeCount += change;
        updateReadiness();
    }

    /** Points the sequence at the next events, which replace those of the last call. Returns false without any. */
    public boolean take(MessageSequence into) {
        boolean hasEvents = isReady && swap(into);
        resumeStarved();
        return hasEvents;
    }

    /** They all wait for the same condition, so the first that has no space ends the search. */
    private void resumeStarved() {
        for (EventBuffer first = starved.peek(); first != null && first.resumeIfSpace(); first = starved.peek()) {
            starved.remove(first);
        }
    }

    /** Returns false if the watch stays paused and has no events whose poll would resume it. */
    private synchronized boolean resumeIfSpace() {
        if (paused != null && hasSpace()) {
            paused.resume();
            paused = null;
        }
        return paused == null || wholeLimit > 0 || polledLength > 0;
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
            firstRevision = lastRevision; // what remains is a part of the last revision
        }
        isPauseNew = false;
        if (!resumeIfSpace() && !starved.contains(this)) {
            starved.add(this);
        }
        updateReadiness();
        return polledLength > 0;
    }

    public void close() {
        release();
        resumeStarved();
    }

    /** A handler may still read its event, so the polled array stays. */
    private synchronized void release() {
        paused = null;
        ready(false);
        isClosed = true;
        awaitedRevision = nextRevision();
        account.charge(0, -(long) limit - polledLength);
        incoming.release();
        limit = 0;
        wholeLimit = 0;
        polledLength = 0;
    }

    private void updateReadiness() {
        boolean hasNotice = hasProgress() || connectionChangeCount > 0 || end != null;
        ready(wholeLimit > 0 || polledLength > 0 || isPauseNew || hasNotice);
    }

    private void ready(boolean value) {
        if (isReady != value && !isClosed) {
            isReady = value;
            readiness.accept(value ? 1 : -1);
        }
    }
}
