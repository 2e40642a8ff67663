package io.stele.client.recipes;

import io.stele.client.Bytes;
import io.stele.client.ClientView;
import io.stele.client.Compare;
import io.stele.client.GetOptions;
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
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Software transactional memory. A function's writes are buffered and committed in one transaction. On a conflict the
 * function runs again after a random pause, so it should have no other side effects.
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
    private final TreeMap<Bytes, KeyValue> read = new TreeMap<>();
    private final Map<Bytes, Long> readRevisions = new HashMap<>();

    /** The new values; null for a deletion. */
    private final TreeMap<Bytes, Bytes> written = new TreeMap<>();

    private final Set<Bytes> deleted = new HashSet<>();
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
     * @throws RecipeException with {@link RecipeException.Reason#CONFLICT} if no attempt committed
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
                if (stm.commit()) {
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

    /** Returns the value of a key, if it exists. */
    public Optional<Bytes> find(Bytes key) {
        return Optional.ofNullable(get(key));
    }

    /** Like {@link #find}, with null for no value. */
    public Bytes get(Bytes key) {
        if (written.containsKey(key)) {
            return written.get(key);
        }
        KeyValue pair = fetch(key);
        return pair == null ? null : pair.value();
    }

    /**
     * Buffers a put until the commit. This transaction's later reads see the value. A key that exists stays on its
     * lease, unless this transaction has deleted it before.
     */
    public void put(Bytes key, Bytes value) {
        written.put(key, Objects.requireNonNull(value, "value"));
    }

    /** Buffers a delete until the commit. This transaction's later reads do not find the key. */
    public void delete(Bytes key) {
        written.put(key, null);
        deleted.add(key);
    }

    private KeyValue fetch(Bytes key) {
        if (isolation != Isolation.READ_COMMITTED && readRevisions.containsKey(key)) {
            return read.get(key);
        }
        boolean isOneMoment = isolation == Isolation.SERIALIZABLE || isolation == Isolation.SERIALIZABLE_SNAPSHOT;
        GetOptions options = isOneMoment ? GetOptions.DEFAULT.withRevision(snapshot) : GetOptions.DEFAULT;
        var found = await(client.kv().get(key, options));
        KeyValue pair = found.first();
        snapshot = snapshot == 0 ? found.header().revision() : snapshot;
        read.put(key, pair);
        readRevisions.put(key, pair == null ? 0 : pair.modRevision());
        return pair;
    }

    /**
     * Whether each key that is put exists, and so may have a lease to keep. Those that the function has not read are
     * looked up. The result lacks a key that was deleted first, or that the user may only write.
     */
    private Map<Bytes, Boolean> existence() {
        Map<Bytes, CompletableFuture<Boolean>> lookups = new TreeMap<>();
        for (Bytes key : written.keySet()) {
            if (!deleted.contains(key)) {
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

    private static Op write(Bytes key, Bytes value, boolean isReplaced) {
        return value == null
                ? Op.delete(key)
                : Op.put(key, value, isReplaced ? PutOptions.DEFAULT.withIgnoreLease() : PutOptions.DEFAULT);
    }

    private boolean commit() {
        List<Compare> compares = new ArrayList<>();
        if (isolation != Isolation.READ_COMMITTED) {
            readRevisions.forEach(
                    (key, revision) -> compares.add(Compare.modRevision(key, CompareResult.EQUAL, revision)));
        }
        if (isolation == Isolation.SERIALIZABLE_SNAPSHOT && snapshot != 0) {
            for (Bytes key : written.keySet()) {
                compares.add(Compare.modRevision(key, CompareResult.LESS, snapshot + 1));
            }
        }
        if (written.isEmpty() && (compares.size() <= 1 || isolation != Isolation.REPEATABLE_READS)) {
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
        Op.Txn txn = new Op.Txn(compares, writes, List.of());
        // A mod revision never comes back. A key that was missing can be missing again.
        boolean isFenced = isolation != Isolation.READ_COMMITTED
                && written.keySet().stream().anyMatch(key -> read.get(key) != null);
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
