package io.stele.node.read;

import io.stele.node.queue.Envelope;
import io.stele.node.queue.RequestQueue;
import io.stele.node.queue.Stage;
import io.stele.transport.server.limit.MemoryAccount;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.function.Consumer;

/**
 * Reads that wait for their read index.
 *
 * <p>The reads of one duty cycle form a batch and share one read index request. A batch is served when Raft has
 * confirmed its index and the state machine has applied it. Batches are confirmed in any order and served in order.
 * Reads that wait on an I/O thread join a batch with a {@linkplain ReadTickets ticket}.
 */
public final class LinearizableReads {
    /** Heap bytes of the waiting reads, not counting the last one added. */
    static final int BYTES_MAX = 48 * 1024 * 1024;

    /** Reads served in one cycle: after an outage there may be a hundred thousand. */
    static final int SERVED_PER_CYCLE = 4096;

    /** While this many batches wait, further reads gather in the next one. */
    static final int BATCHES_MAX = 128;

    /** Batches kept for reuse. */
    static final int FREE_MAX = 128;

    private static final long UNCONFIRMED = Long.MAX_VALUE;

    /** Takes over the reads that leave this queue. */
    public interface Server {
        /** Returns the work done, in keys read. */
        int serve(Envelope request);

        /** The leader changed while the read waited; it may be retried. */
        void drop(Envelope request);

        void expire(Envelope request);
    }

    private final class Batch {
        private final RequestQueue<Envelope> reads = RequestQueue.of(account);
        private long requestId;
        private long ticket;
        private long readIndex;
        private long closedNs;
        private long confirmedNs;
        private boolean isReusable = true;
    }

    private final MemoryAccount account = new MemoryAccount(BYTES_MAX);
    private final ArrayDeque<Batch> waiting = new ArrayDeque<>();
    private final ArrayDeque<Batch> free = new ArrayDeque<>();
    private final ReadTickets tickets = new ReadTickets();
    private Batch open;
    private final long firstRequestId;
    private long nextRequestId;

    public LinearizableReads(long firstRequestId) {
        this.firstRequestId = firstRequestId;
        nextRequestId = firstRequestId;
    }

    public ReadTickets tickets() {
        return tickets;
    }

    /** Whether the ID is that of one of this queue's batches. */
    public boolean hasIssued(long requestId) {
        return Long.compareUnsigned(requestId - firstRequestId, nextRequestId - firstRequestId) < 0;
    }

    /** The read that has waited longest; null if there is none. */
    public Envelope oldest() {
        Batch first = waiting.isEmpty() ? open : waiting.peek();
        return first == null ? null : first.reads.peek();
    }

    /** False if the queue is full. */
    public boolean add(Envelope request, long nowNs) {
        if (account.isFull()) {
            return false;
        }
        openBatch();
        request.enter(Stage.REPLICATION, nowNs);
        open.reads.add(request.retain());
        return true;
    }

    private void openBatch() {
        if (open == null) {
            open = free.isEmpty() ? new Batch() : free.poll();
        }
    }

    /** Removes a read that its client has cancelled; null if it does not wait here. */
    public Envelope remove(long connectionId, long correlationId) {
        Envelope found = open == null ? null : open.reads.remove(connectionId, correlationId);
        for (Iterator<Batch> batches = waiting.iterator(); found == null && batches.hasNext(); ) {
            found = batches.next().reads.remove(connectionId, correlationId);
        }
        return found;
    }

    /** Whether reads were added since the last {@link #closeBatch}, and their batch may end now. */
    public boolean wantsClosing() {
        return (open != null || tickets.isWanted()) && waiting.size() < BATCHES_MAX;
    }

    /** Ends the batch, and returns the ID under which to request its read index. */
    public long closeBatch(long nowNs) {
        openBatch();
        open.ticket = tickets.close();
        open.closedNs = nowNs;
        open.requestId = nextRequestId;
        open.readIndex = UNCONFIRMED;
        open.isReusable = open.reads.count() <= SERVED_PER_CYCLE;
        waiting.add(open);
        open = null;
        return nextRequestId++;
    }

    public void onConfirmed(long requestId, long readIndex, long nowNs) {
        Batch batch = find(requestId);
        if (batch != null) {
            batch.readIndex = readIndex;
            batch.confirmedNs = nowNs;
        }
    }

    public void onDropped(long requestId, Server server) {
        Batch dropped = find(requestId);
        if (dropped != null) {
            waiting.remove(dropped);
            drain(dropped, server::drop);
        }
    }

    /** Serves the confirmed batches whose index is applied. If a damaged page interrupts it, the rest stays queued. */
    public int serve(long appliedIndex, Server server) {
        int workCount = 0;
        Batch batch = waiting.peek();
        while (batch != null
                && batch.readIndex != UNCONFIRMED
                && batch.readIndex <= appliedIndex
                && workCount < SERVED_PER_CYCLE) {
            if (!batch.reads.isEmpty()) {
                workCount += server.serve(poll(batch));
            }
            if (batch.reads.isEmpty()) {
                tickets.onServed(batch.ticket);
                recycle(waiting.poll());
                batch = waiting.peek();
            }
        }
        return workCount;
    }

    public void dropAll(Server server) {
        if (open != null) {
            closeBatch(0);
        }
        while (!waiting.isEmpty()) {
            drain(waiting.poll(), server::drop);
        }
    }

    /** Expires the batches that were closed at or before {@code closedNs}. */
    public int expire(long closedNs, Server server) {
        int workCount = 0;
        while (!waiting.isEmpty() && waiting.peek().closedNs - closedNs <= 0) {
            drain(waiting.poll(), server::expire);
            workCount++;
        }
        return workCount;
    }

    public int waitingCount() {
        return waiting.size();
    }

    int freeCount() {
        return free.size();
    }

    private Batch find(long requestId) {
        Batch oldest = waiting.peek();
        if (oldest != null && oldest.requestId == requestId) {
            return oldest; // the usual case needs no iterator
        }
        for (Batch batch : waiting) {
            if (batch.requestId == requestId) {
                return batch;
            }
        }
        return null;
    }

    private Envelope poll(Batch batch) {
        Envelope request = batch.reads.poll();
        if (batch.readIndex != UNCONFIRMED) {
            request.enter(Stage.APPLY, batch.confirmedNs);
        }
        return request;
    }

    private void drain(Batch batch, Consumer<Envelope> to) {
        tickets.onFailed(batch.ticket);
        while (!batch.reads.isEmpty()) {
            to.accept(poll(batch));
        }
        recycle(batch);
    }

    private void recycle(Batch batch) {
        if (batch.isReusable && free.size() < FREE_MAX) {
            free.add(batch);
        }
    }
}
