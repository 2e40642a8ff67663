package io.stele.node.read;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Lets linearizable reads wait on their I/O threads for the node's read index. A ticket is the number of one of the
 * node's batches of reads. The node raises that number before it requests the batch's read index, so the request comes
 * after every read that holds the ticket, or an earlier one.
 */
public final class ReadTickets {
    private final AtomicLong wanted = new AtomicLong();
    private volatile long open = 1;
    private volatile long served;
    private volatile long failed;

    /** The ticket for a read that has arrived. Any thread. */
    long take() {
        return open;
    }

    /** Asks for the ticket's read index. Returns whether the node has to be woken for that. Any thread. */
    boolean request(long ticket) {
        return wanted.get() < ticket && wanted.getAndAccumulate(ticket, Math::max) < ticket;
    }

    /** If true, a view that is loaded afterwards has applied the read index. Any thread. */
    boolean isServed(long ticket) {
        return ticket <= served;
    }

    boolean hasFailed(long ticket) {
        return ticket <= failed;
    }

    /** Rises whenever a batch ends. Any thread. */
    long progress() {
        return served + failed;
    }

    public boolean isWanted() {
        return wanted.get() == open;
    }

    /** Returns the ticket of the batch whose read index is requested next. */
    public long close() {
        long ticket = open;
        open = ticket + 1;
        return ticket;
    }

    /** The batch's read index is applied and published. Batches are served in order. */
    public void onServed(long ticket) {
        served = ticket;
    }

    public void onFailed(long ticket) {
        if (ticket > failed) {
            failed = ticket;
        }
    }
}
