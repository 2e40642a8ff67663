package io.stele.perf.load;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Runs one operation at a time. In a closed loop, the thread that completes an operation starts the next, so no thread
 * is woken. In an open loop, the pacer starts it and gets the slot back when it completes.
 *
 * <p>A completion may arrive before the starting call returns, on any thread. The later of the two continues, which
 * also prevents recursion on a target that responds within the call.
 */
final class Slot implements Completion {
    /** After so many responses within the call, a slot yields to the others. Only fake stores get there. */
    private static final int INLINE_REPLIES_MAX = 256;

    /** The requests of one slot. Each is chosen, and sent if the store has space for it. */
    interface Requests {
        /** Returns the request's lane. */
        int choose(long ticket);

        long storedBytes();

        void send(long ticket, long lateNs, Completion completion);
    }

    private final PhaseRun run;
    private final Requests requests;
    private final Ledger ledger;
    private final Permit permit;
    private final AtomicInteger arrivals = new AtomicInteger();
    private final AtomicBoolean isUnanswered = new AtomicBoolean();
    private volatile boolean isAbandoned;
    private int lane;
    private long dueNs;
    private long sentNs;
    private long reservedBytes;
    private boolean hasFailed;

    // Read when the phase is over.
    private long lastSuccessNs;
    private long lastEndNs;
    private long successCount;
    private long keyCount;
    private long byteCount;
    private long emptyCount;
    private long conflictCount;

    Slot(PhaseRun run, Requests requests, Ledger ledger, Permit permit) {
        this.run = run;
        this.requests = requests;
        this.ledger = ledger;
        this.permit = permit;
    }

    /** Closed loop: starts operations until the phase ends or one is in flight. */
    void drive() {
        int inlineReplies = 0;
        for (long ticket = run.nextTicket(); ticket != PhaseRun.NO_TICKET; ticket = run.nextTicket()) {
            if (start(ticket, run.nowNs())) {
                return;
            }
            if (hasFailed || ++inlineReplies > INLINE_REPLIES_MAX) {
                run.park(this);
                return;
            }
        }
        run.retire();
    }

    /** Open loop: one operation, due at a time that may have passed. */
    void startDue(long ticket, long whenNs) {
        if (!start(ticket, whenNs)) {
            run.release(this);
        }
    }

    /** Returns whether the operation is still under way. */
    private boolean start(long ticket, long whenNs) {
        lane = requests.choose(ticket);
        reservedBytes = requests.storedBytes();
        if (reservedBytes > 0 && !permit.tryWrite(reservedBytes)) {
            run.onOutOfSpace();
            return false;
        }
        dueNs = whenNs;
        sentNs = run.openLoop() ? run.nowNs() : whenNs;
        hasFailed = false;
        arrivals.lazySet(0);
        isUnanswered.lazySet(true);
        try {
            requests.send(ticket, sentNs - dueNs, this);
        } catch (RuntimeException e) {
            onFailure(Reason.of(e));
        }
        return arrivals.incrementAndGet() == 1;
    }

    @Override
    public void onSuccess(long replyKeyCount, long bytes) {
        if (end()) {
            ledger.onSuccess(lane, lastEndNs - dueNs, lastEndNs - sentNs);
            lastSuccessNs = lastEndNs;
            successCount++;
            keyCount += replyKeyCount;
            byteCount += bytes;
            emptyCount += replyKeyCount == 0 ? 1 : 0;
            goOn();
        }
    }

    @Override
    public void onFailure(String reason) {
        if (end()) {
            hasFailed = true;
            ledger.onLost(lane, lastEndNs - dueNs, 1);
            ledger.errors().add(reason);
            goOn();
        }
    }

    @Override
    public boolean onConflict() {
        conflictCount++;
        return !isAbandoned;
    }

    /** Gives up the operation under way, if there is one. A later reply is ignored. */
    void abandon() {
        isAbandoned = true;
        onFailure("no reply");
    }

    /** Returns false if the operation has ended before. */
    private boolean end() {
        if (!isUnanswered.compareAndSet(true, false)) {
            if (!isAbandoned) {
                ledger.errors().add("completed more than once");
            }
            return false;
        }
        lastEndNs = run.nowNs();
        if (reservedBytes > 0) {
            permit.onWritten(reservedBytes);
        }
        return true;
    }

    private void goOn() {
        if (arrivals.incrementAndGet() == 1) {
            return; // the starting thread continues
        }
        if (run.openLoop()) {
            run.release(this);
        } else if (hasFailed) {
            run.park(this);
        } else {
            drive();
        }
    }

    long lastSuccessNs() {
        return lastSuccessNs;
    }

    long lastEndNs() {
        return lastEndNs;
    }

    PhaseResult.Counts counts() {
        return new PhaseResult.Counts(successCount, keyCount, byteCount, emptyCount, 0, conflictCount);
    }
}
