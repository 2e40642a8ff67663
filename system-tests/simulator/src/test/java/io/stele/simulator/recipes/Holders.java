package io.stele.simulator.recipes;

import static io.stele.simulator.recipes.Events.SECOND;

import io.stele.client.Compare;
import io.stele.client.Op;
import io.stele.client.recipes.Mutex;
import io.stele.simulator.recipes.Store.Pair;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * Checks what a holder is promised, against the keys in the store.
 *
 * <ul>
 *   <li>Exclusion: no two holders have one key, whether or not they share a session.
 *   <li>Order: no conflicting key is older than a holder's, when it is granted and when its guarded write is applied.
 *   <li>Tokens: those of exclusive holders' writes never fall.
 *   <li>Ownership: only an operator or a restore takes the key of a holder that believes it holds.
 *   <li>Loss: such a holder learns of it within three seconds of reaching the cluster.
 * </ul>
 */
final class Holders implements Store.Observer {
    static final String NAME = "lock";

    private static final String DATA = "data";
    private static final long NOTICE_NS = 3 * SECOND;

    /** What a key may be behind and still hold. */
    enum Kind {
        EXCLUSIVE,
        ONE_OF_TWO,
        READER,
        WRITER,
        /** Exclusive, in the queue of one shard. */
        SHARD,
        /** A key that is in no queue. */
        UNORDERED
    }

    record Holder(
            SimProcess process,
            Kind kind,
            String key,
            long revision,
            Compare guard,
            BooleanSupplier isValid,
            CompletableFuture<?> lost) {
        static Holder of(SimProcess process, Kind kind, Mutex.Held held) {
            return new Holder(
                    process, kind, held.key().utf8(), held.revision(), held.isStillHeld(), held::isValid, held.lost());
        }

        String queue() {
            return kind == Kind.SHARD ? key.substring(0, key.lastIndexOf('/') + 1) : NAME + "/";
        }

        String id() {
            return key + "@" + revision;
        }
    }

    private final Events events;
    private final Store store;
    private final List<Holder> active = new ArrayList<>();
    private final List<Holder> writers = new ArrayList<>();

    /** When the operator or a restore took each key. */
    private final Map<String, Long> takenNs = new HashMap<>();

    /** By queue, that of the last exclusive writer. */
    private final Map<String, Long> tokens = new HashMap<>();

    /** For each lock of a downgrade or an upgrade, the key of the one that its caller had before. */
    private final Map<String, String> earlierKeys = new HashMap<>();

    int grantCount;

    Holders(Events events, Store store) {
        this.events = events;
        this.store = store;
        store.observers.add(this);
    }

    /** Uses a grant for a while. The result completes when the holder is to release it. */
    CompletableFuture<Void> use(Holder holder) {
        begin(holder);
        long holdNs = events.duration(events.oneIn(6) ? 4 * SECOND : SECOND / 2);
        return events.sleep(holdNs)
                .thenCompose(slept -> write(holder))
                .thenCompose(written -> awaitNotice(holder))
                .thenRun(() -> active.remove(holder));
    }

    /** The second lock was asked for with the first, and does not wait for it. */
    void pair(Mutex.Held first, Mutex.Held second) {
        earlierKeys.put(second.key().utf8(), first.key().utf8());
    }

    private void begin(Holder holder) {
        events.log(() -> holder.process + " holds " + holder.id());
        grantCount++;
        events.check(
                wasTaken(holder)
                        || active.stream().noneMatch(other -> other.id().equals(holder.id())),
                "exclusion",
                () -> "two calls hold " + holder.id());
        active.add(holder);
        if (store.has(holder.key, holder.revision)) {
            checkOrder(holder);
        } else {
            checkOwnership(holder);
        }
    }

    private CompletableFuture<?> write(Holder holder) {
        if (holder.process.isDead) {
            return new CompletableFuture<>();
        }
        return holder.process
                .client
                .kv()
                .txn()
                .when(holder.guard)
                .then(writeOf(holder))
                .commit()
                .handle((result, failure) -> result);
    }

    /** A write that may be applied only while the holder holds. */
    Op writeOf(Holder holder) {
        writers.add(holder);
        return Op.put(DATA, Integer.toString(writers.size() - 1));
    }

    private CompletableFuture<Void> awaitNotice(Holder holder) {
        if (!wasTaken(holder) || holder.process.isDead || (holder.lost.isDone() && !holder.isValid.getAsBoolean())) {
            return CompletableFuture.completedFuture(null);
        }
        long reachedNs = Math.max(takenNs.get(holder.id()), Math.max(holder.process.disturbedNs, store.downNs));
        events.check(
                !store.isUp() || events.now() < reachedNs + NOTICE_NS,
                "loss",
                () -> holder.id() + " has not noticed that its key is gone");
        return events.sleep(SECOND / 4).thenCompose(slept -> awaitNotice(holder));
    }

    boolean wasTaken(Holder holder) {
        return takenNs.containsKey(holder.id());
    }

    private void checkOwnership(Holder holder) {
        events.check(
                holder.process.isDead || wasTaken(holder) || !holder.isValid.getAsBoolean(),
                "ownership",
                () -> holder.process + " believes that it holds " + holder.id() + ", which does not exist");
    }

    private void checkOrder(Holder holder) {
        List<Pair> ahead = store.under(holder.queue()).stream()
                .filter(pair -> pair.createRevision() < holder.revision)
                .filter(pair -> !pair.key().equals(earlierKeys.get(holder.key)))
                .filter(pair -> switch (holder.kind) {
                    case EXCLUSIVE, SHARD, ONE_OF_TWO, WRITER -> true;
                    case READER -> pair.key().contains("/write/");
                    case UNORDERED -> false;
                })
                .toList();
        events.check(
                wasTaken(holder) || ahead.size() < (holder.kind == Kind.ONE_OF_TWO ? 2 : 1),
                "order",
                () -> holder.id() + " holds behind " + ahead);
    }

    @Override
    public void onPut(Pair pair) {
        if (!pair.key().equals(DATA)) {
            return;
        }
        Holder writer = writers.get(Integer.parseInt(pair.value()));
        checkOrder(writer);
        events.check(
                wasTaken(writer) || store.has(writer.key, writer.revision),
                "order",
                () -> writer.id() + " wrote without its key");
        if (List.of(Kind.EXCLUSIVE, Kind.WRITER, Kind.SHARD).contains(writer.kind) && !wasTaken(writer)) {
            long token = tokens.getOrDefault(writer.queue(), 0L);
            events.check(writer.revision >= token, "tokens", () -> writer.id() + " wrote after token " + token);
            tokens.put(writer.queue(), writer.revision);
        }
    }

    @Override
    public void onDelete(Pair pair, boolean isByOperator) {
        if (isByOperator) {
            take(pair);
        }
        for (Holder holder : active) {
            if (holder.key.equals(pair.key()) && holder.revision == pair.createRevision()) {
                checkOwnership(holder);
            }
        }
    }

    @Override
    public void onRestore(List<Pair> before) {
        before.forEach(this::take);
        store.keys.values().forEach(this::take);
        tokens.clear();
    }

    private void take(Pair pair) {
        takenNs.putIfAbsent(pair.key() + "@" + pair.createRevision(), events.now());
    }
}
