package io.stele.perf.load;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/** Connections to one target, and phases of load run over them one after the other. */
public final class LoadRunner implements AutoCloseable {
    private static final long CONNECT_MAX_MS = 5_000;
    private static final long ANSWER_MAX_MS = 30_000;

    private final List<LoadClient> loadClients = new ArrayList<>();

    /** The mod revisions that {@link Operation#CAS} has seen, by the number of the key. */
    private final Map<Long, Long> revisions = new ConcurrentHashMap<>();

    private final Clock clock;
    private final Permit permit;

    /** For servers that the benchmark has started. */
    public LoadRunner(Target target, int connections) {
        this(target::connect, connections, new SystemClock(), Permit.UNLIMITED);
    }

    public LoadRunner(Supplier<LoadClient> connector, int connections, Clock clock, Permit permit) {
        this.clock = clock;
        this.permit = permit;
        try {
            for (int i = 0; i < connections; i++) {
                loadClients.add(connector.get());
            }
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    /** Runs a phase to its end. Throws if it is interrupted or out of space. */
    public PhaseResult run(Phase phase, PhaseListener listener) throws InterruptedException {
        PhaseResult result = measure(phase, listener);
        if (result.earlyStop() == EarlyStop.INTERRUPTED) {
            throw new InterruptedException();
        }
        if (result.isStopped()) {
            throw new BenchException(
                    EarlyStop.OUT_OF_SPACE.text() + ": set a rate, a shorter warm-up or smaller values");
        }
        return result;
    }

    /** Runs a phase, and returns what it has measured even if it is stopped. */
    public PhaseResult measure(Phase phase, PhaseListener listener) {
        IntFunction<Slot.Requests> requests =
                slot -> new MixRequests(phase, slot, loadClients.get(slot % loadClients.size()), permit, revisions);
        Ledger.Listener seconds = (sample, completed, lanes) -> listener.onSecond(phase, sample, completed, lanes);
        return new PhaseRun(phase.schedule(), phase.mix(), requests, clock, permit, seconds).run();
    }

    /** The number of keys that exist already. */
    public long count(LoadKeys keys) {
        return ask(reply -> loadClients.get(0).count(keys.from(), keys.to(), reply));
    }

    /** Opens what a first request would open, so that no run pays for it. */
    public void connect(LoadKeys keys) {
        long endNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(CONNECT_MAX_MS);
        for (LoadClient loadClient : loadClients) {
            while (!answers(loadClient, keys, endNs)) {
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
            }
        }
    }

    private static boolean answers(LoadClient loadClient, LoadKeys keys, long endNs) {
        try {
            ask(reply -> loadClient.get(keys.newKey(), true, reply));
            return true;
        } catch (BenchException e) {
            if (System.nanoTime() < endNs && !Thread.currentThread().isInterrupted()) {
                return false;
            }
            throw e;
        }
    }

    private static long ask(Consumer<Completion> call) {
        try {
            return Completion.future(call).get(ANSWER_MAX_MS, TimeUnit.MILLISECONDS);
        } catch (TimeoutException | ExecutionException e) {
            throw new BenchException(Reason.of(e), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new BenchException(Reason.of(e), e);
        }
    }

    @Override
    public void close() {
        loadClients.forEach(LoadClient::close);
    }
}
