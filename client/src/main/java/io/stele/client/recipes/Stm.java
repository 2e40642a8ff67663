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
import io.stele.client.SteleException;
import io.stele.client.internal.ConflictBackoff;
import io.stele.client.internal.Scheduler;
import io.stele.protocol.ApiError;
import io.stele.protocol.ErrorTexts;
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

/**
 * Software transactional memory. A function's writes are buffered and committed in one transaction. On a conflict the
 * function runs again after a random pause, so it should have no other side effects.
 *
 * <p>This is also where recipes combine. A lock, a leadership or a shard guards the transaction through {@link
 * #require}, and {@link WorkQueue#put(Stm, Bytes)} and {@link WorkQueue.Reservation#acknowledge(Stm)} join it.
 *
 * <p>The commit compares each key that the function has used, and the server allows 128 comparisons and 128 writes by
 * default. A function that only reads has no such limit. An instance belongs to the thread that runs the function.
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

    /** The pairs as they were read; null for a key that was absent. */
    private final TreeMap<Bytes, KeyValue> read = new TreeMap<>();

    /** The new values; null for a deletion. */
    private final TreeMap<Bytes, Bytes> written = new TreeMap<>();

    /** The written keys that do not keep their lease, with the new one or 0. */
    private final Map<Bytes, Long> leases = new HashMap<>();

    /** Each holds while no key with a prefix that was read has been created or changed. */
    private final List<Compare> prefixes = new ArrayList<>();

    private final List<Compare> guards = new ArrayList<>();
    private final List<Op> added = new ArrayList<>();

    /** Each runs before the commit is sent, with a future of whether it is known to have succeeded. */
    private final List<Consumer<CompletableFuture<Boolean>>> settlers = new ArrayList<>();

    private long snapshot;

    private Stm(ClientView client, Isolation isolation) {
        this.client = client;
        this.isolation = isolation;
    }

    /** Runs the function at most {@link #ATTEMPTS_DEFAULT} times. */
    public static <T> T run(ClientView client, Isolation isolation, Function<Stm, T> function) {
        return run(client, isolation, ATTEMPTS_DEFAULT, function);
    }

    /**
     * Runs the function on the calling thread until it commits, and returns its last result. The pause after a conflict
     * is random, and its limit grows up to a second. After five seconds of pauses it is 100 ms.
     *
     * @throws RecipeException with {@link RecipeException.Reason#CONFLICT} if no attempt committed, and with {@link
     *     RecipeException.Reason#NOT_HELD} if a condition of {@link #require} does not hold
     */
    public static <T> T run(ClientView client, Isolation isolation, int attemptsMax, Function<Stm, T> function) {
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
                if (stm.tryCommit()) {
                    return result;
                }
            } catch (SteleException e) {
                // Retry only if the revision being read was compacted.
                if (e.code() != ErrorCode.OUT_OF_RANGE || !Failures.isNotApplied(e)) {
                    throw e;
                }
            }
        }
        throw new RecipeException(
                RecipeException.Reason.CONFLICT,
                "each of " + attemptsMax + " attempts met a conflict; none was applied");
    }

    /** Runs the function with {@link Isolation#SERIALIZABLE_SNAPSHOT}. */
    public static <T> T run(ClientView client, Function<Stm, T> function) {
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
        return Optional.ofNullable(get(key));
    }

    /** Like {@link #get(Bytes)}, for a UTF-8 key. */
    public Bytes get(String key) {
        return get(Bytes.of(key));
    }

    /** Like {@link #find(Bytes)}, with null for no value. */
    public Bytes get(Bytes key) {
        if (written.containsKey(key)) {
            return written.get(key);
        }
        KeyValue pair = fetch(key);
        return pair == null ? null : pair.value();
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
        long revision = isOneMoment() ? snapshot : found.header().revision();
        prefixes.add(
                Compare.modRevision(prefix, CompareResult.LESS, revision + 1).withPrefix());
        if (isolation == Isolation.READ_COMMITTED) {
            read.keySet().removeIf(key -> key.startsWith(prefix));
        }
        for (KeyValue pair : found.pairs()) {
            if (!read.containsKey(pair.key())) {
                read.put(pair.key(), pair);
            }
        }
        SortedMap<Bytes, Bytes> all = new TreeMap<>();
        read.forEach((key, pair) -> all.put(key, pair == null ? null : pair.value()));
        all.putAll(written);
        all.entrySet()
                .removeIf(entry -> entry.getValue() == null || !entry.getKey().startsWith(prefix));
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
     * <p>If the function has not read the key, the commit first looks up whether it exists. A key that the user may not
     * read gets a plain put, without its lease. Only the default isolation also detects that another client creates
     * such a key just before the commit.
     */
    public void put(Bytes key, Bytes value) {
        written.put(key, Objects.requireNonNull(value, "value"));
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
        written.put(key, null);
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

    private GetResult load(Bytes key, GetOptions options) {
        GetResult found = await(client.kv().get(key, isOneMoment() ? options.withRevision(snapshot) : options));
        snapshot = snapshot == 0 ? found.header().revision() : snapshot;
        return found;
    }

    private KeyValue fetch(Bytes key) {
        if (isolation == Isolation.READ_COMMITTED || !read.containsKey(key)) {
            read.put(key, load(key, GetOptions.DEFAULT).first());
        }
        return read.get(key);
    }

    /**
     * Whether each key that is put exists, and so may have a lease to keep. Those that the function has not read are
     * looked up. The result lacks a key that is in {@link #leases}, or that the user may only write.
     */
    private Map<Bytes, Boolean> existence() {
        Map<Bytes, CompletableFuture<Boolean>> lookups = new TreeMap<>();
        for (Bytes key : written.keySet()) {
            if (!leases.containsKey(key)) {
                lookups.put(
                        key,
                        read.containsKey(key) ? CompletableFuture.completedFuture(read.get(key) != null) : exists(key));
            }
        }
        Map<Bytes, Boolean> found = new HashMap<>();
        lookups.forEach((key, lookup) -> found.compute(key, (same, none) -> await(lookup)));
        return found;
    }

    /** Completes with null if the user may not read the key. */
    private CompletableFuture<Boolean> exists(Bytes key) {
        return client.kv()
                .txn()
                .then(Op.get(key, GetOptions.DEFAULT.withCountOnly()))
                .commit()
                .thenApply(result -> result.get(0).count() > 0)
                .exceptionallyCompose(failure ->
                        Failures.cause(failure) instanceof SteleException e && e.code() == ErrorCode.PERMISSION_DENIED
                                ? CompletableFuture.completedFuture(null)
                                : CompletableFuture.failedFuture(failure));
    }

    private Op write(Bytes key, Bytes value, boolean isReplaced) {
        PutOptions options = isReplaced
                ? PutOptions.DEFAULT.withIgnoreLease()
                : PutOptions.DEFAULT.withLease(leases.getOrDefault(key, 0L));
        return value == null ? Op.delete(key) : Op.put(key, value, options);
    }

    /** Returns false after a conflict. */
    private boolean tryCommit() {
        CompletableFuture<Boolean> committed = new CompletableFuture<>();
        settlers.forEach(settler -> settler.accept(committed));
        try {
            committed.complete(send());
        } finally {
            committed.complete(false);
        }
        if (!guards.isEmpty() && (!committed.join() || isReadOnly())) {
            // Without a linearizable get, etcd would compare the keys of a member that may lag.
            Op get = Op.get(guards.get(0).key(), GetOptions.DEFAULT.withCountOnly());
            if (!await(client.kv().commit(new Op.Txn(guards, List.of(get), List.of())))
                    .succeeded()) {
                throw new RecipeException(RecipeException.Reason.NOT_HELD);
            }
        }
        return committed.join();
    }

    private boolean isReadOnly() {
        return written.isEmpty() && added.isEmpty();
    }

    private boolean send() {
        List<Compare> compares = new ArrayList<>();
        if (isolation != Isolation.READ_COMMITTED) {
            compares.addAll(prefixes);
            read.forEach((key, pair) ->
                    compares.add(Compare.modRevision(key, CompareResult.EQUAL, pair == null ? 0 : pair.modRevision())));
        }
        if (isolation == Isolation.SERIALIZABLE_SNAPSHOT && snapshot != 0) {
            written.keySet().stream()
                    .filter(key -> !read.containsKey(key))
                    .forEach(key -> compares.add(Compare.modRevision(key, CompareResult.LESS, snapshot + 1)));
        }
        if (isReadOnly() && (compares.size() <= 1 || isolation != Isolation.REPEATABLE_READS)) {
            return true; // the reads came from one revision
        }
        Map<Bytes, Boolean> exists = existence();
        List<Op> writes = new ArrayList<>();
        written.forEach((key, value) -> {
            writes.add(write(key, value, exists.getOrDefault(key, false)));
            boolean isCreated = !exists.getOrDefault(key, true);
            if (isCreated && isolation == Isolation.SERIALIZABLE_SNAPSHOT && snapshot == 0) {
                compares.add(Compare.absent(key)); // another client may create it on a lease
            }
        });
        compares.addAll(guards);
        writes.addAll(added);
        Op.Txn txn = new Op.Txn(compares, writes, List.of());
        // A mod revision never comes back. A key that was missing can be missing again.
        boolean isFenced = !settlers.isEmpty()
                || (isolation != Isolation.READ_COMMITTED
                        && written.keySet().stream().anyMatch(key -> read.get(key) != null));
        try {
            return await(
                            isFenced
                                    ? FencedWrite.commitOnce(client, txn)
                                    : client.kv().commit(txn))
                    .succeeded();
        } catch (SteleException e) {
            if (ErrorTexts.etcdError(e.getMessage()) == ApiError.KEY_NOT_FOUND && Failures.isNotApplied(e)) {
                return false; // a key that was to keep its lease has gone
            }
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
