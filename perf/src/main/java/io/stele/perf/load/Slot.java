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

    private final PhaseRun run;
    private final Phase phase;
    private final LoadClient loadClient;
    private final Ledger ledger;
    private final Permit permit;
    private final byte[] key;
    private final AtomicInteger arrivals = new AtomicInteger();
    private final AtomicBoolean isUnanswered = new AtomicBoolean();
    private volatile boolean isAbandoned;
    private long random;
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

    Slot(PhaseRun run, Phase phase, int number, LoadClient loadClient, Ledger ledger, Permit permit) {
        this.run = run;
        this.phase = phase;
        this.loadClient = loadClient;
        this.ledger = ledger;
        this.permit = permit;
        this.key = phase.keys().newKey();
        // Not a multiple of nextRandom()'s step, or consecutive seeds would give the same sequence, shifted.
        this.random = phase.seed() * 0xD1342543DE82EF95L + number;
    }

    /** Closed loop: starts operations until the phase ends or one is in flight. */
    void drive() {
        int inlineReplies = 0;
        for (long ticket = run.claim(); ticket != PhaseRun.NO_TICKET; ticket = run.claim()) {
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
        LoadKeys keys = phase.keys();
        lane = phase.mix().pick(nextRandom());
        Operation operation = phase.mix().operations().get(lane);
        long drawn = nextRandom();
        keys.number(key, phase.sequential() ? ticket % keys.keyCount() : keys.pick(drawn));
        int valueLength = keys.pickValueLength(drawn);
        reservedBytes = operation.storedBytes(key.length, valueLength);
        if (reservedBytes > 0 && !permit.tryWrite(reservedBytes)) {
            run.onOutOfSpace();
            return false;
        }
        dueNs = whenNs;
        sentNs = phase.openLoop() ? run.nowNs() : whenNs;
        hasFailed = false;
        arrivals.lazySet(0);
        isUnanswered.lazySet(true);
        try {
            send(operation, keys, keys.valueOffset(drawn >>> 20), valueLength);
        } catch (RuntimeException e) {
            onFailure(Reason.of(e));
        }
        return arrivals.incrementAndGet() == 1;
    }

    private void send(Operation operation, LoadKeys keys, int valueOffset, int valueLength) {
        switch (operation) {
            case GET -> loadClient.get(key, phase.serializable(), this);
            case PUT -> loadClient.put(key, keys.values(), valueOffset, valueLength, this);
            case TXN -> loadClient.txn(key, keys.values(), valueOffset, valueLength, this);
            case DELETE -> loadClient.delete(key, this);
            case LIST -> loadClient.list(keys.from(), keys.to(), phase.listLimit(), phase.serializable(), this);
            case LOCK -> lock(LoadKeys.lockOf(key));
        }
    }

    private void lock(byte[] lock) {
        loadClient.create(
                lock,
                permit.lease(nextRandom()),
                Completion.of(
                        created -> {
                            if (created == 0) {
                                onSuccess(0, 0);
                            } else {
                                loadClient.delete(lock, this);
                            }
                        },
                        this::onFailure));
    }

    /** SplitMix64. */
    private long nextRandom() {
        random += 0x9E3779B97F4A7C15L;
        return LoadKeys.mix(random);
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
        if (phase.openLoop()) {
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
        return new PhaseResult.Counts(successCount, keyCount, byteCount, emptyCount, 0);
    }
}
