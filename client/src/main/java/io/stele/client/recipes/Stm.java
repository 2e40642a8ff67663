package io.stele.client.recipes;

import io.stele.client.Bytes;
import io.stele.client.ClientView;
import io.stele.client.Codec;
import io.stele.client.Compare;
import io.stele.client.GetOptions;
import io.stele.client.GetResult;
import io.stele.client.KeyValue;
import io.stele.client.Op;
import io.stele.client.PutOptions;
import io.stele.client.ResultCompactedException;
import io.stele.client.SteleException;
import io.stele.client.TxnResult;
import io.stele.client.internal.ConflictBackoff;
import io.stele.client.internal.Scheduler;
import io.stele.protocol.codec.CompareResult;
import io.stele.protocol.codec.ErrorCode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Software transactional memory. A function's writes are buffered and committed in one transaction. On a conflict the
 * function runs again after a random pause, so it should have no other side effects.
 *
 * <p>This is also where recipes combine. A lock, a leadership or a shard guards the transaction through {@link
 * #require}, and {@link WorkQueue#put(Stm, Bytes)} and {@link WorkQueue.Reservation#acknowledge(Stm)} join it.
 *
 * <p>The commit compares each key, prefix and condition that the function has used, and the server allows 128
 * comparisons and 128 writes by default. A function that only reads has no such limit, except with {@link
 * Isolation#REPEATABLE_READS}. An instance belongs to the thread that runs the function.
 */
public final class Stm {
    /** The isolation level, as in etcd's STM. */
    public enum Isolation {
        /** Like {@link #SERIALIZABLE}, and also retries if a written key changed since the first read. */
        SERIALIZABLE_SNAPSHOT,
        /** Reads all keys at one revision, and retries if any of them changed before the commit. */
        SERIALIZABLE,
        /** Reads each key once, at the latest revision, and retries if any changed before the commit. */
        REPEATABLE_READS,
        /** Reads the latest committed values and detects no conflicts. */
        READ_COMMITTED
    }

    /** How often a function runs before {@link #run} gives up, unless the caller sets another limit. */
    public static final int ATTEMPTS_DEFAULT = 1000;

    private static final long PAUSE_BUDGET_NS = TimeUnit.SECONDS.toNanos(5);
    private static final long SHORT_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final ClientView client;
    private final Isolation isolation;
    private final long restoreCount;

    /** The pairs that the commit compares, as they were read. Empty for a key that was absent. */
    private final Map<Bytes, Optional<KeyValue>> read = new TreeMap<>();

    /** The new values. Empty for a deletion. */
    private final Map<Bytes, Optional<Bytes>> written = new TreeMap<>();

    /** The written keys that do not keep their lease, with the new one or 0. */
    private final Map<Bytes, Long> leases = new HashMap<>();

    /** Each holds while no key with a prefix that was read has been created or changed. */
    private final List<Compare> prefixes = new ArrayList<>();

    private final List<Compare> guards = new ArrayList<>();
    private final List<Op> added = new ArrayList<>();

    /** Each runs before the commit is sent, with a future of whether it is known to have succeeded. */
    private final List<Consumer<CompletableFuture<Boolean>>> settlers = new ArrayList<>();

    /** The revision of the first read, or 0. */
    private long snapshot;

    /** Whether a read has found that the cluster no longer has that revision. */
    private boolean isSnapshotGone;

    private Stm(ClientView client, Isolation isolation) {
        this.client = client;
        this.isolation = isolation;
        restoreCount = client.restoreCount();
    }

    /** Runs the function at most {@link #ATTEMPTS_DEFAULT} times. */
    public static <T extends @Nullable Object> T run(
            ClientView client, Isolation isolation, Function<Stm, T> function) {
        return run(client, isolation, ATTEMPTS_DEFAULT, function);
    }

    /**
     * Runs the function on the calling thread until it commits, and returns its last result. The pause after a conflict
     * is random, and its limit grows up to a second. After five seconds of pauses it is 100 ms.
     *
     * @throws RecipeException with {@link RecipeException.Reason#CONFLICT} if no attempt committed, and with {@link
     *     RecipeException.Reason#NOT_HELD} if a condition of {@link #require} does not hold
     */
    public static <T extends @Nullable Object> T run(
            ClientView client, Isolation isolation, int attemptsMax, Function<Stm, T> function) {
        if (attemptsMax < 1) {
            throw new IllegalArgumentException("attemptsMax must be at least 1, not " + attemptsMax);
        }
        Scheduler scheduler = Internals.scheduler(client);
        ConflictBackoff backoff = new ConflictBackoff(PAUSE_BUDGET_NS, SHORT_PAUSE_NS, scheduler::random);
        long startNs = 0;
        for (int attempt = 0; attempt < attemptsMax; attempt++) {
            if (attempt > 0) {
                scheduler.awaitUninterruptibly(scheduler.delay(backoff.nextPauseNs(scheduler.nanoTime() - startNs)));
            }
            startNs = scheduler.nanoTime();
            Stm stm = new Stm(client, isolation);
            try {
                T result = function.apply(stm);
                if (!stm.isSnapshotGone && stm.restoreCount == client.restoreCount() && stm.tryCommit()) {
                    return result;
                }
            } catch (RuntimeException e) {
                if (!stm.isSnapshotGone) {
                    throw e;
                }
            }
        }
        throw new RecipeException(
                RecipeException.Reason.CONFLICT,
                "each of " + attemptsMax + " attempts met a conflict; none was applied");
    }

    /** Runs the function with {@link Isolation#SERIALIZABLE_SNAPSHOT}. */
    public static <T extends @Nullable Object> T run(ClientView client, Function<Stm, T> function) {
        return run(client, Isolation.SERIALIZABLE_SNAPSHOT, function);
    }

    /** Like {@link #run(ClientView, Function)}, for a function without a result. */
    public static void commit(ClientView client, Consumer<Stm> function) {
        run(client, stm -> {
            function.accept(stm);
            return null;
        });
    }

    /**
     * Guards the transaction with a condition, such as {@link Mutex.Held#isStillHeld} or {@link
     * LeaderLatch.Term#isStillLeading}. If it does not hold at the commit, nothing is written, the function does not
     * run again, and the call fails with {@link RecipeException.Reason#NOT_HELD}. The condition's key is in this
     * transaction's namespace.
     *
     * <p>The function's result comes from a moment at which the condition held, also if the function only reads. {@link
     * Isolation#READ_COMMITTED} does not promise that.
     */
    public void require(Compare condition) {
        guards.add(Objects.requireNonNull(condition, "condition"));
    }

    /** Like {@link #find(Bytes)}, for a UTF-8 key. */
    public Optional<Bytes> find(String key) {
        return find(Bytes.of(key));
    }

    /** Like {@link #find(String)}, and decodes the value. */
    public <T> Optional<T> find(String key, Codec<T> codec) {
        return find(Bytes.of(key), codec);
    }

    /** Like {@link #find(Bytes)}, and decodes the value. */
    public <T> Optional<T> find(Bytes key, Codec<T> codec) {
        return find(key).map(codec::fromBytes);
    }

    /** Returns the value of a key, if it exists. */
    public Optional<Bytes> find(Bytes key) {
        Optional<Bytes> own = written.get(key);
        return own != null ? own : fetch(key).map(KeyValue::value);
    }

    /** Like {@link #get(Bytes)}, for a UTF-8 key. */
    public @Nullable Bytes get(String key) {
        return get(Bytes.of(key));
    }

    /** Like {@link #find(Bytes)}, with null for no value. */
    public @Nullable Bytes get(Bytes key) {
        return find(key).orElse(null);
    }

    /** Like {@link #findAll(Bytes)}, for a UTF-8 prefix. */
    public SortedMap<Bytes, Bytes> findAll(String prefix) {
        return findAll(Bytes.of(prefix));
    }

    /**
     * Returns the keys with this prefix, and their values. Creating such a key conflicts like changing one. The commit
     * compares each of the keys, and the server allows 128 comparisons by default.
     */
    public SortedMap<Bytes, Bytes> findAll(Bytes prefix) {
        GetResult found = load(prefix, GetOptions.DEFAULT.withPrefix());
        Map<Bytes, Optional<KeyValue>> pairs = detectsConflicts() ? read : new TreeMap<>();
        found.pairs().forEach(pair -> pairs.putIfAbsent(pair.key(), Optional.of(pair)));
        if (detectsConflicts()) {
            long revision = isOneMoment() ? snapshot : found.header().revision();
            prefixes.add(Compare.modRevision(prefix, CompareResult.LESS, revision + 1)
                    .withPrefix());
        }
        SortedMap<Bytes, Bytes> all = new TreeMap<>();
        pairs.forEach((key, pair) -> pair.ifPresent(present -> all.put(key, present.value())));
        written.forEach((key, value) -> all.compute(key, (same, old) -> value.orElse(null)));
        all.keySet().removeIf(key -> !key.startsWith(prefix));
        return all;
    }

    /** Like {@link #put(Bytes, Bytes)}, for a UTF-8 key and value. */
    public void put(String key, String value) {
        put(key, Bytes.of(value));
    }

    /** Like {@link #put(Bytes, Bytes)}, for a UTF-8 key. */
    public void put(String key, Bytes value) {
        put(Bytes.of(key), value);
    }

    /** Like {@link #put(String, Bytes)}, and encodes the value. */
    public <T> void put(String key, T value, Codec<T> codec) {
        put(Bytes.of(key), value, codec);
    }

    /** Like {@link #put(Bytes, Bytes)}, and encodes the value. */
    public <T> void put(Bytes key, T value, Codec<T> codec) {
        put(key, codec.toBytes(value));
    }

    /**
     * Buffers a put until the commit. This transaction's later reads see the value. A key that exists stays on its
     * lease, unless this transaction has deleted it before.
     *
     * <p>Keeping the lease needs the permission to read the key. A user who may only write it calls {@link #put(Bytes,
     * Bytes, long)}.
     */
    public void put(Bytes key, Bytes value) {
        written.put(key, Optional.of(Objects.requireNonNull(value, "value")));
    }

    /** Like {@link #put(Bytes, Bytes, long)}, for a UTF-8 key and value. */
    public void put(String key, String value, long leaseId) {
        put(key, Bytes.of(value), leaseId);
    }

    /** Like {@link #put(Bytes, Bytes, long)}, for a UTF-8 key. */
    public void put(String key, Bytes value, long leaseId) {
        put(Bytes.of(key), value, leaseId);
    }

    /** Like {@link #put(Bytes, Bytes)}, but attaches the key to this lease, or to none if the ID is 0. */
    public void put(Bytes key, Bytes value, long leaseId) {
        put(key, value);
        leases.put(key, leaseId);
    }

    /** Like {@link #delete(Bytes)}, for a UTF-8 key. */
    public void delete(String key) {
        delete(Bytes.of(key));
    }

    /** Buffers a delete until the commit. This transaction's later reads do not find the key. */
    public void delete(Bytes key) {
        written.put(key, Optional.empty());
        leases.put(key, 0L);
    }

    /**
     * Adds any other write to the commit, such as the deletion of a range. This transaction's reads do not see it, and
     * the server refuses a commit that puts a key and writes it again.
     */
    public void add(Op write) {
        added.add(Objects.requireNonNull(write, "write"));
    }

    /** The keys of a recipe that joins this transaction must mean the same in both. */
    void requireView(ClientView view) {
        if (!client.equals(view)) {
            throw new IllegalArgumentException("the recipe and the transaction have different clients or namespaces");
        }
    }

    /** For a recipe that has added writes which make one of its own guards fail for good. */
    void onCommit(Consumer<CompletableFuture<Boolean>> settler) {
        settlers.add(settler);
    }

    /** The revision of this attempt's first read. Reads the key if there was none. */
    long revision(Bytes readable) {
        if (snapshot == 0) {
            load(readable, GetOptions.DEFAULT);
        }
        return snapshot;
    }

    private boolean isOneMoment() {
        return isolation == Isolation.SERIALIZABLE || isolation == Isolation.SERIALIZABLE_SNAPSHOT;
    }

    private boolean detectsConflicts() {
        return isolation != Isolation.READ_COMMITTED;
    }

    private boolean isReadOnly() {
        return written.isEmpty() && added.isEmpty();
    }

    private Optional<KeyValue> fetch(Bytes key) {
        return detectsConflicts()
                ? read.computeIfAbsent(
                        key, same -> load(key, GetOptions.DEFAULT).findFirst())
                : load(key, GetOptions.DEFAULT).findFirst();
    }

    private GetResult load(Bytes key, GetOptions options) {
        GetResult found = awaitRead(client.kv().get(key, options.withRevision(readRevision())));
        snapshot = snapshot == 0 ? found.header().revision() : snapshot;
        return found;
    }

    private long readRevision() {
        return isOneMoment() ? snapshot : 0;
    }

    /** Returns false after a conflict. */
    private boolean tryCommit() {
        CompletableFuture<Boolean> committed = new CompletableFuture<>();
        settlers.forEach(settler -> settler.accept(committed));
        try {
            committed.complete(isReadOnly() ? areReadsOfOneMoment() : write());
        } finally {
            committed.complete(false);
        }
        if (guards.isEmpty() || (committed.join() && !isReadOnly())) {
            return committed.join();
        }
        // The gets also keep etcd from comparing the keys of a member that lags.
        List<Op> gets = guards.stream().map(guard -> keysOf(guard, 0)).toList();
        TxnResult now = await(client.kv().commit(new Op.Txn(guards, gets, List.of())));
        if (!now.succeeded()) {
            throw new RecipeException(RecipeException.Reason.NOT_HELD);
        }
        return committed.join() && (readRevision() == 0 || didGuardsHoldAtSnapshot(now));
    }

    /** Only {@link Isolation#REPEATABLE_READS} reads at several revisions and promises that they fit together. */
    private boolean areReadsOfOneMoment() {
        return isolation != Isolation.REPEATABLE_READS
                || prefixes.size() + read.size() + guards.size() <= 1
                || send(List.of());
    }

    /**
     * A guard that holds now held at the snapshot if its keys were the same then. Comparing the reads instead would
     * limit their number, and a function that reads busy keys under a lock would never end.
     */
    private boolean didGuardsHoldAtSnapshot(TxnResult now) {
        for (int i = 0; i < guards.size(); i++) {
            Compare guard = guards.get(i);
            List<KeyValue> pairs = now.get(i).pairs();
            if (pairs.stream().anyMatch(pair -> pair.modRevision() > snapshot)) {
                return false;
            }
            boolean mayLackAKey = pairs.isEmpty() || !guard.end().isEmpty(); // a deletion leaves no trace
            if (mayLackAKey
                    && !lookUp(List.of(keysOf(guard, snapshot))).get(0).pairs().equals(pairs)) {
                return false;
            }
        }
        return true;
    }

    private static Op keysOf(Compare guard, long revision) {
        GetOptions options = GetOptions.DEFAULT.withKeysOnly().withRevision(revision);
        return Op.get(guard.key(), guard.end().isEmpty() ? options : options.withRange(guard.end()));
    }

    private TxnResult lookUp(List<Op> gets) {
        return awaitRead(client.kv().commit(new Op.Txn(List.of(), gets, List.of())));
    }

    /**
     * A nested put counts as one more operation, and holds its value twice. A commit that is too large for that reads
     * those keys, so that it needs no nesting.
     */
    private boolean write() {
        try {
            return send(writes());
        } catch (SteleException e) {
            List<Bytes> nested =
                    written.keySet().stream().filter(this::isNested).toList();
            if (nested.isEmpty() || !Failures.isTooLarge(e)) {
                throw e;
            }
            GetOptions options = GetOptions.DEFAULT.withKeysOnly().withRevision(readRevision());
            TxnResult found =
                    lookUp(nested.stream().map(key -> Op.get(key, options)).toList());
            for (int i = 0; i < nested.size(); i++) {
                read.put(nested.get(i), found.get(i).findFirst());
            }
            return send(writes());
        }
    }

    /** Whether the key keeps its lease, and only the server knows whether it exists. */
    private boolean isNested(Bytes key) {
        return !leases.containsKey(key) && !read.containsKey(key);
    }

    private boolean wasFound(Bytes key) {
        return read.getOrDefault(key, Optional.empty()).isPresent();
    }

    private List<Op> writes() {
        List<Op> writes = new ArrayList<>();
        written.forEach((key, value) -> writes.add(value.isPresent() ? putOf(key, value.get()) : Op.delete(key)));
        writes.addAll(added);
        return writes;
    }

    /** The server refuses to keep the lease of a key that does not exist. */
    private Op putOf(Bytes key, Bytes value) {
        Op keeping = Op.put(key, value, PutOptions.DEFAULT.withIgnoreLease());
        Op setting = Op.put(key, value, PutOptions.DEFAULT.withLease(leases.getOrDefault(key, 0L)));
        if (isNested(key)) {
            return Op.txn(List.of(Compare.exists(key)), List.of(keeping), List.of(setting));
        }
        return wasFound(key) && !leases.containsKey(key) ? keeping : setting;
    }

    private boolean send(List<Op> writes) {
        List<Compare> compares = new ArrayList<>(prefixes);
        read.forEach((key, pair) -> compares.add(pair.map(Compare::unchanged).orElse(Compare.absent(key))));
        if (isolation == Isolation.SERIALIZABLE_SNAPSHOT && snapshot != 0) {
            written.keySet().stream()
                    .filter(key -> !read.containsKey(key))
                    .forEach(key -> compares.add(Compare.modRevision(key, CompareResult.LESS, snapshot + 1)));
        }
        compares.addAll(guards);
        Op.Txn txn = new Op.Txn(compares, writes, List.of());
        // A mod revision never comes back. A key that was missing can be missing again.
        boolean isGuarded = !settlers.isEmpty() || written.keySet().stream().anyMatch(this::wasFound);
        try {
            return await(
                            isGuarded
                                    ? GuardedWrite.commitOnce(client, txn)
                                    : client.kv().commit(txn))
                    .succeeded();
        } catch (ResultCompactedException e) {
            return e.succeeded(); // only the pairs that an added operation returns are missing
        }
    }

    /** A compaction or a restore can take the snapshot away. Of all errors, only that one counts as a conflict. */
    private <T> T awaitRead(CompletableFuture<T> future) {
        try {
            return await(future);
        } catch (SteleException e) {
            isSnapshotGone |= e.code() == ErrorCode.OUT_OF_RANGE;
            throw e;
        }
    }

    private <T> T await(CompletableFuture<T> future) {
        try {
            return Internals.scheduler(client).join(future);
        } catch (CompletionException e) {
            if (e.getCause() instanceof SteleException cause) {
                throw cause;
            }
            throw e;
        }
    }
}
