package io.stele.perf.target;

import io.stele.client.Bytes;
import io.stele.client.Compare;
import io.stele.client.DeleteResult;
import io.stele.client.GetOptions;
import io.stele.client.GetResult;
import io.stele.client.KeyValue;
import io.stele.client.KvClient;
import io.stele.client.Op;
import io.stele.client.PutOptions;
import io.stele.client.SteleClient;
import io.stele.client.Txn;
import io.stele.client.WatchEnd;
import io.stele.client.WatchEvent;
import io.stele.client.WatchEvents;
import io.stele.client.WatchListener;
import io.stele.client.WatchOptions;
import io.stele.perf.load.Completion;
import io.stele.perf.load.LoadClient;
import io.stele.perf.load.Reason;
import io.stele.perf.load.Watcher;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;

/** The futures of the Java client. The target owns the client and closes it. */
final class SteleLoadClient implements LoadClient {
    private static final GetOptions SERIALIZABLE = GetOptions.DEFAULT.withSerializable();

    private final SteleClient client;
    private final KvClient kv;

    /** A timeout of zero leaves the client's own. */
    SteleLoadClient(SteleClient client, Duration timeout) {
        this.client = client;
        kv = timeout.isZero() ? client.kv() : client.kv().withTimeout(timeout);
    }

    static GetOptions reading(boolean serializable) {
        return serializable ? SERIALIZABLE : GetOptions.DEFAULT;
    }

    @Override
    public void put(byte[] key, byte[] values, int offset, int length, Completion completion) {
        completion.after(kv.put(Bytes.of(key), value(values, offset, length)), put -> 1, length);
    }

    @Override
    public void get(byte[] key, boolean serializable, Completion completion) {
        read(key, reading(serializable), completion);
    }

    @Override
    public void txn(byte[] key, byte[] values, int offset, int length, Completion completion) {
        Bytes name = Bytes.of(key);
        Txn txn = kv.txn()
                .when(Compare.modRevision(name, Compare.Relation.GREATER, 0))
                .then(Op.put(name, value(values, offset, length)))
                .otherwise(Op.get(name));
        completion.after(txn.commit(), result -> result.succeeded() ? 1 : 0, length);
    }

    @Override
    public void cas(byte[] key, long revision, byte[] value, LongConsumer current, Completion completion) {
        Bytes name = Bytes.of(key);
        Txn txn = kv.txn()
                .when(Compare.modRevision(name, Compare.Relation.EQUAL, revision))
                .then(Op.put(name, Bytes.of(value)))
                .otherwise(Op.get(name));
        var committed = txn.commit().thenApply(result -> {
            current.accept(
                    result.succeeded()
                            ? result.header().revision()
                            : result.get(0)
                                    .findFirst()
                                    .map(KeyValue::modRevision)
                                    .orElse(0L));
            return result.succeeded();
        });
        completion.after(committed, succeeded -> succeeded ? 1 : 0, value.length);
    }

    @Override
    public void create(byte[] key, long lease, Completion completion) {
        Bytes name = Bytes.of(key);
        Txn txn = kv.txn()
                .when(Compare.absent(name))
                .then(Op.put(name, Bytes.EMPTY, PutOptions.DEFAULT.withLease(lease)));
        completion.after(txn.commit(), result -> result.succeeded() ? 1 : 0, 0);
    }

    @Override
    public void delete(byte[] key, Completion completion) {
        completion.after(kv.delete(Bytes.of(key)), DeleteResult::deleted, 0);
    }

    @Override
    public void list(byte[] from, byte[] to, long limit, boolean serializable, Completion completion) {
        read(from, reading(serializable).withRange(Bytes.of(to)).withLimit(limit), completion);
    }

    @Override
    public void count(byte[] from, byte[] to, Completion completion) {
        completion.after(
                kv.get(
                        Bytes.of(from),
                        GetOptions.DEFAULT.withRange(Bytes.of(to)).withCountOnly()),
                GetResult::count,
                0);
    }

    @Override
    public void keepAlive(long lease, Completion completion) {
        completion.after(client.lease().keepAliveOnce(lease), renewed -> renewed.ttl() > 0 ? 1 : 0, 0);
    }

    @Override
    public CompletableFuture<?> watch(Watcher watcher) {
        WatchOptions options = switch (watcher.kind()) {
            case CHANGES -> WatchOptions.DEFAULT;
            case WITH_PREVIOUS -> WatchOptions.DEFAULT.withPrevious();
            case DELETIONS -> WatchOptions.DEFAULT.withoutPuts();
        };
        options = watcher.to().length() == 0 ? options : options.withRange(watcher.to());
        return client.watch(watcher.from(), options.withStartRevision(watcher.startRevision()), new WatchListener() {
                    @Override
                    public void onEvents(WatchEvents events) {
                        for (WatchEvent event : events.events()) {
                            KeyValue pair = event.pair();
                            watcher.events()
                                    .accept(new Change(
                                            pair,
                                            pair.modRevision(),
                                            pair.value().length()));
                        }
                    }

                    @Override
                    public void onEnd(WatchEnd end) {
                        watcher.onLost().accept(end.text());
                    }
                })
                .created();
    }

    private record Change(KeyValue pair, long revision, int valueLength) implements Watcher.Event {
        @Override
        public String key() {
            return pair.key().utf8();
        }

        @Override
        public long int64(int offset) {
            return ByteBuffer.wrap(pair.value().toArray()).getLong(offset);
        }
    }

    private void read(byte[] key, GetOptions options, Completion completion) {
        var unused = kv.get(Bytes.of(key), options).whenComplete((result, failure) -> {
            if (failure != null) {
                completion.onFailure(Reason.of(failure));
                return;
            }
            long bytes = 0;
            for (KeyValue pair : result.pairs()) {
                bytes += pair.value().length();
            }
            completion.onSuccess(result.pairs().size(), bytes);
        });
    }

    private static Bytes value(byte[] values, int offset, int length) {
        return Bytes.of(Arrays.copyOfRange(values, offset, offset + length));
    }

    @Override
    public void close() {
        // the target closes the client
    }
}
