package io.stele.simulator.recipes;

import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Virtual time, the seed's randomness, and the first violation. A call that blocks runs the events meanwhile. */
final class Events {
    static final long MS = 1_000_000;
    static final long SECOND = 1000 * MS;

    private static final long END_NS = 300 * SECOND;
    private static final boolean IS_TRACED = Boolean.getBoolean("trace");

    /** A task and its time. Ties keep the order of submission. */
    static final class Event implements Comparable<Event> {
        private final long atNs;
        private final long order;
        Runnable task;

        private Event(long atNs, long order, Runnable task) {
            this.atNs = atNs;
            this.order = order;
            this.task = task;
        }

        @Override
        public int compareTo(Event other) {
            return atNs == other.atNs ? Long.compare(order, other.order) : Long.compare(atNs, other.atNs);
        }
    }

    final SplittableRandom random;
    private final PriorityQueue<Event> queue = new PriorityQueue<>();
    private final StringBuilder trace = new StringBuilder();
    private long nowNs;
    private long count;
    private long hash;
    private AssertionError violation;

    Events(long seed) {
        random = new SplittableRandom(seed);
    }

    /** Each reading is later than the last, as on a real clock. */
    long now() {
        return ++nowNs;
    }

    Event at(long atNs, Runnable task) {
        Event event = new Event(Math.max(atNs, nowNs), count++, task);
        queue.add(event);
        return event;
    }

    void after(long delayNs, Runnable task) {
        at(nowNs + delayNs, task);
    }

    CompletableFuture<Void> sleep(long durationNs) {
        CompletableFuture<Void> passed = new CompletableFuture<>();
        after(durationNs, () -> passed.complete(null));
        return passed;
    }

    /** A duration below the limit, as often a hundredth or a tenth of it as the whole. */
    long duration(long limitNs) {
        return random.nextLong(1 + (limitNs >> (3 * random.nextInt(4))));
    }

    boolean oneIn(int n) {
        return random.nextInt(n) == 0;
    }

    void runUntil(BooleanSupplier isReached) {
        while (violation == null && !isReached.getAsBoolean()) {
            Event event = queue.poll();
            check(nowNs < END_NS, "liveness", () -> "a blocking call never returns");
            nowNs = Math.max(nowNs, event.atNs);
            hash = 31 * hash + nowNs;
            if (event.task != null) {
                event.task.run();
            }
        }
        if (violation != null) {
            throw violation;
        }
    }

    /** Runs until the condition holds, for at most this long. Returns whether it holds. */
    boolean runUntil(BooleanSupplier isReached, long limitNs) {
        long deadlineNs = nowNs + limitNs;
        at(deadlineNs, () -> {});
        runUntil(() -> nowNs >= deadlineNs || isReached.getAsBoolean());
        return isReached.getAsBoolean();
    }

    /** Records a violation instead of throwing it, because a future's stage would swallow it. */
    void check(boolean holds, String rule, Supplier<String> details) {
        if (!holds && violation == null) {
            violation = new AssertionError(rule + ": " + details.get() + ", at " + nowNs / MS + " ms" + trace);
        }
    }

    void log(Supplier<String> line) {
        if (IS_TRACED) {
            trace.append('\n').append(nowNs / 1000).append(" us ").append(line.get());
        }
    }

    /** Identifies the run: two runs of a seed must agree. */
    long hash() {
        return hash;
    }
}
