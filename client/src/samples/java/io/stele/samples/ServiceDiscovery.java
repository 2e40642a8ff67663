package io.stele.samples;

import io.stele.client.Bytes;
import io.stele.client.PutOptions;
import io.stele.client.SteleClient;
import io.stele.client.recipes.LeaseSession;
import io.stele.client.recipes.PrefixCache;
import java.util.List;
import java.util.function.Consumer;

/**
 * Service discovery: each instance registers its address on a lease, and callers read the live instances from a local
 * cache. Takes the endpoints as its argument; the default is 127.0.0.1:2379.
 */
public final class ServiceDiscovery {
    private static final String PREFIX = "services/billing/";
    private static final long TTL_SECONDS = 10;

    private ServiceDiscovery() {}

    public static void main(String[] args) {
        try (SteleClient client = SteleClient.connect(args.length > 0 ? args[0] : "127.0.0.1:2379")) {
            run(client, instances -> System.out.println("instances: " + instances));
        }
    }

    public static void run(SteleClient client, Consumer<List<String>> output) {
        try (PrefixCache cache = PrefixCache.open(client, PREFIX).join();
                LeaseSession first = LeaseSession.open(client, TTL_SECONDS).join();
                LeaseSession second = LeaseSession.open(client, TTL_SECONDS).join()) {
            register(first, "billing-1:8080");
            cache.awaitRevision(register(second, "billing-2:8080")).join();
            output.accept(instances(cache));

            // A crashed instance disappears in the same way when its lease expires.
            long revision = client.blocking().revoke(first.leaseId()).header().revision();
            cache.awaitRevision(revision).join();
            output.accept(instances(cache));
        }
    }

    /** A long-running instance also registers again, on a new session, when {@code session.lost()} completes. */
    private static long register(LeaseSession session, String address) {
        PutOptions onLease = PutOptions.DEFAULT.withLease(session.leaseId());
        return session.client()
                .blocking()
                .put(Bytes.of(PREFIX + address), Bytes.of(address), onLease)
                .header()
                .revision();
    }

    private static List<String> instances(PrefixCache cache) {
        return cache.snapshot().pairs().values().stream()
                .map(pair -> pair.value().utf8())
                .toList();
    }
}
