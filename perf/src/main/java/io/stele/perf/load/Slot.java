package io.stele.perf.load;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * Runs one operation at a time. In a closed loop, the thread that completes an operation starts the next, so no thread
 * is woken. In an open loop, the pacer starts it and gets the slot back when it completes.
 *
 * <p>A completion may arrive before the starting call returns, on any thread. The state decides which thread continues:
 * the starting one if the response came first, otherwise the completing one. This also prevents recursion on a target
 * that responds within the call.
 */
final class Slot implements Completion {
    private static final int IDLE = 0;
    private static final int STARTING = 1;
    private static final int UNDER_WAY = 2;
    private static final int ANSWERED = 3;

    /** After so many responses within the call, a slot yields to the others. Only fake stores get there. */
    private static final int INLINE_REPLIES_MAX = 256;

    private static final int READ_LANE = 0;
    private static final int MIXED_WRITE_LANE = 1;

    private final PhaseRun run;
    private final Phase phase;
    private final Session session;
    private final LatencyRecorder recorder;
    private final byte[] key;
    private final AtomicInteger state = new AtomicInteger(IDLE);
    private long random;

    private int lane;
    private long dueNs;
    private long sentNs;
    private boolean failed;
    private Object attachment;

    // Read when the phase is over.
    private long lastReplyNs = Long.MIN_VALUE;
    private long keyCount;
    private long byteCount;
    private long emptyCount;

    Slot(PhaseRun run, int number, Session session, LatencyRecorder recorder) {
        this.run = run;
        this.phase = run.phase();
        this.session = session;
        this.recorder = recorder;
        this.key = phase.keys().newKey();
        // Not a multiple of nextRandom()'s step, or consecutive seeds would give the same sequence, shifted.
        this.random = phase.seed() * 0xD1342543DE82EF95L + number;
    }

    /** Closed loop: starts operations until the phase ends or one is in flight. */
    void drive() {
        int inlineReplies = 0;
        for (long ticket = run.claim(); ticket != PhaseRun.NO_TICKET; ticket = run.claim()) {
            start(ticket, System.nanoTime());
            if (state.compareAndSet(STARTING, UNDER_WAY)) {
                return;
            }
            state.set(IDLE);
            if (failed || ++inlineReplies > INLINE_REPLIES_MAX) {
                run.park(this);
                return;
            }
        }
        run.retire();
    }

    /** Open loop: one operation, due at a time that may have passed. */
    void startDue(long ticket, long whenNs) {
        start(ticket, whenNs);
        if (!state.compareAndSet(STARTING, UNDER_WAY)) {
            state.set(IDLE);
            run.release(this);
        }
    }

    private void start(long ticket, long whenNs) {
        dueNs = whenNs;
        failed = false;
        if (!state.compareAndSet(IDLE, STARTING)) {
            throw new IllegalStateException("an operation is under way");
        }
        sentNs = phase.openLoop() ? System.nanoTime() : whenNs;
        try {
            send(ticket);
        } catch (RuntimeException e) {
            onFailure(e.toString());
        }
    }

    private void send(long ticket) {
        KeySpace keys = phase.keys();
        long drawn = nextRandom();
        keys.number(key, phase.sequential() ? ticket % keys.keyCount() : keys.pick(drawn));
        int valueOffset = keys.valueOffset(drawn >>> 20);
        int valueLength = keys.pickValueLength(drawn);
        lane = READ_LANE;
        switch (phase.scenario()) {
            case PUT -> session.put(key, keys.values(), valueOffset, valueLength, this);
            case RANGE -> session.get(key, phase.serializable(), this);
            case TXN -> session.txn(key, keys.values(), valueOffset, valueLength, this);
            case DELETE -> session.delete(key, this);
            case LIST -> session.list(keys.from(), keys.to(), phase.listLimit(), phase.serializable(), this);
            case MIXED -> {
                if ((drawn >>> 11) * 0x1.0p-53 < phase.readRatio()) {
                    session.get(key, phase.serializable(), this);
                } else {
                    lane = MIXED_WRITE_LANE;
                    session.put(key, keys.values(), valueOffset, valueLength, this);
                }
            }
        }
    }

    /** SplitMix64. */
    private long nextRandom() {
        random += 0x9E3779B97F4A7C15L;
        return KeySpace.mix(random);
    }

    @Override
    public void onSuccess(long replyKeyCount, long bytes) {
        long nowNs = System.nanoTime();
        recorder.record(lane, nowNs - dueNs);
        if (phase.openLoop()) {
            recorder.record(phase.lanes().size(), nowNs - sentNs);
        }
        lastReplyNs = nowNs;
        keyCount += replyKeyCount;
        byteCount += bytes;
        if (replyKeyCount == 0) {
            emptyCount++;
        }
        answered();
    }

    @Override
    public void onFailure(String reason) {
        lastReplyNs = System.nanoTime();
        failed = true;
        run.errors().add(reason);
        answered();
    }

    private void answered() {
        if (state.compareAndSet(STARTING, ANSWERED)) {
            return; // the starting thread continues
        }
        if (!state.compareAndSet(UNDER_WAY, IDLE)) {
            run.errors().add("completed more than once");
        } else if (phase.openLoop()) {
            run.release(this);
        } else if (failed) {
            run.park(this);
        } else {
            drive();
        }
    }

    @Override
    public Object attachment() {
        return attachment;
    }

    @Override
    public void attach(Object newAttachment) {
        attachment = newAttachment;
    }

    long lastReplyNs() {
        return lastReplyNs;
    }

    long keyCount() {
        return keyCount;
    }

    long byteCount() {
        return byteCount;
    }

    long emptyCount() {
        return emptyCount;
    }
}
