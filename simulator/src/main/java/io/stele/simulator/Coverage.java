package io.stele.simulator;

import java.util.ArrayList;
import java.util.List;

/** Counts the situations reached and the work done, in one run or many. */
@SuppressWarnings("EnumOrdinal") // counted at each step, because the counters end with the process
public final class Coverage {
    private final long[] counts = new long[Sometimes.values().length];
    private long runCount;
    private long crashCount;
    private long faultCount;
    private long entryCount;
    private long answerCount;
    private long eventCount;
    private long portCallCount;
    private long stepCount;
    private long simulatedNs;

    public void note(Sometimes situation) {
        counts[situation.ordinal()]++;
    }

    public void run(long steps, long nanos) {
        runCount++;
        stepCount += steps;
        simulatedNs += nanos;
    }

    public void crash() {
        crashCount++;
    }

    public void fault() {
        faultCount++;
    }

    public void portCall() {
        portCallCount++;
    }

    /** A log entry was compared with the reference model. */
    public void entry() {
        entryCount++;
    }

    /** A reply was compared with the reference model. */
    public void answer() {
        answerCount++;
    }

    /** Watch events were compared with the reference model. */
    public void event(int count) {
        eventCount += count;
    }

    public void add(Coverage other) {
        for (int i = 0; i < counts.length; i++) {
            counts[i] += other.counts[i];
        }
        runCount += other.runCount;
        crashCount += other.crashCount;
        faultCount += other.faultCount;
        entryCount += other.entryCount;
        answerCount += other.answerCount;
        eventCount += other.eventCount;
        portCallCount += other.portCallCount;
        stepCount += other.stepCount;
        simulatedNs += other.simulatedNs;
    }

    public long count(Sometimes situation) {
        return counts[situation.ordinal()];
    }

    /** The situations that runs of this scope must reach and did not. */
    public List<Sometimes> never(Sometimes.Scope scope) {
        List<Sometimes> never = new ArrayList<>();
        for (Sometimes situation : Sometimes.values()) {
            if (situation.isIn(scope) && count(situation) == 0) {
                never.add(situation);
            }
        }
        return never;
    }

    public long runCount() {
        return runCount;
    }

    public long crashCount() {
        return crashCount;
    }

    public long faultCount() {
        return faultCount;
    }

    public long entryCount() {
        return entryCount;
    }

    public long answerCount() {
        return answerCount;
    }

    public long eventCount() {
        return eventCount;
    }

    public long portCallCount() {
        return portCallCount;
    }

    public long simulatedNs() {
        return simulatedNs;
    }
}
