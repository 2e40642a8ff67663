package io.stele.storage.page.space;

import java.lang.invoke.VarHandle;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Epoch-based reclamation: keeps a freed range from its allocator until every reader that may know its place has left.
 * Readers that enter later do not delay it, and no thread waits. Node thread, except where a method says otherwise.
 */
public final class GracePeriods {
    private static final long OUTSIDE = Long.MAX_VALUE;

    private final FreedRanges.Allocator allocator;
    private final FreedRanges deferred;
    private final List<Reader> permanent = new CopyOnWriteArrayList<>();
    /** In the order in which they entered. */
    private final ArrayDeque<Reader> temporary = new ArrayDeque<>();

    private final long[] releasedUpTo = {OUTSIDE};
    private volatile long period;

    /** One reader's presence. Any one thread at a time. */
    public final class Reader {
        private final AtomicLong enteredIn = new AtomicLong(OUTSIDE);

        private Reader() {}

        /** Must precede the lookup of a place. */
        public void enter() {
            enteredIn.setRelease(period);
            VarHandle.fullFence(); // the lookup may use plain loads
        }

        public void leave() {
            enteredIn.setRelease(OUTSIDE);
        }

        public boolean isInside() {
            return enteredIn.get() != OUTSIDE;
        }
    }

    public GracePeriods(FreedRanges.Allocator allocator) {
        this.allocator = allocator;
        deferred = new FreedRanges(allocator);
    }

    /** A reader that enters and leaves as long as the store is open. Any thread. */
    public Reader register() {
        Reader reader = new Reader();
        permanent.add(reader);
        return reader;
    }

    /** A reader that has entered, and is forgotten when it leaves. */
    public Reader enterOnce() {
        forgetLeft();
        Reader reader = new Reader();
        reader.enter();
        temporary.add(reader);
        return reader;
    }

    /** Frees a range whose place no reader can look up any more. */
    public void free(long first, int count) {
        if (oldestReader() == OUTSIDE) {
            allocator.release(first, count);
        } else {
            long next = period + 1;
            deferred.add(first, count, 0, next);
            period = next;
        }
    }

    /** Releases the ranges whose readers have left. */
    public void release() {
        if (deferred.count() > 0) {
            long oldest = Math.min(oldestReader(), period);
            if (oldest != releasedUpTo[0]) {
                releasedUpTo[0] = oldest;
                deferred.release(releasedUpTo, 1);
            }
        }
    }

    /** Units that wait for readers. */
    public long count() {
        return deferred.count();
    }

    private long oldestReader() {
        VarHandle.fullFence(); // either a reader sees that a place is gone, or this thread sees the reader
        long oldest = OUTSIDE;
        while (!temporary.isEmpty() && oldest == OUTSIDE) { // the first may leave at any moment
            oldest = temporary.peek().enteredIn.get();
            forgetLeft();
        }
        for (int i = 0; i < permanent.size(); i++) {
            oldest = Math.min(oldest, permanent.get(i).enteredIn.get());
        }
        return oldest;
    }

    private void forgetLeft() {
        while (!temporary.isEmpty() && !temporary.peek().isInside()) {
            temporary.poll();
        }
    }
}
