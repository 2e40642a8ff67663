package io.stele.perf.load;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/** Connections to one target, and phases of load run over them one after the other. */
public final class LoadRunner implements AutoCloseable {
    private static final long CONNECT_MAX_MS = 5_000;
    private static final long ANSWER_MAX_MS = 30_000;

    private final List<LoadClient> loadClients = new ArrayList<>();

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
        if (result.invalid().contains(PhaseResult.INTERRUPTED)) {
            throw new InterruptedException();
        }
        if (result.isStopped()) {
            throw new BenchException(PhaseResult.OUT_OF_SPACE + ": set a rate, a shorter warm-up or smaller values");
        }
        return result;
    }

    /** Runs a phase, and returns what it has measured even if it is stopped. */
    public PhaseResult measure(Phase phase, PhaseListener listener) {
        return new PhaseRun(phase, loadClients, clock, permit, listener).run();
    }

    /** The number of keys that exist already. */
    public long count(LoadKeys keys) {
        Await reply = new Await();
        loadClients.get(0).count(keys.from(), keys.to(), reply);
        return reply.keyCount(ANSWER_MAX_MS);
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
        Await reply = new Await();
        loadClient.get(keys.newKey(), true, reply);
        try {
            reply.keyCount(ANSWER_MAX_MS);
            return true;
        } catch (BenchException e) {
            if (System.nanoTime() < endNs && !Thread.currentThread().isInterrupted()) {
                return false;
            }
            throw e;
        }
    }

    @Override
    public void close() {
        loadClients.forEach(LoadClient::close);
    }
}
