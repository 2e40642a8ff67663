package io.stele.client.recipes;

import io.stele.client.Compare;
import io.stele.client.KeyValue;
import io.stele.client.Op;
import io.stele.client.TxnResult;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The write that deletes the first of some queue items that is left. Its reply says only which one that was, and the
 * values are read beforehand. A value in the reply could be lost with the connection, and a compaction could then
 * remove its last copy.
 *
 * <p>The cost is that a consumer also reads the items that its rivals get. Reserving the item first would avoid that,
 * but would take a lease and a second write.
 *
 * @param candidates with their values, in the order of their keys
 */
record QueueRemoval(QueueKeys keys, List<KeyValue> candidates) {
    /** Their search nests seven transactions, where Stele allows eight. */
    static final int CANDIDATES_MAX = 64;

    /** Names the items for a report of a loss. The history has the value at that revision until it is compacted. */
    static String describe(List<KeyValue> candidates) {
        KeyValue first = candidates.get(0);
        return "the queue item " + first.key() + " of revision " + first.modRevision()
                + (candidates.size() == 1 ? "" : ", or one of the next " + (candidates.size() - 1) + ",");
    }

    /** Returns the item, or null if others were first. If an item may be gone, the failure's outcome is unknown. */
    CompletableFuture<KeyValue> send() {
        Op.Txn search = search(candidates);
        // With several candidates the write has no fence: a second copy would remove a second item.
        CompletableFuture<TxnResult> sent = candidates.size() == 1
                ? FencedWrite.commitOnce(keys.client, search)
                : keys.client.kv().commit(search);
        return sent.thenApply(result -> removed(candidates, result));
    }

    /**
     * A binary search for the first key that exists, so that the reply has a part for each level instead of one for
     * each item. The comparison of the predecessor spares the server that of the range.
     */
    private Op.Txn search(List<KeyValue> items) {
        if (items.size() == 1) {
            KeyValue item = items.get(0);
            return new Op.Txn(keys.isFree(item), List.of(Op.delete(item.key())), List.of());
        }
        int middle = items.size() / 2;
        List<Compare> isFirstHalfGone = List.of(
                Compare.absent(items.get(middle - 1).key()),
                Compare.absent(items.get(0).key()).withRange(items.get(middle).key()));
        return new Op.Txn(
                isFirstHalfGone,
                List.of(search(items.subList(middle, items.size()))),
                List.of(search(items.subList(0, middle))));
    }

    /** Follows the path that the search has taken. */
    private static KeyValue removed(List<KeyValue> items, TxnResult result) {
        if (items.size() == 1) {
            return result.succeeded() ? items.get(0) : null;
        }
        int middle = items.size() / 2;
        return removed(
                result.succeeded() ? items.subList(middle, items.size()) : items.subList(0, middle), result.txn(0));
    }
}
