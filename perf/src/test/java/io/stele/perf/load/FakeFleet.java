package io.stele.perf.load;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.stele.client.Bytes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Three members in front of a {@link FakeStore}, on simulated time. Each takes a limited number of connections. */
public final class FakeFleet implements FleetDialer {
    private record Change(long revision, String key, int valueLength, long number) implements Watcher.Event {
        @Override
        public long int64(int offset) {
            return number;
        }
    }

    private final FakeStore store;
    private final SimClock clock;
    private final int[] capacities = new int[3];
    private final List<Link> links = new ArrayList<>();
    private final Map<Long, Long> expiryNs = new HashMap<>();
    private final Map<Bytes, Change> latest = new HashMap<>();
    private long ttlNs;
    private long watchDelayNs;
    private int dialCount;
    private int socketsPerClient;

    public FakeFleet(FakeStore store, SimClock clock, int capacity) {
        this.store = store;
        this.clock = clock;
        for (int member = 0; member < capacities.length; member++) {
            restart(member, capacity);
        }
        store.serve(this);
    }

    /** Breaks the member's connections. With a capacity of 0 it stays down. */
    public void restart(int member, int capacity) {
        capacities[member] = capacity;
        links.stream().filter(link -> link.member == member).toList().forEach(link -> {
            links.remove(link);
            link.watchers.forEach(watcher -> watcher.onLost().accept("reset"));
        });
    }

    public void needSockets(int count) {
        socketsPerClient = count;
    }

    /** Watches are created after this time. */
    public void delayWatches(long ns) {
        watchDelayNs = ns;
    }

    public int dialCount() {
        return dialCount;
    }

    public int openCount() {
        return links.size();
    }

    @Override
    public Connection open(int endpoint, Consumer<String> onBroken) {
        dialCount++;
        Link link = new Link(endpoint);
        if (links.stream().filter(other -> other.member == endpoint).count() < capacities[endpoint]) {
            links.add(link);
        }
        return link;
    }

    private final class Link implements Connection {
        private final int member;
        private final List<Watcher> watchers = new ArrayList<>();

        Link(int member) {
            this.member = member;
        }

        private CompletableFuture<Long> call(Supplier<Long> work) {
            return links.contains(this)
                    ? CompletableFuture.completedFuture(work.get())
                    : CompletableFuture.failedFuture(new BenchException("refused"));
        }

        @Override
        public CompletableFuture<?> grant(long lease, long ttlSeconds) {
            ttlNs = ttlSeconds * SimClock.SECOND;
            return call(() -> expiryNs.put(lease, clock.nanoTime() + ttlNs));
        }

        @Override
        public void keepAlive(long lease, Completion completion) {
            Supplier<Long> renewal = () -> expiryNs.computeIfPresent(
                    lease, (id, ns) -> ns < clock.nanoTime() ? null : clock.nanoTime() + ttlNs);
            completion.after(call(renewal), expiry -> expiry == null ? 0 : 1, 0);
        }

        @Override
        public CompletableFuture<?> put(byte[] key, byte[] value, long lease) {
            return call(() -> {
                store.put(new String(key, ISO_8859_1), "");
                if (lease == 0) {
                    Change change = new Change(
                            store.revision(),
                            "",
                            value.length,
                            ByteBuffer.wrap(value).getLong());
                    latest.put(Bytes.of(key), change);
                    links.stream()
                            .flatMap(link -> link.watchers.stream())
                            .filter(watcher -> watcher.from().equals(Bytes.of(key)))
                            .forEach(watcher -> watcher.events().accept(change));
                }
                return store.revision();
            });
        }

        @Override
        public CompletableFuture<?> watch(Watcher watcher) {
            CompletableFuture<Void> delay = new CompletableFuture<>();
            clock.at(clock.nanoTime() + watchDelayNs, () -> delay.complete(null));
            return delay.thenCompose(over -> create(watcher));
        }

        private CompletableFuture<Long> create(Watcher watcher) {
            return call(() -> {
                watchers.add(watcher);
                Change change = latest.get(watcher.from());
                if (change != null && watcher.startRevision() > 0 && watcher.startRevision() <= change.revision) {
                    watcher.events().accept(change);
                }
                return store.revision();
            });
        }

        @Override
        public CompletableFuture<?> close() {
            return CompletableFuture.completedFuture(links.remove(this));
        }
    }

    @Override
    public List<String> endpoints() {
        return List.of("m1", "m2", "m3");
    }

    @Override
    public boolean failsOver() {
        return false;
    }

    @Override
    public int socketsPerClient() {
        return socketsPerClient;
    }

    @Override
    public void close() {
        // it has no threads
    }
}
