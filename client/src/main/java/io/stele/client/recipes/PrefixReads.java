package io.stele.client.recipes;

import io.stele.client.Bytes;
import io.stele.client.ClientView;
import io.stele.client.GetOptions;
import io.stele.client.GetResult;
import io.stele.client.KeyValue;
import io.stele.client.internal.Unblocked;
import io.stele.client.recipes.CacheContents.Version;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Reads the keys of a {@link PrefixCache} from the store: all of them, or only what differs from a known version. */
final class PrefixReads {
    private static final Bytes ZERO = Bytes.of(new byte[1]);

    private final ClientView client;
    private final Bytes prefix;
    private final boolean hasSelector;
    private final GetOptions everything;
    private final GetOptions selected;
    private final BooleanSupplier isAwaited;

    /** The selector may be null. An update is abandoned between two reads once it is no longer awaited. */
    PrefixReads(
            ClientView client,
            Bytes prefix,
            boolean isSingleKey,
            @Nullable String selector,
            BooleanSupplier isAwaited) {
        this.client = client;
        this.prefix = prefix;
        this.isAwaited = isAwaited;
        hasSelector = selector != null;
        everything = isSingleKey ? GetOptions.DEFAULT : GetOptions.DEFAULT.withPrefix();
        selected = selector != null ? everything.withSelector(selector) : everything;
    }

    CompletableFuture<GetResult> list() {
        return get(prefix, selected);
    }

    /** Moves a version to the store's revision if the store has as many keys and none is newer. It reads no value. */
    CompletableFuture<Version> confirm(Version known) {
        return get(prefix, newerThan(known).withKeysOnly().withLimit(1))
                .thenApply(found -> found.pairs().isEmpty() && found.count() == known.tree().size
                        ? known.next(known.tree(), found.header().revision())
                        : known);
    }

    /**
     * Returns the store's version. It adds the newer pairs to the known ones, which gives all of the store's pairs and
     * the deleted ones, and then finds those by counting. All reads are at the revision of the first.
     */
    CompletableFuture<Version> update(Version known) {
        return then(get(prefix, hasSelector ? newerThan(known).withKeysOnly() : newerThan(known)), newer -> {
            long revision = newer.header().revision();
            GetOptions pinned = selected.withRevision(revision);
            CompletableFuture<PairTree> current;
            if (hasSelector) {
                current = then(
                        withMatches(known.tree(), newer.pairs(), pinned),
                        tree -> then(
                                get(prefix, pinned.withCountOnly()),
                                all -> withoutDeleted(tree, 0, tree.size, all.count(), pinned)));
            } else {
                PairTree tree = with(known.tree(), newer.pairs());
                current = withoutDeleted(tree, 0, tree.size, newer.count(), pinned);
            }
            return current.thenApply(tree -> known.next(tree, revision));
        });
    }

    /** A selector takes no revision bounds, so this selects from each run of neighbouring changed keys. */
    private CompletableFuture<PairTree> withMatches(PairTree known, List<KeyValue> changed, GetOptions options) {
        PairTree unchanged = known;
        for (KeyValue pair : changed) {
            unchanged = unchanged.without(pair.key());
        }
        CompletableFuture<PairTree> result = CompletableFuture.completedFuture(unchanged);
        int next = 0;
        while (next < changed.size()) {
            Bytes first = changed.get(next).key();
            int gap = unchanged.rank(first, false);
            while (next < changed.size() && unchanged.rank(changed.get(next).key(), false) == gap) {
                next++;
            }
            GetOptions run = options.withRange(changed.get(next - 1).key().plus(ZERO));
            result = then(result, tree -> then(get(first, run), matches -> done(with(tree, matches.pairs()))));
        }
        return result;
    }

    /**
     * Removes the deleted keys among those from position {@code from} up to {@code to}, of which the store has {@code
     * count}. It halves the range until at least half of a part is deleted, and then reads the keys that are left.
     */
    private CompletableFuture<PairTree> withoutDeleted(
            PairTree tree, int from, int to, long count, GetOptions options) {
        if (count == to - from) {
            return done(tree);
        }
        if (count > to - from) {
            throw new IllegalStateException("the store has keys that the cache has missed; it may have been restored");
        }
        if (count == 0) {
            return done(keepOnly(tree, from, to, List.of()));
        }
        if (2 * count <= to - from) {
            return then(
                    get(tree, from, to, options.withKeysOnly()), left -> done(keepOnly(tree, from, to, left.pairs())));
        }
        int middle = (from + to) >>> 1;
        return then(
                get(tree, from, middle, options.withCountOnly()),
                lower -> then( // the upper half comes first, so that the positions of the lower one stay
                        withoutDeleted(tree, middle, to, count - lower.count(), options),
                        rest -> withoutDeleted(rest, from, middle, lower.count(), options)));
    }

    private static PairTree keepOnly(PairTree tree, int from, int to, List<KeyValue> left) {
        Set<Bytes> keys = new HashSet<>();
        left.forEach(pair -> keys.add(pair.key()));
        PairTree result = tree;
        for (int i = from; i < to; i++) {
            Bytes key = tree.at(i).key;
            result = keys.contains(key) ? result : result.without(key);
        }
        return result;
    }

    private static PairTree with(PairTree tree, List<KeyValue> pairs) {
        PairTree result = tree;
        for (KeyValue pair : pairs) {
            result = result.with(pair);
        }
        return result;
    }

    private GetOptions newerThan(Version known) {
        return everything.withModRevisions(known.revision() + 1, 0);
    }

    private static CompletableFuture<PairTree> done(PairTree tree) {
        return CompletableFuture.completedFuture(tree);
    }

    /** Continues off the network thread. */
    private <T, R> CompletableFuture<R> then(CompletableFuture<T> step, Function<T, CompletableFuture<R>> next) {
        return step.thenComposeAsync(
                result -> isAwaited.getAsBoolean()
                        ? next.apply(result)
                        : CompletableFuture.failedFuture(new CancellationException()),
                Internals.scheduler(client));
    }

    private CompletableFuture<GetResult> get(PairTree tree, int from, int to, GetOptions options) {
        return get(tree.at(from).key, options.withRange(tree.at(to - 1).key.plus(ZERO)));
    }

    private CompletableFuture<GetResult> get(Bytes key, GetOptions range) {
        return Unblocked.call(() -> client.kv().get(key, range));
    }
}
