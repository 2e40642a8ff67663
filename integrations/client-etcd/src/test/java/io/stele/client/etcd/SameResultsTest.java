package io.stele.client.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stele.client.BlockingClient;
import io.stele.client.Bytes;
import io.stele.client.Compare;
import io.stele.client.DeleteOptions;
import io.stele.client.GetOptions;
import io.stele.client.KvClient;
import io.stele.client.LeaseTimeToLiveResult;
import io.stele.client.Op;
import io.stele.client.PutOptions;
import io.stele.client.SteleClient;
import io.stele.client.SteleException;
import io.stele.client.WatchOptions;
import io.stele.harness.Tier;
import io.stele.protocol.codec.CompareResult;
import io.stele.protocol.codec.CompareTarget;
import io.stele.protocol.codec.SortOrder;
import io.stele.protocol.codec.SortTarget;
import io.stele.testkit.EmbeddedStele;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** Seeded requests give the same results and events over gRPC as over Stele's protocol, each on a new server. */
final class SameResultsTest {
    private static final long SEED = Long.getLong("seed", 1);

    private final Random random = new Random(SEED);

    @Test
    void shouldAnswerLikeTheNativeProtocol() throws Exception {
        try (EmbeddedStele one = EmbeddedStele.start();
                EmbeddedStele other = EmbeddedStele.start();
                Proxy proxy = new Proxy(other.endpoints());
                SteleClient reference = SteleClient.connect(System.getProperty("reference.url", one.endpoints()));
                SteleClient client = SteleClient.connect(proxy.context().directCallbacks(true))) {
            WatchOptions all = WatchOptions.DEFAULT.withPrefix().withPrevious();
            Recorder expected = Recorder.watch(reference, "", all);
            Recorder found = Recorder.watch(client, "", all);
            for (int step = 0; step < Tier.count(200, 800); step++) {
                Function<SteleClient, CompletableFuture<?>> request = request();
                assertEquals(
                        describe(request.apply(reference)),
                        describe(request.apply(client)),
                        "seed " + SEED + ", step " + step);
            }
            reference.blocking().put("end", "");
            client.blocking().put("end", "");
            assertEquals(expected.until("end"), found.until("end"));
        }
    }

    private static String describe(CompletableFuture<?> result) {
        try {
            return BlockingClient.await(result)
                    .toString()
                    .replaceAll("(clusterId|memberId|raftTerm)=-?\\d+", "")
                    .replaceAll(
                            "(value=, [^]]*)lease=\\d", "$1"); // only older releases have leases in keys-only ranges
        } catch (SteleException e) {
            return e.code() + " " + e.outcome() + " " + e.getMessage();
        }
    }

    private Function<SteleClient, CompletableFuture<?>> request() {
        long lease = 1L + random.nextInt(3);
        Op op = op(0);
        return switch (random.nextInt(40)) {
            case 0, 1 -> client -> client.lease().grant(lease, 3600);
            case 2 -> client -> client.lease().revoke(lease);
            case 3 -> client -> client.lease().keepAliveOnce(lease);
            case 4 -> client -> client.lease().timeToLive(lease, true).thenApply(LeaseTimeToLiveResult::keys);
            default -> client -> send(client.kv(), op);
        };
    }

    private static CompletableFuture<?> send(KvClient kv, Op op) {
        if (op instanceof Op.Put put) {
            return kv.put(put.key(), put.value(), put.options());
        }
        if (op instanceof Op.Get get) {
            return kv.get(get.key(), get.options());
        }
        return op instanceof Op.Delete delete ? kv.delete(delete.key(), delete.options()) : kv.commit((Op.Txn) op);
    }

    private Op op(int depth) {
        return switch (random.nextInt(depth < 2 ? 10 : 8)) {
            case 0, 1, 2, 3 -> put();
            case 4, 5, 6 -> get();
            case 7 ->
                Op.delete(
                        key(),
                        oneOf(
                                DeleteOptions.DEFAULT,
                                DeleteOptions.DEFAULT.withPrefix().withPrevious()));
            default -> Op.txn(List.of(compare()), List.of(op(depth + 1), op(depth + 1)), List.of(op(depth + 1)));
        };
    }

    private Op put() {
        PutOptions options = oneOf(PutOptions.DEFAULT, PutOptions.DEFAULT.withPrevious());
        return switch (random.nextInt(8)) {
            case 0 -> Op.put(key(), Bytes.EMPTY, options.withIgnoreValue());
            case 1 -> Op.put(key(), key(), options.withIgnoreLease());
            case 2 -> Op.put(key(), key(), options.withLease(1L + random.nextInt(3)));
            default -> Op.put(key(), key(), options);
        };
    }

    private Op get() {
        GetOptions range = oneOf(GetOptions.DEFAULT.withFromKey(), GetOptions.DEFAULT.withRange(key()));
        GetOptions limited = oneOf(range, range.withLimit(random.nextInt(40)));
        GetOptions options = switch (random.nextInt(9)) {
            case 0 -> GetOptions.DEFAULT.withSerializable();
            case 1 -> limited.withKeysOnly();
            case 2 -> range.withCountOnly();
            case 3 -> limited.withSort(SortTarget.KEY, SortOrder.DESCEND);
            case 4 -> limited.withModRevisions(random.nextInt(100), random.nextInt(400));
            case 5 -> limited.withCreateRevisions(random.nextInt(100), random.nextInt(400));
            case 6 -> limited.withRevision(random.nextInt(300));
            default -> limited;
        };
        return Op.get(key(), options);
    }

    private Compare compare() {
        CompareResult result = CompareResult.get((short) random.nextInt(4));
        CompareTarget target = CompareTarget.get((short) random.nextInt(5));
        return new Compare(key(), oneOf(Bytes.EMPTY, key()), target, result, random.nextInt(oneOf(4, 300)), key());
    }

    private Bytes key() {
        return Bytes.of("k" + random.nextInt(60));
    }

    private <T> T oneOf(T one, T other) {
        return random.nextBoolean() ? one : other;
    }
}
