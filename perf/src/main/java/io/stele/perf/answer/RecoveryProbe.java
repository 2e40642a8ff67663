package io.stele.perf.answer;

import io.stele.perf.load.Clock;
import io.stele.perf.load.LoadRunner;
import io.stele.perf.load.Mix;
import io.stele.perf.load.Operation;
import io.stele.perf.load.Overload;
import io.stele.perf.load.Phase;
import io.stele.perf.load.PhaseListener;
import io.stele.perf.load.PhaseResult;
import java.util.concurrent.TimeUnit;

/** Finds out how long a cluster needs after a load that it did not keep up with. */
record RecoveryProbe(LoadRunner runner, int connections, long timeoutNs, Clock clock) {
    private static final long WAIT_MAX_MS = TimeUnit.MINUTES.toMillis(1);
    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(100);

    /** Sends each kind of operation once for each connection, until all of them succeed in time. */
    PhaseResult addTo(PhaseResult result, Phase load) {
        long loadEndMs = result.startedAtMs() + (long) (1e3 * (double) load.planned() / (double) load.rate());
        long giveUpMs = clock.epochMs() + WAIT_MAX_MS;
        boolean hasRecovered = true;
        for (Operation operation : load.mix().operations()) {
            Phase probe = load.once(Mix.of(operation), connections);
            while (hasRecovered) {
                PhaseResult replies = runner.measure(probe, PhaseListener.NONE);
                if (replies.isStopped()) {
                    return result.withInvalid(replies.invalid());
                }
                if (replies.succeededWithin(timeoutNs) == connections) {
                    break;
                }
                hasRecovered = clock.epochMs() < giveUpMs;
                clock.parkUntil(clock.nanoTime() + PAUSE_NS);
            }
        }
        long recoveryNs = TimeUnit.MILLISECONDS.toNanos(Math.max(0, clock.epochMs() - loadEndMs));
        return result.withOverload(
                new Overload(timeoutNs, result.succeededWithin(timeoutNs), recoveryNs, hasRecovered));
    }
}
