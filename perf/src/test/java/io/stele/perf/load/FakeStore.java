package io.stele.perf.load;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.stele.client.Bytes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.LongConsumer;

/** A store in memory that answers within the call or from a thread of its own, and fails  on demand. */
public final class FakeStore implements Target, Store {

    /** How replies travel. */
    public enum Replies {
        WITHIN_THE_CALL,
        FROM_ANOTHER_THREAD
    }

    private String protocol = "etcd";
    private final TreeMap<byte[], byte[]> entries = new TreeMap<>(Arrays::compareUnsigned);
    private final Executor replier;
    private final AtomicLong requestCount = new AtomicLong();
    private final Set<Long> leases = new TreeSet<>();
    private final List<BiConsumer<byte[], byte[]>> watches = new ArrayList<>();
    private volatile long failEvery = Long.MAX_VALUE;
    private final Map<Bytes, Long> modRevisions = new HashMap<>();
    private long revision;
    private long used;
    private long freeBytes;
    private Map<String, ScrapedMetrics> metrics = Map.of();
    private String lateKey;
    private long quota = 1L << 50;
    private int openClients;
    private int compactions;
    private FleetDialer dialer;

    public FakeStore(Replies replies) {
        this(replies == Replies.WITHIN_THE_CALL ? (Executor) Runnable::run : Executors.newSingleThreadExecutor());
    }

    public FakeStore(Executor replier) {
        this.replier = replier;
    }

    /** Every n-th request is refused. */
    public void failEvery(long n) {
        failEvery = n;
    }

    public synchronized void quota(long bytes) {
        quota = bytes;
    }

    /** Free pages that count against the quota, as on etcd. */
    public synchronized void fragment(long bytes) {
        freeBytes = bytes;
    }

    @Override
    public synchronized boolean countsFreePages() {
        return freeBytes > 0;
    }

    public void publish(String page) {
        metrics = Map.of("m2", ScrapedMetrics.parse(page));
    }

    /** A put that reads overtake, and that is applied before the next deletion of a range. */
    public synchronized void putLate(String key) {
        lateKey = key;
    }

    public synchronized void dropWatches() {
        watches.clear();
    }

    private static byte[] bytes(String text) {
        return text.getBytes(ISO_8859_1);
    }

    private synchronized void write(byte[] key, byte[] value) {
        entries.put(key, value);
        modRevisions.put(Bytes.of(key), ++revision);
        used += key.length + value.length;
        watches.forEach(watch -> watch.accept(key, value));
    }

    public FakeStore speaking(String value) {
        protocol = value;
        return this;
    }

    @Override
    public String protocol() {
        return protocol;
    }

    @Override
    public int connections() {
        return 8;
    }

    void serve(FleetDialer members) {
        dialer = members;
    }

    @Override
    public FleetDialer fleet() {
        return dialer;
    }

    @Override
    public Store store() {
        return this;
    }

    @Override
    public Map<String, ScrapedMetrics> metrics() {
        return metrics;
    }

    @Override
    public synchronized List<String> keys(String from, String to, int limit) {
        return entries.subMap(bytes(from), bytes(to)).keySet().stream()
                .limit(limit)
                .map(key -> new String(key, ISO_8859_1))
                .toList();
    }

    @Override
    public synchronized Optional<String> value(String key) {
        return Optional.ofNullable(entries.get(bytes(key))).map(value -> new String(value, ISO_8859_1));
    }

    @Override
    public void put(String key, String value) {
        write(bytes(key), bytes(value));
    }

    @Override
    public synchronized void putIfEmpty(String key, String to, String value) {
        if (keys(key, to, 1).isEmpty()) {
            put(key, value);
        }
    }

    @Override
    public synchronized void delete(String from, String to) {
        if (lateKey != null) {
            put(lateKey, "");
            lateKey = null;
        }
        entries.subMap(bytes(from), bytes(to)).keySet().forEach(key -> used += key.length);
        entries.subMap(bytes(from), bytes(to)).clear();
    }

    @Override
    public CompletableFuture<Long> term(String key) {
        return CompletableFuture.completedFuture(1L);
    }

    @Override
    public synchronized CompletableFuture<Long> grant(long lease, long ttlSeconds) {
        leases.add(lease);
        return CompletableFuture.completedFuture(ttlSeconds);
    }

    @Override
    public synchronized CompletableFuture<?> revoke(long lease) {
        return CompletableFuture.completedFuture(leases.remove(lease));
    }

    @Override
    public synchronized List<Long> leases() {
        return List.copyOf(leases);
    }

    @Override
    public synchronized boolean isNew() {
        return used == 0;
    }

    @Override
    public synchronized Space space() {
        return new Space(used, used + freeBytes, quota);
    }

    @Override
    public List<String> members() {
        return List.of("m1");
    }

    /** How many keys there are. */
    public synchronized int keyCount() {
        return entries.size();
    }

    synchronized int openClients() {
        return openClients;
    }

    long requestCount() {
        return requestCount.get();
    }

    @Override
    public String describe() {
        return "fake 1.0";
    }

    @Override
    public synchronized LoadClient connect() {
        openClients++;
        return new FakeClient();
    }

    @Override
    public synchronized long revision() {
        return revision;
    }

    @Override
    public synchronized Page page(String from, String to, long limit, long atRevision) {
        return new Page(
                keys(from, to, (int) limit), keys(from, to, (int) limit + 1).size() > limit, revision);
    }

    @Override
    public synchronized void compact(long toRevision) {
        compactions++;
        used = entries.values().stream().mapToLong(value -> value.length).sum();
    }

    /** How often {@link #compact} was called. */
    public synchronized int compactionCount() {
        return compactions;
    }

    @Override
    public void close() {
        if (replier instanceof ExecutorService thread) {
            thread.shutdownNow();
        }
    }

    private synchronized void answer(Completion completion, long keyCount, long bytes) {
        long request = requestCount.incrementAndGet();
        Runnable reply = () -> {
            if (request % failEvery == 0) {
                completion.onFailure("refused");
            } else {
                completion.onSuccess(keyCount, bytes);
            }
        };
        replier.execute(reply);
    }

    private record Change(long revision, String key, int valueLength, ByteBuffer value) implements Watcher.Event {
        @Override
        public long int64(int offset) {
            return value.getLong(offset);
        }
    }

    private final class FakeClient implements LoadClient {
        @Override
        public void create(byte[] key, long lease, Completion completion) {
            put(key, key, 0, 0, completion);
        }

        @Override
        public void keepAlive(long lease, Completion completion) {
            answer(completion, leases().contains(lease) ? 1 : 0, 0);
        }

        @Override
        public CompletableFuture<?> watch(Watcher watcher) {
            return CompletableFuture.completedFuture(watches.add((key, value) -> {
                if (watcher.to().length() > 0 || watcher.from().equals(Bytes.of(key))) {
                    watcher.events()
                            .accept(new Change(
                                    revision, new String(key, ISO_8859_1), value.length, ByteBuffer.wrap(value)));
                }
            }));
        }

        @Override
        public void put(byte[] key, byte[] values, int offset, int length, Completion completion) {
            write(key.clone(), Arrays.copyOfRange(values, offset, offset + length));
            answer(completion, 1, length);
        }

        @Override
        public void get(byte[] key, boolean serializable, Completion completion) {
            byte[] value;
            synchronized (FakeStore.this) {
                value = entries.get(key);
            }
            answer(completion, value == null ? 0 : 1, value == null ? 0 : value.length);
        }

        @Override
        public void cas(byte[] key, long expected, byte[] value, LongConsumer current, Completion completion) {
            boolean holds = modRevisions.getOrDefault(Bytes.of(key), 0L) == expected;
            if (holds) {
                write(key.clone(), value);
            }
            long found = modRevisions.get(Bytes.of(key));
            LongConsumer reply = written -> {
                current.accept(found);
                completion.onSuccess(written, 0);
            };
            answer(Completion.of(reply, completion::onFailure), holds ? 1 : 0, 0);
        }

        @Override
        public void txn(byte[] key, byte[] values, int offset, int length, Completion completion) {
            put(key, values, offset, length, completion);
        }

        @Override
        public void delete(byte[] key, Completion completion) {
            byte[] value;
            synchronized (FakeStore.this) {
                value = entries.remove(key);
            }
            answer(completion, value == null ? 0 : 1, 0);
        }

        @Override
        public void list(byte[] from, byte[] to, long limit, boolean serializable, Completion completion) {
            long keys = 0;
            long bytes = 0;
            synchronized (FakeStore.this) {
                for (byte[] value : entries.subMap(from, to).values()) {
                    if (limit == 0 || keys < limit) {
                        keys++;
                        bytes += value.length;
                    }
                }
            }
            answer(completion, keys, bytes);
        }

        @Override
        public void count(byte[] from, byte[] to, Completion completion) {
            int count;
            synchronized (FakeStore.this) {
                count = entries.subMap(from, to).size();
            }
            answer(completion, count, 0);
        }

        @Override
        public void close() {
            synchronized (FakeStore.this) {
                openClients--;
            }
        }
    }
}
