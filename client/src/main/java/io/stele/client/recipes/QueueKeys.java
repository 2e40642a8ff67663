package io.stele.client.recipes;

import io.stele.client.Bytes;
import io.stele.client.ClientView;
import io.stele.client.Compare;
import io.stele.client.GetOptions;
import io.stele.client.GetResult;
import io.stele.client.KeyValue;
import io.stele.client.Op;
import io.stele.client.WatchEvent;
import io.stele.client.WatchOptions;
import io.stele.protocol.codec.SortOrder;
import io.stele.protocol.codec.SortTarget;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * Names, reads and watches the keys of a {@link WorkQueue}.
 *
 * <pre>
 *   NAME/00007/~REVISION-COUNT-RANDOM   an item of priority 7; the order of the keys is the order of delivery
 *   NAME/00007/RANDOM                   an item put by release 0.4.0 or older, ordered by its create revision
 *   NAME/~reserved/00007/...            hides that item: on a consumer's lease, or on one that times a delay
 *   NAME/~undeliverable/...             the queue of dead letters
 *   NAME/~unseen/00007/...              its version is the number of that item's attempts that no worker got
 *   NAME/~waiting/LEASE                 a consumer's ticket: see {@link QueueReserver}
 * </pre>
 *
 * <p>Any other key under the name, such as an item of the queue {@code NAME/urgent}, is left alone.
 */
final class QueueKeys {
    static final String DEAD_LETTERS = "~undeliverable/";

    private static final int PRIORITY_LENGTH = "00000/".length();
    private static final Pattern ITEM_NAME = Pattern.compile("[0-9]{5}/~?[0-9a-f-]+");
    private static final Bytes ORDERED = Bytes.of("~");
    private static final GetOptions KEYS = GetOptions.DEFAULT.withKeysOnly();

    /** The keys of the first items that are not reserved, and all tickets, oldest first. */
    record Head(List<KeyValue> free, List<Bytes> tickets, long revision) {}

    final ClientView client;
    final Bytes prefix;
    final Bytes tickets;

    private final Bytes itemsStart;
    private final Bytes itemsEnd;
    private final Bytes reservations;
    private final Bytes unseen;

    /** The number of reservations, tickets and foreign keys at the last read. It sizes the next. */
    private volatile int busyCount;

    QueueKeys(ClientView client, Bytes prefix) {
        this.client = client;
        this.prefix = prefix;
        itemsStart = prefix.plus("0");
        itemsEnd = prefix.plus("9").prefixEnd();
        reservations = prefix.plus("~reserved/");
        unseen = prefix.plus("~unseen/");
        tickets = prefix.plus("~waiting/");
    }

    Bytes newItem(int priority, long revision, long count) {
        long random = Internals.scheduler(client).random(0, Long.MAX_VALUE);
        return prefix.plus(String.format(Locale.ROOT, "%05d/~%016x-%012x-%x", priority, revision, count, random));
    }

    private Bytes name(KeyValue item) {
        return item.key().from(prefix.length());
    }

    Bytes reservation(KeyValue item) {
        return reservations.plus(name(item));
    }

    Bytes unseen(KeyValue item) {
        return unseen.plus(name(item));
    }

    Bytes deadLetter(KeyValue item) {
        return prefix.plus(DEAD_LETTERS).plus(name(item));
    }

    private boolean isOrderedByKey(KeyValue item) {
        Bytes name = name(item);
        return name.length() > PRIORITY_LENGTH && name.from(PRIORITY_LENGTH).startsWith(ORDERED);
    }

    List<Compare> isFree(KeyValue item) {
        return List.of(Compare.unchanged(item), Compare.absent(reservation(item)));
    }

    CompletableFuture<Long> count() {
        return client.kv()
                .get(itemsStart, GetOptions.DEFAULT.withRange(itemsEnd).withCountOnly())
                .thenApply(GetResult::count);
    }

    /** Reads the key of a free item for each ticket and of this many more, as far as there are any. */
    CompletableFuture<Head> read(int count) {
        GetOptions first = KEYS.withLimit(2L * busyCount + count);
        return client.kv()
                .txn()
                .then(
                        Op.get(reservations, KEYS.withPrefix()),
                        Op.get(tickets, KEYS.withPrefix()),
                        Op.get(itemsStart, first.withRange(itemsEnd)),
                        Op.get(unseen, KEYS.withPrefix().withLimit(1)))
                .commit()
                .thenCompose(result -> {
                    Set<Bytes> reserved = new HashSet<>();
                    result.get(0).pairs().forEach(pair -> reserved.add(pair.key()));
                    List<Bytes> line = result.get(1).pairs().stream()
                            .sorted(Comparator.comparingLong(KeyValue::createRevision))
                            .map(KeyValue::key)
                            .toList();
                    GetResult items = (GetResult) result.results().get(2);
                    result.get(3).findFirst().ifPresent(oldest -> dropIfOrphaned(oldest.key(), items));
                    int passed = reserved.size() + line.size() + foreignCount(items);
                    busyCount = passed;
                    List<KeyValue> free = without(reserved, items);
                    if (items.more() && free.size() < line.size() + count) {
                        return read(count);
                    }
                    long revision = result.header().revision();
                    Function<List<KeyValue>, CompletableFuture<Head>> head =
                            chosen -> CompletableFuture.completedFuture(new Head(chosen, line, revision));
                    if (free.isEmpty() || isOrderedByKey(free.get(0))) {
                        return head.apply(
                                free.stream().takeWhile(this::isOrderedByKey).toList());
                    }
                    return oldestLike(free.get(0), first)
                            .thenApply(found -> {
                                busyCount = passed + foreignCount(found);
                                return without(reserved, found);
                            })
                            .thenCompose(oldest -> oldest.isEmpty() ? read(count) : head.apply(oldest));
                });
    }

    /** Release 0.10.0 can remove an item without its unseen attempts. After a failure, the next read tries. */
    private void dropIfOrphaned(Bytes unseenKey, GetResult firstItems) {
        Bytes item = prefix.plus(unseenKey.from(unseen.length()));
        if (firstItems.pairs().isEmpty() || firstItems.pairs().get(0).key().compareTo(item) > 0) {
            var unused = client.kv()
                    .txn()
                    .when(Compare.absent(item))
                    .then(Op.delete(unseenKey))
                    .commit();
        }
    }

    private List<KeyValue> without(Set<Bytes> reserved, GetResult items) {
        return items.pairs().stream()
                .filter(item -> isItem(item) && !reserved.contains(reservation(item)))
                .toList();
    }

    private boolean isItem(KeyValue pair) {
        return ITEM_NAME.matcher(name(pair).utf8()).matches();
    }

    private int foreignCount(GetResult found) {
        return (int) found.pairs().stream().filter(pair -> !isItem(pair)).count();
    }

    /** The keys of older releases come first within a priority, but do not show their age: the server must sort. */
    private CompletableFuture<GetResult> oldestLike(KeyValue item, GetOptions first) {
        Bytes priority = prefix.plus(name(item).utf8().substring(0, PRIORITY_LENGTH));
        return client.kv().get(priority, first.withPrefix().withSort(SortTarget.CREATE, SortOrder.ASCEND));
    }

    /** Completes when an item may have become free since the read. */
    CompletableFuture<Boolean> arrival(Head since) {
        WatchOptions options =
                WatchOptions.DEFAULT.withRange(reservations.prefixEnd()).withStartRevision(since.revision + 1);
        return KeyEvents.first(client, prefix, options, this::freesItem);
    }

    private boolean freesItem(WatchEvent event) {
        return event.pair().key().startsWith(reservations)
                ? event.isDelete()
                : event.pair().version() == 1 && isItem(event.pair());
    }
}
