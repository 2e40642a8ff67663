package io.stele.client.recipes;

import io.stele.client.Bytes;
import io.stele.client.ClientView;
import io.stele.client.GetOptions;
import io.stele.client.GetResult;
import io.stele.client.KeyValue;
import io.stele.client.internal.Unblocked;
import io.stele.client.recipes.CacheContents.Version;
import java.util.concurrent.CompletableFuture;

/** Reads the keys of a {@link PrefixCache} from the store. */
record PrefixReads(ClientView client, Bytes prefix, GetOptions options, boolean hasSelector) {
    CompletableFuture<GetResult> list() {
        return get(options);
    }

    /** Moves a version to the store's revision if the store has as many keys and none is newer. It reads no value. */
    CompletableFuture<Version> confirm(Version known) {
        return get(newerThan(known).withKeysOnly().withLimit(1))
                .thenApply(found -> found.pairs().isEmpty() && found.count() == known.tree().size
                        ? known.next(known.tree(), found.header().revision())
                        : known);
    }

    /** Returns the store's version. The newer pairs are enough, unless the number of keys shows a deletion. */
    CompletableFuture<Version> update(Version known) {
        if (hasSelector) { // it takes no revision bounds
            return listAgain(known);
        }
        return get(newerThan(known))
                .thenComposeAsync(
                        newer -> {
                            PairTree tree = known.tree();
                            for (KeyValue pair : newer.pairs()) {
                                tree = tree.with(pair);
                            }
                            return tree.size == newer.count()
                                    ? CompletableFuture.completedFuture(
                                            known.next(tree, newer.header().revision()))
                                    : listAgain(known);
                        },
                        Internals.scheduler(client));
    }

    private CompletableFuture<Version> listAgain(Version known) {
        return list().thenApplyAsync(
                        all -> known.next(PairTree.of(all.pairs()), all.header().revision()),
                        Internals.scheduler(client));
    }

    private GetOptions newerThan(Version known) {
        return options.withModRevisions(known.revision() + 1, 0);
    }

    private CompletableFuture<GetResult> get(GetOptions range) {
        return Unblocked.call(() -> client.kv().get(prefix, range));
    }
}
