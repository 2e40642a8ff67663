package io.stele.perf.fleet;

import io.stele.perf.load.BesideLane;
import io.stele.perf.load.Clock;
import io.stele.perf.load.Companion;
import io.stele.perf.load.Completion;
import io.stele.perf.load.FleetResult;
import io.stele.perf.load.ForwardingClient;
import io.stele.perf.load.GeneratorWatch;
import io.stele.perf.load.LoadClient;
import io.stele.perf.load.LoadKeys;
import io.stele.perf.load.Permit;
import io.stele.perf.load.PhaseResult;
import io.stele.perf.load.Target;
import io.stele.perf.workload.Workload;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A fleet as a part of a workload: it joins, carries the workload's puts, and is counted after each measurement. */
public final class FleetRun implements Companion {
    /** What follows the prefix in the keys that all clients watch. */
    public static final String SHAPE = "shared-\\d+";

    /** The join ends when no client has joined for so long. */
    private static final long STALL_MAX_NS = TimeUnit.SECONDS.toNanos(30);

    private final Workload.Fleet plan;
    private final Duration length;
    private final Target target;
    private final List<String> endpoints;
    private final String prefix;
    private final Clock clock;
    private final long memoryBefore;
    private final Fleet fleet;
    private long memoryAfter;
    private boolean isPart;
    private boolean isJoinLimited;
    private double changeDueSeconds;
    private double reconnectDueSeconds;

    /** The clients begin to join at once. The permit has a lease for each. */
    public FleetRun(
            Workload workload,
            Target target,
            List<String> endpoints,
            String prefix,
            LoadKeys keys,
            Permit permit,
            Clock clock) {
        plan = workload.fleet();
        length = workload.pace().duration();
        this.target = target;
        this.endpoints = endpoints;
        this.prefix = prefix;
        this.clock = clock;
        memoryBefore = memory();
        fleet = new Fleet(plan, target.fleet(), prefix, keys, permit, clock);
    }

    private long memory() {
        long[] each = target.metrics().values().stream()
                .mapToLong(page -> (long) page.value("process_resident_memory_bytes"))
                .filter(bytes -> bytes > 0)
                .toArray();
        return each.length == endpoints.size() ? Arrays.stream(each).sum() : 0;
    }

    /** Waits until all clients have joined, the generator has met a limit, or no more get in. */
    public void awaitJoin() throws InterruptedException {
        GeneratorWatch generator = new GeneratorWatch(clock);
        int joined = 0;
        for (long sinceNs = clock.nanoTime(); joined < plan.clients(); pause()) {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            if (fleet.hasMetLimit() || clock.nanoTime() - sinceNs > STALL_MAX_NS) {
                return;
            }
            int now = fleet.census().joined();
            sinceNs = now > joined ? clock.nanoTime() : sinceNs;
            joined = now;
        }
        generator.onOffered(fleet.nowNs());
        isJoinLimited = generator.wasBusy();
        fleet.onRevision(target.store().revision());
    }

    private void pause() {
        clock.parkUntil(clock.nanoTime() + Fleet.TICK_NS);
    }

    public boolean hasJoined() {
        return fleet.census().joined() == plan.clients();
    }

    /** Returns a client that sends each put through the connection of the key's owner, with its lease. */
    public LoadClient carrying(LoadClient other) {
        return new ForwardingClient() {
            @Override
            public LoadClient next() {
                return other;
            }

            @Override
            public void put(byte[] key, byte[] values, int offset, int length, Completion completion) {
                fleet.put(key, Arrays.copyOfRange(values, offset, offset + length), completion);
            }
        };
    }

    /** They are never reset: whatever happens to a client after it has begun to join counts. */
    @Override
    public List<BesideLane> lanes() {
        return fleet.lanes();
    }

    @Override
    public void begin(boolean hasOthers) {
        isPart = hasOthers;
        memoryAfter = memory();
        changeDueSeconds = 0;
        reconnectDueSeconds = plan.reconnects() ? length.toMillis() / 2e3 : Double.POSITIVE_INFINITY;
    }

    @Override
    public void onSecond(double seconds) {
        if (seconds >= changeDueSeconds) {
            changeDueSeconds += plan.changePeriod().toMillis() / 1e3;
            fleet.change();
        }
        if (seconds >= reconnectDueSeconds) {
            reconnectDueSeconds = Double.POSITIVE_INFINITY;
            fleet.reconnect();
        }
    }

    /**
     * Waits for up to a TTL until all clients are present and have every change. A lease is lost if its client was told
     * so, or if its key is gone.
     */
    @Override
    public PhaseResult addTo(PhaseResult result) {
        boolean isComplete = hasJoined() && !result.isStopped();
        long endNs = clock.nanoTime() + fleet.ttlNs();
        while (isComplete
                && !isSettled()
                && clock.nanoTime() < endNs
                && !Thread.currentThread().isInterrupted()) {
            pause();
        }
        Fleet.Census census = fleet.census();
        long missingKeys = isComplete
                ? plan.clients()
                        - target.store()
                                .keys(prefix + '0', prefix + (char) ('9' + 1), plan.clients())
                                .size()
                : 0;
        if (result.isStopped()) {
            return result;
        }
        Fleet.Troubles troubles = fleet.takeTroubles();
        return result.withErrors(troubles.errors())
                .withInvalid(troubles.limit() == null ? List.of() : List.of(troubles.limit()))
                .withFleet(new FleetResult(
                        plan.clients(),
                        census.joined(),
                        census.joined() - census.present(),
                        Math.max(troubles.lostLeases(), missingKeys),
                        troubles.retries(),
                        memoryBefore,
                        memoryAfter,
                        isPart,
                        isJoinLimited,
                        troubles.limit()));
    }

    private boolean isSettled() {
        Fleet.Census census = fleet.census();
        return census.present() == plan.clients() && census.missingEvents() == 0;
    }

    @Override
    public void close() {
        fleet.close();
    }
}
