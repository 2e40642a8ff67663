package io.stele.perf.crash;

import io.stele.client.Bytes;
import io.stele.client.GetOptions;
import io.stele.client.GetResult;
import io.stele.client.KeyValue;
import io.stele.client.KvClient;
import io.stele.client.Op;
import io.stele.perf.load.BenchException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.Consumer;

/**
 * One client's requests on the registers, each checked as it ends. A linearizable read must agree with what any client
 * has seen, and a serializable one with what this client has written or read.
 *
 * <p>Every second register has a twin key, which the same transaction writes and reads. One twin's value is too long
 * for an entry of the key index.
 */
final class RegisterClient {
    private static final String PADDING = " ".repeat(5_000);

    private final KvClient kv;
    private final RegisterHistory[] histories;
    private final Consumer<String> violations;
    private final AtomicLongArray seen;

    RegisterClient(KvClient kv, RegisterHistory[] histories, Consumer<String> violations) {
        this.kv = kv;
        this.histories = histories;
        this.violations = violations;
        seen = new AtomicLongArray(histories.length);
    }

    static Bytes key(int register) {
        return Bytes.of("register/" + register);
    }

    /** The number read, or 0 for a missing key. */
    static long number(KeyValue pair) {
        return pair == null ? 0 : Long.parseLong(pair.value().utf8().strip());
    }

    CompletableFuture<Void> write(int register) {
        long number = histories[register].onSend();
        Bytes value = Bytes.of(Long.toString(number));
        Bytes twinValue = register == 1 ? Bytes.of(number + PADDING) : value;
        CompletableFuture<?> write = hasTwin(register)
                ? kv.txn()
                        .then(Op.put(key(register), value), Op.put(twin(register), twinValue))
                        .commit()
                : kv.put(key(register), value);
        return labelled(register, "write", write).thenRun(() -> {
            histories[register].onAcknowledged(number);
            seen.accumulateAndGet(register, number, Math::max);
        });
    }

    CompletableFuture<Void> read(int register, boolean isSerializable) {
        long floor = isSerializable ? seen.get(register) : histories[register].onRead();
        GetOptions options = isSerializable ? GetOptions.DEFAULT.withSerializable() : GetOptions.DEFAULT;
        CompletableFuture<KeyValue> read = hasTwin(register)
                ? readTwins(register, options)
                : kv.get(key(register), options).thenApply(GetResult::first);
        return labelled(register, "read", read).thenAccept(pair -> {
            String name = "register/" + register + (isSerializable ? ", serializable" : "");
            String violation = histories[register].check(name, floor, number(pair), pair == null ? 0 : pair.version());
            if (violation != null) {
                violations.accept(violation);
            }
            seen.accumulateAndGet(register, number(pair), Math::max);
        });
    }

    private CompletableFuture<KeyValue> readTwins(int register, GetOptions options) {
        return kv.txn()
                .then(Op.get(key(register), options), Op.get(twin(register), options))
                .commit()
                .thenApply(result -> {
                    KeyValue pair = ((GetResult) result.results().get(0)).first();
                    KeyValue twin = ((GetResult) result.results().get(1)).first();
                    if (number(pair) != number(twin)) {
                        violations.accept(key(register) + ": read " + number(pair) + ", and " + number(twin)
                                + " in its twin: half a transaction");
                    }
                    return pair;
                });
    }

    private static boolean hasTwin(int register) {
        return register % 2 == 1;
    }

    private static Bytes twin(int register) {
        return Bytes.of("twin/" + register);
    }

    /** Adds the key and the kind of request to a failure. */
    private static <T> CompletableFuture<T> labelled(int register, String what, CompletableFuture<T> call) {
        return call.exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                new BenchException(key(register) + ": a " + what + " failed: " + failure, failure)));
    }
}
