package io.stele.perf.load;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Runs the loads of a check on the engine, one after the other. An interrupt or the quota stops the run, which can then
 * report what it has. Only the run's thread calls it.
 */
public final class Supervisor {
    private static final Mix ONE_LANE = Mix.of(Operation.PUT);

    /** A part of a run. */
    @FunctionalInterface
    public interface Work {
        void run() throws IOException, InterruptedException;
    }

    /** Starts a numbered request, on any thread and without blocking. */
    @FunctionalInterface
    public interface Request {
        CompletableFuture<?> send(long number, long dueNs);
    }

    /** Requests that each add so many bytes to the store. The first that fails ends the run with the complaint. */
    public record Load(long bytes, String complaint, Request request) {}

    private static final class OutOfSpaceException extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    private final Clock clock;
    private final Permit permit;
    private final boolean ownsServers;
    private final AtomicInteger outstanding = new AtomicInteger();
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
            stop(EarlyStop.INTERRUPTED, !ownsServers);
        } catch (OutOfSpaceException e) {
            stop(EarlyStop.OUT_OF_SPACE, true);
        } catch (IOException e) {
            throw new BenchException(e.toString(), e);
        }
    }

    /** A request counts as unanswered only when it has had a whole timeout. */
    private void stop(EarlyStop cause, boolean expectsReplies) {
        isStopped = true;
        invalid.add(0, cause.text() + "; its checks are incomplete");
        if (expectsReplies) {
            long sinceNs = clock.nanoTime();
            while (outstanding.get() > 0 && clock.nanoTime() - sinceNs < Phase.TIMEOUT_NS) {
                clock.parkUntil(clock.nanoTime() + PhaseRun.TICK_NS);
            }
            unanswered = outstanding.get();
        }
    }

    /** Runs a load, and does not judge the generator. */
    public PhaseResult offer(Schedule schedule, Load load) throws InterruptedException {
        Sender sender = new Sender(load);
        Ledger.Listener unheard = (sample, completed, lanes) -> {};
        PhaseResult result =
                new PhaseRun(schedule.orUntil(sender.failed), ONE_LANE, slot -> sender, clock, permit, unheard).run();
        if (result.earlyStop() == EarlyStop.INTERRUPTED) {
            throw new InterruptedException();
        }
        if (result.isStopped() && !sender.failed.isDone()) {
            throw new OutOfSpaceException();
        }
        if (result.errorCount() > 0
                || (result.counts().operations() < schedule.total()
                        && !schedule.isOver().getAsBoolean())) {
            throw new BenchException(load.complaint + ": " + sender.failed.getNow("no reply in time"));
        }
        return result;
    }

    /** Runs a load whose figures are reported, and notes whether they describe the generator instead. */
    public PhaseResult measure(String name, Schedule schedule, Load load) throws InterruptedException {
        PhaseResult result = offer(schedule, load);
        result.invalid().forEach(reason -> invalid.add(name + ": " + reason));
        return result;
    }

    /** Does timed work that offers no load, and notes whether this process was paused meanwhile. */
    public void observe(String name, Work work) throws IOException, InterruptedException {
        GeneratorWatch generator = new GeneratorWatch(clock);
        long beginNs = clock.nanoTime();
        AtomicLong lookedNs = new AtomicLong(beginNs);
        Runnable look = () -> {
            long nowNs = clock.nanoTime();
            generator.onAwake(nowNs - lookedNs.getAndSet(nowNs) - PhaseRun.TICK_NS);
        };
        Clock.Repetition looks = clock.every(PhaseRun.TICK_NS, look);
        try (looks) {
            work.run();
        }
        look.run();
        generator
                .reasons(0, 1, (clock.nanoTime() - beginNs) / 1e9, false, Histograms.empty())
                .forEach(reason -> invalid.add(name + ": " + reason));
    }

    /** The figures so far are not reported, so it does not matter whether they were valid. */
    public void endWarmUp() {
        if (!isStopped) {
            invalid.clear();
        }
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

    private final class Sender implements Slot.Requests {
        private final CompletableFuture<String> failed = new CompletableFuture<>();
        private final Load load;

        Sender(Load load) {
            this.load = load;
        }

        @Override
        public int choose(long ticket) {
            return 0;
        }

        @Override
        public long storedBytes() {
            return load.bytes;
        }

        @Override
        public void send(long ticket, long lateNs, Completion completion) {
            outstanding.incrementAndGet();
            var unused = CompletableFuture.completedFuture(clock.nanoTime() - lateNs)
                    .thenCompose(dueNs -> load.request.send(ticket, dueNs))
                    .whenComplete((reply, thrown) -> {
                        outstanding.decrementAndGet();
                        if (thrown == null) {
                            completion.onSuccess(1, 0);
                        } else {
                            failed.complete(Reason.of(thrown));
                            completion.onFailure(Reason.of(thrown));
                        }
                    });
        }
    }
}
