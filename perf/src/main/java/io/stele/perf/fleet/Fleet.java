package io.stele.perf.fleet;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.stele.client.Bytes;
import io.stele.perf.load.BesideLane;
import io.stele.perf.load.Clock;
import io.stele.perf.load.Completion;
import io.stele.perf.load.ErrorTally;
import io.stele.perf.load.FleetDialer;
import io.stele.perf.load.LoadKeys;
import io.stele.perf.load.Permit;
import io.stele.perf.load.Store;
import io.stele.perf.workload.Workload;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;

/** The clients of a fleet, and the one timer thread that runs them. Network threads post their replies to it. */
final class Fleet implements AutoCloseable {
    static final long TICK_NS = TimeUnit.MILLISECONDS.toNanos(5);

    /** So many clients join at a time. When they come back after a failure, nothing limits them. */
    private static final int JOINING_MAX = 64;

    private static final long PROBE_NS = TimeUnit.SECONDS.toNanos(1);

    private record Timer(long dueNs, Runnable task) {}

    /** How many clients have ever been present, and how many are now. */
    record Census(int joined, int present, long missingEvents) {}

    /** What went wrong since the last one. {@code limit} is one of the generator's host, or null. */
    record Troubles(long lostLeases, Map<String, Long> retries, Map<String, Long> errors, String limit) {}

    private final BesideLane joins = new BesideLane(Workload.JOIN_LANE);
    private final BesideLane rejoins = new BesideLane(Workload.REJOIN_LANE);
    private final BesideLane events = new BesideLane(Workload.WATCH_LANE);
    private final BesideLane renewals = new BesideLane(Workload.KEEP_ALIVE_LANE);
    private final Changes changes = new Changes(events);
    private final Queue<Runnable> posted = new ConcurrentLinkedQueue<>();
    private final Queue<Timer> timers = new PriorityQueue<>(Comparator.comparingLong(Timer::dueNs));
    private final Queue<Timer> dials = new ArrayDeque<>();
    private final List<FleetClient> clients = new ArrayList<>();
    private final Workload.Fleet plan;
    private final FleetDialer dialer;
    private final String prefix;
    private final LoadKeys keys;
    private final Permit permit;
    private final Clock clock;
    private final SplittableRandom random;
    private final long beginNs;
    private final Clock.Repetition ticks;
    private ErrorTally retries = new ErrorTally();
    private ErrorTally errors = new ErrorTally();
    private int startedCount;
    private int joinedCount;
    private int presentCount;
    private long probeDueNs;
    private String limit;

    /** The clients begin to join at once. Owns the dialer. */
    Fleet(Workload.Fleet plan, FleetDialer dialer, String prefix, LoadKeys keys, Permit permit, Clock clock) {
        this.plan = plan;
        this.dialer = dialer;
        this.prefix = prefix;
        this.keys = keys;
        this.permit = permit;
        this.clock = clock;
        random = new SplittableRandom(prefix.hashCode()); // each generator has its own prefix
        for (int i = 0; i < plan.clients(); i++) {
            clients.add(new FleetClient(this, i));
        }
        limit = GeneratorHost.lacksDescriptors((long) plan.clients() * dialer.socketsPerClient())
                .orElse(null);
        beginNs = clock.nanoTime();
        ticks = clock.every(TICK_NS, this::tick);
    }

    /** Replies and keep-alives go first, and dials take what is left of the tick. */
    private synchronized void tick() {
        for (int count = posted.size(); count > 0; count--) {
            posted.remove().run();
        }
        for (long nowNs = nowNs(); !timers.isEmpty() && timers.peek().dueNs <= nowNs; ) {
            run(timers.remove());
        }
        while (limit == null && startedCount < Math.min(clients.size(), joinedCount + JOINING_MAX)) {
            dialSoon(clients.get(startedCount++)::dial);
        }
        for (long endNs = nowNs() + TICK_NS; !dials.isEmpty() && nowNs() < endNs; ) {
            run(dials.remove());
        }
    }

    private void run(Timer timer) {
        if (limit == null && nowNs() - timer.dueNs > ttlNs() / FleetClient.RENEWALS_PER_TTL) {
            limit = "the generator's CPU was the limit, and its clients ran late by over a third of the TTL"
                    + GeneratorHost.ADVICE;
        }
        timer.task.run();
    }

    /** Any thread may call it. */
    void post(Runnable task) {
        posted.add(task);
    }

    void after(long delayNs, Runnable task) {
        timers.add(new Timer(nowNs() + delayNs, task));
    }

    void dialSoon(Runnable dial) {
        dials.add(new Timer(nowNs(), dial));
    }

    void onPresent(boolean isBack, long awaySinceNs) {
        presentCount++;
        if (isBack) {
            rejoins.record(nowNs() - awaySinceNs);
        } else {
            joinedCount++;
            joins.record(nowNs());
        }
    }

    void onAway() {
        presentCount--;
    }

    /** Any thread may call it. */
    void onRenewal(long sentNs) {
        renewals.record(nowNs() - sentNs);
    }

    void onFailure(String reason) {
        retries.add(reason);
        if (limit == null && nowNs() >= probeDueNs) {
            limit = GeneratorHost.cannotDial(dialer.endpoints()).orElse(null);
            probeDueNs = nowNs() + PROBE_NS;
        }
    }

    /** Writes a client's key through its own connection. Any thread may call it. */
    void put(byte[] key, byte[] value, Completion completion) {
        int number = Integer.parseInt(new String(key, UTF_8).substring(prefix.length()));
        clients.get(number).put(key, value, lease(number), completion);
    }

    /** One of the clients changes the key that all watch. */
    synchronized void change() {
        clients.stream()
                .filter(FleetClient::isPresent)
                .findFirst()
                .orElse(clients.get(0))
                .put(
                        sharedKey(0).toArray(),
                        changes.next(clients.size(), nowNs()),
                        0,
                        Completion.of(written -> {}, reason -> post(() -> errors.add("a change failed: " + reason))));
    }

    /** Every client closes its connection, and opens another within the first backoff. */
    synchronized void reconnect() {
        clients.stream().filter(FleetClient::isPresent).forEach(client -> client.leave(true));
    }

    /** From now on, a watch resumes where it ended. */
    synchronized void onRevision(long revision) {
        changes.onRevision(revision);
    }

    synchronized Census census() {
        return new Census(joinedCount, presentCount, changes.missing());
    }

    synchronized boolean hasMetLimit() {
        return limit != null;
    }

    /** Gives up the events that are missing. */
    synchronized Troubles takeTroubles() {
        if (changes.missing() > 0) {
            errors.add("a change did not reach a client", changes.missing());
            clients.forEach(FleetClient::giveUpChanges);
        }
        var troubles = new Troubles(
                clients.stream().filter(FleetClient::takeLoss).count(), retries.reasons(), errors.reasons(), limit);
        retries = new ErrorTally();
        errors = new ErrorTally();
        return troubles;
    }

    List<BesideLane> lanes() {
        return List.of(joins, rejoins, events, renewals);
    }

    Workload.Fleet plan() {
        return plan;
    }

    FleetDialer dialer() {
        return dialer;
    }

    Changes changes() {
        return changes;
    }

    /** The time since the clients began to join. */
    long nowNs() {
        return clock.nanoTime() - beginNs;
    }

    long ttlNs() {
        return TimeUnit.SECONDS.toNanos(plan.ttlSeconds());
    }

    long random(long bound) {
        return random.nextLong(bound);
    }

    long lease(int number) {
        return permit.lease(number);
    }

    byte[] key(int number) {
        byte[] key = keys.newKey();
        keys.number(key, number);
        return key;
    }

    Bytes sharedKey(int number) {
        return Bytes.of(prefix + "shared-" + number);
    }

    @Override
    public void close() {
        try (dialer) {
            try {
                ticks.close();
            } finally {
                Store.await(CompletableFuture.allOf(
                        clients.stream().map(FleetClient::close).toArray(CompletableFuture<?>[]::new)));
            }
        }
    }
}
