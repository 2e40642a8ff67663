package io.stele.client.recipes;

import io.stele.client.Compare;
import io.stele.client.DeleteOptions;
import io.stele.client.KeyValue;
import io.stele.client.Op;
import io.stele.client.TxnResult;
import io.stele.client.UnknownOutcomeException;
import io.stele.transport.codec.ErrorCode;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The write that deletes the first of some queue items that is left. Its reply is as short as possible, because a
 * deduplication session stores only a short reply for the client's retry.
 *
 * <p>A single candidate was read with its value, so the reply says only whether it was deleted. With several, each
 * consumer would have to read all of their values, so the reply carries the deleted one. If that is long and the reply
 * is lost, the keys do not show which consumer has deleted which item, and the loss is reported.
 *
 * @param candidates in the order of their keys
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
        return (candidates.size() == 1 ? removeOnly() : removeFirst())
                .exceptionallyCompose(failure ->
                        CompletableFuture.failedFuture(Failures.isApplied(failure) ? replyLost(failure) : failure));
    }

    private UnknownOutcomeException replyLost(Throwable failure) {
        return new UnknownOutcomeException(
                ErrorCode.ABORTED,
                "the reply to the removal of " + describe(candidates) + " was lost: " + Failures.message(failure));
    }

    private CompletableFuture<KeyValue> removeOnly() {
        KeyValue item = candidates.get(0);
        return FencedWrite.commitOnce(keys.client, deletion(item, DeleteOptions.DEFAULT))
                .thenApply(result -> result.succeeded() ? item : null);
    }

    /** This write has no fence: a second copy would remove a second item. */
    private CompletableFuture<KeyValue> removeFirst() {
        return keys.client.kv().commit(search(candidates)).thenApply(QueueRemoval::removed);
    }

    /**
     * A binary search for the first key that exists, so that the reply has a part for each level instead of one for
     * each item. The comparison of the predecessor spares the server that of the range.
     */
    private Op.Txn search(List<KeyValue> items) {
        if (items.size() == 1) {
            return deletion(items.get(0), DeleteOptions.DEFAULT.withPrevious());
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

    private Op.Txn deletion(KeyValue item, DeleteOptions options) {
        return new Op.Txn(keys.isFree(item), List.of(Op.delete(item.key(), options)), List.of());
    }

    private static KeyValue removed(TxnResult result) {
        if (result.results().isEmpty()) {
            return null;
        }
        return result.results().get(0) instanceof TxnResult half
                ? removed(half)
                : result.delete(0).previous().get(0);
    }
}
