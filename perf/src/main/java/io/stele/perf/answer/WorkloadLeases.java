package io.stele.perf.answer;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.stele.perf.guard.Reservation;
import io.stele.perf.load.BesideLane;
import io.stele.perf.load.Clock;
import io.stele.perf.load.Companion;
import io.stele.perf.load.Completion;
import io.stele.perf.load.ErrorTally;
import io.stele.perf.load.LoadClient;
import io.stele.perf.load.Phase;
import io.stele.perf.load.PhaseResult;
import io.stele.perf.load.Store;
import io.stele.perf.load.Target;
import io.stele.perf.workload.Workload;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** A workload's leases. Each has a key and is renewed three times per TTL, at evenly spread times. */
final class WorkloadLeases implements Companion {
    static final String SHAPE = "lease-\\d+";

    private static final int RENEWALS_PER_TTL = 3;
    private static final int GRANTS_MAX = 64;
    private static final long TICK_NS = TimeUnit.MILLISECONDS.toNanos(10);

    private final Workload.Leases leases;
    private final Store store;
    private final LoadClient loadClient;
    private final Reservation reservation;
    private final Clock clock;
    private final long beginNs;
    private final Clock.Repetition ticks;
    private final BesideLane latencies = new BesideLane(Workload.KEEP_ALIVE_LANE);

    /** When each unanswered keep-alive was sent. A lease has one at most. */
    private final Map<Integer, Long> unanswered = new ConcurrentHashMap<>();

    private volatile ErrorTally errors = new ErrorTally();
    private volatile int grantedCount;
    private long turn;

    WorkloadLeases(Workload.Leases leases, Target target, Reservation reservation, Clock clock) {
        this.leases = leases;
        this.reservation = reservation;
        this.clock = clock;
        store = target.store();
        loadClient = target.connect();
        beginNs = clock.nanoTime();
        ticks = clock.every(TICK_NS, this::renewDue);
    }

    void grantAll() throws InterruptedException {
        for (int from = 0; from < leases.count(); from += GRANTS_MAX) {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            int to = Math.min(leases.count(), from + GRANTS_MAX);
            Store.await(CompletableFuture.allOf(
                    IntStream.range(from, to).mapToObj(this::grant).toArray(CompletableFuture<?>[]::new)));
            grantedCount = to;
        }
    }

    private CompletableFuture<Long> grant(int number) {
        byte[] key = (reservation.prefix() + "lease-" + number).getBytes(UTF_8);
        return store.grant(reservation.lease(number), leases.ttlSeconds())
                .thenCompose(
                        granted -> Completion.future(done -> loadClient.create(key, reservation.lease(number), done))
                                .orTimeout(Phase.TIMEOUT_NS, TimeUnit.NANOSECONDS));
    }

    private void renewDue() {
        double rounds = (clock.nanoTime() - beginNs) / 1e9 / leases.ttlSeconds() * RENEWALS_PER_TTL;
        for (long due = (long) (rounds * leases.count()); turn < due; turn++) {
            int number = (int) (turn % leases.count());
            if (number < grantedCount && unanswered.putIfAbsent(number, clock.nanoTime()) == null) {
                loadClient.keepAlive(
                        reservation.lease(number),
                        Completion.of(
                                alive -> end(number, alive > 0 ? null : "the lease has expired"),
                                reason -> end(number, reason)));
            }
        }
    }

    /** The failure is null for a success. */
    private void end(int number, String failure) {
        Long sentNs = unanswered.remove(number);
        if (sentNs != null) {
            latencies.record(Math.max(clock.nanoTime() - sentNs, failure == null ? 0 : Phase.TIMEOUT_NS));
            if (failure != null) {
                errors.add("keep-alive: " + failure);
            }
        }
    }

    @Override
    public List<BesideLane> lanes() {
        return List.of(latencies);
    }

    @Override
    public void begin(boolean hasOthers) {
        latencies.reset();
        errors = new ErrorTally();
    }

    /** Waits for the keep-alives that were sent during the phase. */
    @Override
    public PhaseResult addTo(PhaseResult result) {
        Map.copyOf(unanswered).forEach((number, sentNs) -> {
            while (sentNs.equals(unanswered.get(number))) {
                if (clock.nanoTime() - sentNs >= Phase.TIMEOUT_NS) {
                    end(number, "no reply");
                } else {
                    clock.parkUntil(clock.nanoTime() + TICK_NS);
                }
            }
        });
        return result.withErrors(errors.reasons());
    }

    @Override
    public void close() {
        try (loadClient) {
            ticks.close();
        }
    }
}
