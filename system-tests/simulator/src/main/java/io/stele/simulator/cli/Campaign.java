package io.stele.simulator.cli;

import io.stele.simulator.Coverage;
import io.stele.simulator.Coverage.Total;
import io.stele.simulator.Goal;
import io.stele.simulator.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Runs many seeds on several threads, until the last one or the time limit. A violation does not end it. */
final class Campaign {
    private static final long REPORT_S_MAX = 60;
    private static final long PROGRESS_NS = 1_000_000_000L;
    private static final long PROGRESS_WITHOUT_TERMINAL_NS = 30_000_000_000L;

    private final int threadCount;
    private final long durationNsMax;
    private final Coverage total = new Coverage();
    private final AtomicLong next = new AtomicLong();
    private final CountDownLatch reported = new CountDownLatch(1);

    /** How to replay each run that violated a check, by its number. Guarded by {@code total}. */
    private final SortedMap<Long, String> violations = new TreeMap<>();

    private volatile RuntimeException failure;
    private volatile boolean isStopped;

    Campaign(int threadCount, long durationNsMax) {
        this.threadCount = Math.max(1, threadCount);
        this.durationNsMax = durationNsMax;
    }

    /** Runs the numbers from {@code first} to {@code last}; returns the exit code. It also reports after a signal. */
    int run(Series series, long first, long last) throws InterruptedException {
        Thread hook = new Thread(this::stopEarly, "runs-stop");
        Runtime.getRuntime().addShutdownHook(hook);
        long startNs = System.nanoTime();
        next.set(first);
        List<Thread> threads = new ArrayList<>();
        for (int i = 0; i < threadCount; i++) {
            Thread thread = new Thread(() -> work(last, series, startNs), "runs-" + i);
            thread.start();
            threads.add(thread);
        }
        List<Goal> missed;
        try {
            watch(threads, first, last, series.what(), startNs);
            double seconds = (System.nanoTime() - startNs) / 1e9;
            long done = Math.min(next.get(), last == Long.MAX_VALUE ? last : last + 1) - 1;
            Report.printReached(series.goals(), total);
            missed = series.isRandom() ? series.goals().missed(total) : List.of();
            List<Goal> excused = new ArrayList<>(series.goals().unreached(total));
            excused.removeAll(missed);
            Report.printGoals("not reached, and not required of these runs:", excused);
            Report.printTotal(series, first, done, total, violations.size(), seconds);
            Report.printGoals("NEVER REACHED, although " + total.count(Total.RUNS) + " runs must reach them:", missed);
            if (!violations.isEmpty()) {
                System.out.println(violations.size() + " of " + total.count(Total.RUNS) + " runs violated a check:");
                violations.values().forEach(line -> System.out.println("  " + line));
            }
        } finally {
            reported.countDown();
        }
        if (failure != null) {
            throw new IllegalStateException("the simulator itself failed", failure);
        }
        return violations.isEmpty() && missed.isEmpty() ? 0 : 1;
    }

    /** On SIGINT and SIGTERM: finishes the current runs and starts no more. */
    private void stopEarly() {
        isStopped = true;
        try {
            reported.await(REPORT_S_MAX, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void work(long last, Series series, long startNs) {
        while (failure == null && !isStopped && System.nanoTime() - startNs < durationNsMax) {
            long number = next.getAndIncrement();
            if (number > last) {
                return;
            }
            Verdict verdict;
            try {
                verdict = series.run().apply(number);
            } catch (RuntimeException | AssertionError e) {
                failure = new IllegalStateException("number " + number, e);
                return;
            }
            synchronized (total) {
                total.add(verdict.coverage());
                if (!verdict.passed()) {
                    String replay = series.replay().apply(number);
                    Report.violation(verdict, replay);
                    violations.put(number, verdict.violation().check() + ": " + replay);
                }
            }
        }
    }

    private void watch(List<Thread> threads, long first, long last, String what, long startNs)
            throws InterruptedException {
        boolean hasTerminal = Boolean.getBoolean(
                "stele.sim.terminal"); // set by the launcher, because Java 17 cannot detect a terminal on stderr
        long everyNs = hasTerminal ? PROGRESS_NS : PROGRESS_WITHOUT_TERMINAL_NS;
        long lastNs = startNs;
        for (Thread thread : threads) {
            while (thread.isAlive()) {
                thread.join(100);
                if (System.nanoTime() - lastNs >= everyNs) {
                    lastNs = System.nanoTime();
                    progress(first, last, what, (lastNs - startNs) / 1e9, hasTerminal);
                }
            }
        }
        if (hasTerminal) {
            System.err.print("\r\033[K");
        }
    }

    private void progress(long first, long last, String what, double seconds, boolean hasTerminal) {
        String line;
        synchronized (total) {
            String of = last == Long.MAX_VALUE ? "" : " of " + (last - first + 1);
            line = String.format(
                    Locale.ROOT,
                    "%,d%s %ss  %.0f s  %.2f h simulated  %,d entries, %,d replies, %,d events checked"
                            + "  %,d crashes  %d violations",
                    total.count(Total.RUNS),
                    of,
                    what,
                    seconds,
                    total.count(Total.SIMULATED_NS) / 3.6e12,
                    total.count(Total.ENTRIES),
                    total.count(Total.ANSWERS),
                    total.count(Total.EVENTS),
                    total.count(Total.CRASHES),
                    violations.size());
        }
        System.err.print(hasTerminal ? "\r\033[K" + line : line + System.lineSeparator());
        System.err.flush();
    }
}
