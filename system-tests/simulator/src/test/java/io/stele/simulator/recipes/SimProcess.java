package io.stele.simulator.recipes;

import static io.stele.simulator.recipes.Events.MS;

import io.stele.client.SimulatedContext;
import io.stele.client.SteleClient;
import io.stele.client.etcd.SimulatedConnection;
import io.stele.client.internal.Network;
import io.stele.client.internal.Scheduler;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntPredicate;
import java.util.stream.Stream;

/** An application's process with one real client. It can be paused, cut off and killed. */
final class SimProcess implements Scheduler {
    /** What the server promises. */
    enum Contract {
        STELE,
        /** What etcd and its proxies have in common: see {@link GrpcWire}. */
        ETCD
    }

    /** The longest pause before the client connects again, and its handshake. */
    private static final long RECONNECT_NS = 1300 * MS;

    /** Of a client whose settings the seed chooses. */
    static final long MEMORY_MAX = 1 << 20;

    /** The longest reply that a deduplication session stores. */
    static final int STORED_REPLY_MAX = 2048;

    final SteleClient client;
    final Contract contract;
    final long latencyNs;

    /** Whether the cluster deduplicates the client's writes. If not, the recipes have only what etcd offers. */
    final boolean isExactlyOnce;

    /** Whether the client is in cluster mode: see {@link Followers}. */
    final boolean hasFollowers;

    /** One request in this many meets a fault; 0 for none. */
    int faultPeriod;

    /** Whether the connection breaks instead of delivering a transaction's reply of this length. */
    IntPredicate losesReply = length -> false;

    /** The end of the last pause, and of the last fault of any kind. */
    long pausedNs;

    long disturbedNs;
    /** What each {@link Wire} carries to this process; 0 for no limit. */
    long bytesPerSecond;

    /** The long values that the wires have carried. */
    int valueCount;

    boolean isDead;
    boolean isInterrupted;

    /** The members behind the process's gRPC proxy, which are numbered from 1, and the one that hangs, or 0. */
    int memberCount = 1;

    int hungMember;

    private int callCount;

    private final Events events;
    private final Store store;
    private final String name;
    private final List<Loop> loops = new ArrayList<>();
    private final TreeMap<Long, Long> faultsNs = new TreeMap<>();
    private long cutOffNs;
    private long slowUntilNs;
    private long slowLatencyNs;
    private int timerCount;
    private boolean isEnteringClose;

    SimProcess(Events events, Store store, String name, int faultPeriod, Contract contract) {
        this(events, store, name, faultPeriod, contract, null);
    }

    /** A process with the client's default settings, on a fast network without faults. */
    SimProcess(Events events, Store store, String name) {
        this(events, store, name, Contract.STELE, Duration.ofSeconds(10));
    }

    SimProcess(Events events, Store store, String name, Contract contract, Duration requestTimeout) {
        this(events, store, name, 0, contract, requestTimeout);
    }

    /** Without a timeout, the seed chooses the settings. */
    private SimProcess(Events events, Store store, String name, int faultPeriod, Contract contract, Duration timeout) {
        boolean isVaried = timeout == null;
        this.contract = contract;
        this.events = events;
        this.store = store;
        this.name = name;
        this.faultPeriod = faultPeriod;
        latencyNs = isVaried && events.oneIn(4) ? 15 * MS : MS;
        isExactlyOnce = contract == Contract.STELE && (!isVaried || events.oneIn(2));
        var context = SimulatedContext.on(this, this::newLoop);
        hasFollowers = isVaried && events.oneIn(3);
        if (isVaried) {
            context.endpoints(hasFollowers ? "127.0.0.1:2379,127.0.0.2:2379" : "127.0.0.1:2379")
                    .requestTimeout(Duration.ofMillis(events.oneIn(3) ? 2000 : 400))
                    .inFlightMax(events.oneIn(8) ? 4 : 32)
                    .memoryMax(MEMORY_MAX);
        } else {
            context.requestTimeout(timeout);
        }
        client = SteleClient.connect(isExactlyOnce || contract == Contract.ETCD ? context : context.exactlyOnce(false));
    }

    private Loop newLoop() {
        Loop loop = new Loop();
        loops.add(loop);
        return loop;
    }

    @Override
    public String toString() {
        return name;
    }

    /** Closes the client as an application's thread does, which waits for the recipes. */
    void closeClient() {
        isEnteringClose = true;
        client.close();
        isEnteringClose = false;
    }

    // ---- faults

    int nextMember() {
        return 1 + callCount++ % memberCount;
    }

    boolean drawsFault() {
        return faultPeriod > 0 && events.oneIn(faultPeriod);
    }

    boolean drawsLostReply(int length) {
        if (!losesReply.test(length)) {
            return false;
        }
        events.log(() -> this + " loses a reply of " + length + " bytes with its connection");
        disturbUntil(events.now());
        return true;
    }

    void disturbUntil(long endNs) {
        faultsNs.put(events.now(), endNs);
        disturbedNs = Math.max(disturbedNs, endNs);
    }

    /** Whether a fault that began before one time could still hold a request up at another. */
    boolean wasDisturbed(long beganBeforeNs, long atNs) {
        return Stream.of(faultsNs, store.outagesNs)
                .flatMap(faults -> faults.headMap(beganBeforeNs).values().stream())
                .anyMatch(endNs -> endNs + RECONNECT_NS >= atNs);
    }

    void pause(long durationNs) {
        pausedNs = Math.max(pausedNs, events.now() + durationNs);
        disturbUntil(pausedNs);
    }

    /** Every message takes between once and twice this long for a while, and none is lost. */
    void slowDown(long oneWayNs, long durationNs) {
        slowLatencyNs = oneWayNs;
        slowUntilNs = events.now() + durationNs;
        disturbUntil(slowUntilNs + 2 * oneWayNs);
    }

    /** Draws the time that a message takes. */
    long latency() {
        long leastNs = events.now() < slowUntilNs ? slowLatencyNs : latencyNs;
        return leastNs + events.random.nextLong(leastNs);
    }

    void cutOff(long durationNs) {
        cutOffNs = Math.max(cutOffNs, events.now() + durationNs);
        disturbUntil(cutOffNs);
        loops.forEach(loop -> loop.wires.forEach(Cable::reset));
    }

    boolean isCutOff() {
        return events.now() < cutOffNs;
    }

    void kill() {
        isDead = true;
        loops.forEach(loop -> loop.wires.forEach(Cable::cut));
    }

    /** What would keep a thread of the client alive. */
    int threadCount() {
        return timerCount + (int) loops.stream().filter(loop -> !loop.isClosed).count();
    }

    // ---- threads

    /** Runs a task of this process at a time, or when its pause ends. */
    private void at(long atNs, Runnable task) {
        events.at(atNs, () -> {
            if (events.now() < pausedNs) {
                at(pausedNs + events.random.nextLong(MS), task);
            } else if (!isDead) {
                task.run();
            }
        });
    }

    @Override
    public long nanoTime() {
        return events.now();
    }

    @Override
    public long random(long timelineId, long bound) {
        return events.random.nextLong(timelineId, bound);
    }

    /** A background thread may start late enough for several round trips to pass. */
    @Override
    public void execute(Runnable task) {
        at(events.now() + events.duration(8 * MS), task);
    }

    @Override
    public Runnable schedule(Runnable task, long delayNs) {
        CompletableFuture<Boolean> isDue = new CompletableFuture<>();
        timerCount++;
        var unused = isDue.thenRun(() -> timerCount--);
        at(events.now() + Math.max(0, delayNs), () -> {
            if (isDue.complete(true)) {
                task.run();
            }
        });
        return () -> isDue.complete(false);
    }

    @Override
    public void park(long durationNs) {
        isEnteringClose = false;
        events.runUntil(() -> false, Math.max(durationNs, MS));
    }

    @Override
    public void await(CompletableFuture<?> future) throws InterruptedException {
        events.runUntil(() -> future.isDone() || isInterrupted);
        if (isInterrupted) {
            isInterrupted = false;
            throw new InterruptedException();
        }
    }

    /** A thread that waits when its process is killed ends with it, since none of that process's timers fires. */
    @Override
    public void awaitUninterruptibly(CompletableFuture<?> future) {
        events.runUntil(() -> future.isDone() || isDead);
    }

    @Override
    public <T> T join(CompletableFuture<T> future) {
        events.runUntil(future::isDone);
        return future.join();
    }

    /** One network thread. */
    final class Loop implements Network {
        final List<Cable> wires = new ArrayList<>();
        private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
        private final List<Link> links = new ArrayList<>();
        private boolean isClosed;

        @Override
        public void open(String host, int port, boolean isTls, Receiver receiver) {
            if (isEtcd()) {
                links.add(SimulatedConnection.open(
                        () -> new GrpcWire(events, store, SimProcess.this, this), this, receiver));
            } else {
                wires.add(new Wire(
                        events,
                        store,
                        SimProcess.this,
                        this,
                        hasFollowers ? Followers.memberAt(host) : Followers.LEADER_ID,
                        receiver));
            }
        }

        @Override
        public boolean isEtcd() {
            return contract == Contract.ETCD;
        }

        @Override
        public void execute(Runnable task) {
            if (!isClosed) {
                tasks.add(task);
                at(events.now(), this::runNext);
            }
        }

        private void runNext() {
            Runnable task = tasks.poll();
            if (task != null) {
                task.run();
            }
        }

        @Override
        public void schedule(Runnable task, long delayNs) {
            events.after(delayNs, () -> execute(task));
        }

        /** Back pressure must not block the simulation's only thread, so that counts as a network thread. */
        @Override
        public boolean inNetworkThread() {
            return !isEnteringClose;
        }

        @Override
        public void close() {
            while (!tasks.isEmpty()) {
                runNext();
            }
            isClosed = true;
            List.copyOf(links).forEach(Link::close);
            List.copyOf(wires).forEach(Cable::close);
        }
    }
}
