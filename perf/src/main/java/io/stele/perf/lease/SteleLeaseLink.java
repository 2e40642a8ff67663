package io.stele.perf.lease;

import io.stele.client.Bytes;
import io.stele.client.PutOptions;
import io.stele.client.SteleClient;
import io.stele.client.WatchOptions;
import io.stele.perf.load.Access;
import io.stele.perf.load.BenchException;
import io.stele.perf.load.Reason;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;

/** Leases through Stele's client, which follows the leader. */
final class SteleLeaseLink implements LeaseLink {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final long CREATED_MAX_SECONDS = 30;

    private final LeasePlan plan;
    private final SteleClient client;

    SteleLeaseLink(LeasePlan plan, List<String> endpoints, Access access, int number) {
        this.plan = plan;
        List<String> turned = new ArrayList<>(endpoints);
        Collections.rotate(turned, -number);
        client = SteleClient.connect(access.context(turned).requestTimeout(TIMEOUT));
    }

    @Override
    public CompletableFuture<Long> grant(int number, long ttl) {
        return client.lease().grant(plan.firstId() + number, ttl).thenApply(granted -> granted.ttl());
    }

    @Override
    public CompletableFuture<Void> attach(int number) {
        PutOptions attached = PutOptions.DEFAULT.withLease(plan.firstId() + number);
        return client.kv()
                .put(Bytes.of(plan.key(number)), Bytes.EMPTY, attached)
                .thenAccept(put -> {});
    }

    @Override
    public CompletableFuture<Long> keepAlive(int number) {
        return client.lease().keepAliveOnce(plan.firstId() + number).thenApply(renewed -> renewed.ttl());
    }

    @Override
    public CompletableFuture<Long> term() {
        return client.kv()
                .get(Bytes.of(plan.prefix()))
                .thenApply(result -> result.header().raftTerm());
    }

    @Override
    public void watchDeletions(IntConsumer numbers) {
        WatchOptions deletions = WatchOptions.DEFAULT.withPrefix().withoutPuts();
        try {
            var unused = client.watch(
                            Bytes.of(plan.prefix()),
                            deletions,
                            events -> events.events()
                                    .forEach(event -> numbers.accept(
                                            plan.number(event.pair().key().utf8()))))
                    .created()
                    .orTimeout(CREATED_MAX_SECONDS, TimeUnit.SECONDS)
                    .join();
        } catch (CompletionException e) {
            throw new BenchException("cannot watch: " + Reason.of(e), e);
        }
    }

    @Override
    public void close() {
        client.close();
    }
}
