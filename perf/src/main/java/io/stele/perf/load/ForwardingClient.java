package io.stele.perf.load;

import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;

/** A client that delegates each operation that a subclass does not override. */
public interface ForwardingClient extends LoadClient {
    LoadClient next();

    @Override
    default void get(byte[] key, boolean serializable, Completion completion) {
        next().get(key, serializable, completion);
    }

    @Override
    default void txn(byte[] key, byte[] values, int offset, int length, Completion completion) {
        next().txn(key, values, offset, length, completion);
    }

    @Override
    default void cas(byte[] key, long revision, byte[] value, LongConsumer current, Completion completion) {
        next().cas(key, revision, value, current, completion);
    }

    @Override
    default void create(byte[] key, long lease, Completion completion) {
        next().create(key, lease, completion);
    }

    @Override
    default void delete(byte[] key, Completion completion) {
        next().delete(key, completion);
    }

    @Override
    default void list(byte[] from, byte[] to, long limit, boolean serializable, Completion completion) {
        next().list(from, to, limit, serializable, completion);
    }

    @Override
    default void count(byte[] from, byte[] to, Completion completion) {
        next().count(from, to, completion);
    }

    @Override
    default void keepAlive(long lease, Completion completion) {
        next().keepAlive(lease, completion);
    }

    @Override
    default CompletableFuture<?> watch(Watcher watcher) {
        return next().watch(watcher);
    }

    @Override
    default void close() {
        next().close();
    }
}
