package io.stele.perf.answer;

import io.stele.client.Bytes;
import io.stele.perf.load.BesideLane;
import io.stele.perf.load.Clock;
import io.stele.perf.load.Companion;
import io.stele.perf.load.Completion;
import io.stele.perf.load.ForwardingClient;
import io.stele.perf.load.LoadClient;
import io.stele.perf.load.LoadKeys;
import io.stele.perf.load.Phase;
import io.stele.perf.load.PhaseResult;
import io.stele.perf.load.Store;
import io.stele.perf.load.Target;
import io.stele.perf.load.Watcher;
import io.stele.perf.workload.Workload;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntFunction;
import java.util.function.LongConsumer;

/** A workload's watchers: the time from sending a value to each of its events, and the events that never come. */
final class EventLag implements Companion {
    private static final long CREATED_SECONDS_MAX = 60;
    private static final long LOOK_NS = TimeUnit.MILLISECONDS.toNanos(10);

    private final Workload.Watchers watchers;
    private final LoadKeys keys;
    private final Clock clock;
    private final List<Target> targets = new ArrayList<>();
    private final List<LoadClient> loadClients = new ArrayList<>();
    private final Map<ByteBuffer, Integer> watchersByKey = new HashMap<>();
    private final BesideLane lags = new BesideLane(Workload.WATCH_LANE);
    private volatile Period period;
    private volatile boolean isEnded;
    private volatile String lastLoss = "";

    /** The events of the values that were sent since a time. */
    private record Period(long beginNs, LongAdder missing) {}

    EventLag(Workload.Watchers watchers, LoadKeys keys, Clock clock) {
        this.watchers = watchers;
        this.keys = keys;
        this.clock = clock;
        begin(false);
    }

    /** Call it while no write is under way. */
    void start(IntFunction<Target> clients) {
        CompletableFuture<?>[] created = new CompletableFuture<?>[watchers.count()];
        for (int i = 0; i < created.length; i++) {
            if (i < watchers.connections()) {
                targets.add(clients.apply(i));
                loadClients.add(targets.get(i).connect());
            }
            byte[] from = keys.from();
            byte[] to = keys.to();
            if (i < watchers.ofKey()) {
                from = keys.newKey();
                to = new byte[0];
                keys.number(from, i % keys.keyCount());
                watchersByKey.merge(ByteBuffer.wrap(from), 1, Integer::sum);
            }
            Watcher watcher = new Watcher(
                    Bytes.of(from),
                    Bytes.of(to),
                    0,
                    watchers.kind(),
                    this::onEvent,
                    reason -> lastLoss = ": " + reason);
            created[i] = loadClients.get(i % watchers.connections()).watch(watcher);
        }
        Store.await(CompletableFuture.allOf(created).orTimeout(CREATED_SECONDS_MAX, TimeUnit.SECONDS));
    }

    private void onEvent(Watcher.Event event) {
        Period current = period;
        if (event.valueLength() >= Long.BYTES && event.int64(0) - current.beginNs >= 0) {
            lags.record(clock.nanoTime() - event.int64(0));
            current.missing.decrement();
        }
    }

    @Override
    public List<BesideLane> lanes() {
        return List.of(lags);
    }

    @Override
    public void begin(boolean hasOthers) {
        period = new Period(clock.nanoTime(), new LongAdder());
        lags.reset();
        isEnded = false;
    }

    @Override
    public void end() {
        isEnded = true;
    }

    /** Waits for the events of all acknowledged writes. Those that do not come count as failed requests. */
    @Override
    public PhaseResult addTo(PhaseResult result) {
        long endNs = clock.nanoTime() + Phase.TIMEOUT_NS;
        while (period.missing.sum() > 0 && clock.nanoTime() < endNs) {
            clock.parkUntil(clock.nanoTime() + LOOK_NS);
        }
        long missing = period.missing.sum();
        if (missing <= 0) {
            return result;
        }
        lags.recordLost(0, missing);
        return result.withErrors(Map.of("a watch event did not arrive" + lastLoss, missing));
    }

    /** Returns a client that writes the time into each value, if there are watchers to read it. */
    LoadClient stamping(LoadClient loadClient) {
        if (watchers.count() == 0) {
            return loadClient;
        }
        return new ForwardingClient() {
            @Override
            public LoadClient next() {
                return loadClient;
            }

            @Override
            public void put(byte[] key, byte[] values, int offset, int length, Completion completion) {
                loadClient.put(key, stamped(values, offset, length), 0, length, expecting(key, length, completion));
            }

            @Override
            public void cas(byte[] key, long revision, byte[] value, LongConsumer current, Completion completion) {
                int length = value.length;
                loadClient.cas(key, revision, stamped(value, 0, length), current, expecting(key, length, completion));
            }

            @Override
            public void txn(byte[] key, byte[] values, int offset, int length, Completion completion) {
                loadClient.txn(key, stamped(values, offset, length), 0, length, expecting(key, length, completion));
            }
        };
    }

    /** A value that is sent after the load gets a time before the period, so that its events do not count. */
    private byte[] stamped(byte[] values, int offset, int length) {
        byte[] value = Arrays.copyOfRange(values, offset, offset + length);
        ByteBuffer.wrap(value).putLong(isEnded ? period.beginNs - 1 : clock.nanoTime());
        return value;
    }

    private Completion expecting(byte[] key, int length, Completion completion) {
        int events = isEnded ? 0 : watchers.ofPrefix() + watchersByKey.getOrDefault(ByteBuffer.wrap(key), 0);
        LongAdder missing = period.missing;
        return Completion.of(
                written -> {
                    missing.add(written * events);
                    completion.onSuccess(written, written * length);
                },
                completion::onFailure);
    }

    @Override
    public void close() {
        loadClients.forEach(LoadClient::close);
        targets.forEach(Target::close);
    }
}
