package io.stele.perf.load;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/**
 * Applies the rules of a {@link PhaseRun} to a run that has its own loops. An interrupt or the quota stops the run,
 * which can then report what it has, and a {@link GeneratorWatch} validates each measurement. Only the run's thread
 * calls it.
 */
public final class Supervisor {
    /** A part of a run. */
    @FunctionalInterface
    public interface Work {
        void run() throws InterruptedException;
    }

    private static final class OutOfSpaceException extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    private final Clock clock;
    private final Permit permit;
    private final boolean ownsServers;
    private final AtomicInteger outstanding = new AtomicInteger();
    private final Recorder service = Histograms.recorder();
    private final List<String> invalid = new ArrayList<>();
    private int unanswered;
    private boolean isStopped;

    /** In real time, and without a quota. */
    public Supervisor() {
        this(new SystemClock(), Permit.UNLIMITED, false);
    }

    /** A signal also ends the servers that a run owns, so an interrupted run expects no more replies from them. */
    public Supervisor(Clock clock, Permit permit, boolean ownsServers) {
        this.clock = clock;
        this.permit = permit;
        this.ownsServers = ownsServers;
    }

    /** Does the work until the run stops, and clears an interrupt. Failures pass through. */
    public void run(Work work) {
        if (isStopped) {
            return;
        }
        try {
            work.run();
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
        } catch (InterruptedException e) {
            stop(PhaseResult.INTERRUPTED, !ownsServers);
        } catch (OutOfSpaceException e) {
            stop(PhaseResult.OUT_OF_SPACE, true);
        }
    }

    /** A request counts as unanswered only when it has had a whole timeout. */
    private void stop(String reason, boolean expectsReplies) {
        isStopped = true;
        invalid.add(0, reason + "; its checks are incomplete");
        if (expectsReplies) {
            long sinceNs = clock.nanoTime();
            while (outstanding.get() > 0 && clock.nanoTime() - sinceNs < Phase.TIMEOUT_NS) {
                clock.parkUntil(clock.nanoTime() + PhaseRun.TICK_NS);
            }
            unanswered = outstanding.get();
        }
    }

    /**
     * Within {@link #run}: does work whose figures are reported, and watches the generator meanwhile.
     *
     * @param rate the requests per second that the work offers, or 0 for a closed loop
     * @param slots its limit of outstanding requests
     */
    public void measure(String name, long rate, int slots, Work work) throws InterruptedException {
        GeneratorWatch generator = new GeneratorWatch(clock);
        service.reset();
        long beginNs = clock.nanoTime();
        AtomicLong lookedNs = new AtomicLong(beginNs);
        Runnable look = () -> {
            long nowNs = clock.nanoTime();
            generator.onAwake(nowNs - lookedNs.getAndSet(nowNs) - PhaseRun.TICK_NS);
        };
        Clock.Repetition looks = clock.every(PhaseRun.TICK_NS, look);
        try (looks) {
            work.run();
        } finally {
            look.run();
            long elapsedNs = clock.nanoTime() - beginNs;
            generator.onOffered(elapsedNs);
            Histogram times = service.getIntervalHistogram();
            double seconds = elapsedNs / 1e9;
            boolean isBehind = PhaseResult.isBehind(times.getTotalCount(), rate, seconds, times);
            generator
                    .reasons(rate, slots, seconds, isBehind, times)
                    .forEach(reason -> invalid.add(name + ": " + reason));
        }
    }

    /** Within {@link #run}: sends a request that adds so many bytes to the store, or stops the run at the quota. */
    public <T> CompletableFuture<T> send(long bytes, Supplier<CompletableFuture<T>> request) {
        Runnable onEnded = admit(bytes);
        return request.get().whenComplete((reply, thrown) -> onEnded.run());
    }

    /** Like {@link #send}, but the caller sends the request. Any thread runs the result when the request has ended. */
    public Runnable admit(long bytes) {
        if (bytes > 0 && !permit.tryWrite(bytes)) {
            throw new OutOfSpaceException();
        }
        outstanding.incrementAndGet();
        long sentNs = clock.nanoTime();
        return () -> {
            service.recordValue(Histograms.clamped(clock.nanoTime() - sentNs));
            if (bytes > 0) {
                permit.onWritten(bytes);
            }
            outstanding.decrementAndGet();
        };
    }

    /** Whether the run ended before its time. What it has not seen by then is not lost. */
    public boolean isStopped() {
        return isStopped;
    }

    /** The reasons why the figures do not describe the server. */
    public List<String> invalid() {
        return List.copyOf(invalid);
    }

    /** The failures that the stop has kept the run from seeing. */
    public List<String> violations() {
        return unanswered == 0
                ? List.of()
                : List.of(unanswered + " requests had no reply for " + TimeUnit.NANOSECONDS.toSeconds(Phase.TIMEOUT_NS)
                        + " s");
    }
}
