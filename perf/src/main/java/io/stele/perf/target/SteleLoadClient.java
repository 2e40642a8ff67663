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
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.ToLongFunction;

/** The futures of the Java client. The target owns the client and closes it. */
final class SteleLoadClient implements LoadClient {
    private static final GetOptions SERIALIZABLE = GetOptions.DEFAULT.withSerializable();

    private final SteleClient client;
    private final KvClient kv;

    SteleLoadClient(SteleClient client) {
        this.client = client;
        kv = client.kv();
    }

    static GetOptions reading(boolean serializable) {
        return serializable ? SERIALIZABLE : GetOptions.DEFAULT;
    }

    @Override
    public void put(byte[] key, byte[] values, int offset, int length, Completion completion) {
        report(kv.put(Bytes.of(key), value(values, offset, length)), put -> 1, length, completion);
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
        report(txn.commit(), result -> result.succeeded() ? 1 : 0, length, completion);
    }

    @Override
    public void create(byte[] key, long lease, Completion completion) {
        Bytes name = Bytes.of(key);
        Txn txn = kv.txn()
                .when(Compare.absent(name))
                .then(Op.put(name, Bytes.EMPTY, PutOptions.DEFAULT.withLease(lease)));
        report(txn.commit(), result -> result.succeeded() ? 1 : 0, 0, completion);
    }

    @Override
    public void delete(byte[] key, Completion completion) {
        report(kv.delete(Bytes.of(key)), DeleteResult::deleted, 0, completion);
    }

    @Override
    public void list(byte[] from, byte[] to, long limit, boolean serializable, Completion completion) {
        read(from, reading(serializable).withRange(Bytes.of(to)).withLimit(limit), completion);
    }

    @Override
    public void count(byte[] from, byte[] to, Completion completion) {
        report(
                kv.get(
                        Bytes.of(from),
                        GetOptions.DEFAULT.withRange(Bytes.of(to)).withCountOnly()),
                GetResult::count,
                0,
                completion);
    }

    @Override
    public void keepAlive(long lease, Completion completion) {
        report(client.lease().keepAliveOnce(lease), renewed -> renewed.ttl() > 0 ? 1 : 0, 0, completion);
    }

    @Override
    public CompletableFuture<?> watch(byte[] from, byte[] to, LongConsumer stamps, Consumer<String> onLost) {
        WatchOptions options = to.length == 0 ? WatchOptions.DEFAULT : WatchOptions.DEFAULT.withRange(Bytes.of(to));
        return client.watch(Bytes.of(from), options, new WatchListener() {
                    @Override
                    @SuppressWarnings("deprecation") // reads without a copy
                    public void onEvents(WatchEvents events) {
                        for (WatchEvent event : events.events()) {
                            if (event.pair().value().length() >= Long.BYTES) {
                                stamps.accept(event.pair().value().int64(0));
                            }
                        }
                    }

                    @Override
                    public void onEnd(WatchEnd end) {
                        onLost.accept(end.text());
                    }
                })
                .created();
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

    private static <T> void report(
            CompletableFuture<T> call, ToLongFunction<T> keys, int valueLength, Completion completion) {
        var unused = call.whenComplete((result, failure) -> {
            if (failure == null) {
                long count = keys.applyAsLong(result);
                completion.onSuccess(count, count * valueLength);
            } else {
                completion.onFailure(Reason.of(failure));
            }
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
