package example;

import io.stele.client.Bytes;
import io.stele.client.ClientContext;
import io.stele.client.ClientTls;
import io.stele.client.GetOptions;
import io.stele.client.SteleClient;
import io.stele.client.recipes.DistributedLock;
import io.stele.client.recipes.LeaseSession;
import io.stele.client.recipes.PrefixCache;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.Lock;

/** Uses the main features as an application would. Arguments: the endpoint and, for TLS, a CA file. */
public final class Main {
    private Main() {}

    public static void main(String[] args) throws Exception {
        ClientContext context = new ClientContext().endpoints(args[0]).cluster(true);
        if (args.length > 1) {
            context.tls(ClientTls.DEFAULT.withTrustedCa(Path.of(args[1])));
        }
        try (SteleClient client = SteleClient.connect(context);
                PrefixCache cache = PrefixCache.open(client, "app/").get();
                LeaseSession session = LeaseSession.open(client, 10).get()) {
            String value = ("value " + System.nanoTime()).repeat(10_000);
            Lock lock = new DistributedLock(session, "lock");
            lock.lock();
            try {
                cache.awaitRevision(
                                client.blocking().put("app/key", value).header().revision())
                        .get();
            } finally {
                lock.unlock();
            }
            List<String> seen = new ArrayList<>();
            seen.add(cache.get("app/key").orElseThrow().value().utf8());
            client.kv().stream(
                            Bytes.of("app/key"),
                            GetOptions.DEFAULT,
                            pair -> seen.add(
                                    pair.buffer().getStringWithoutLengthUtf8(pair.valueOffset(), pair.valueLength())))
                    .get();
            if (!seen.equals(List.of(value, value))) {
                throw new AssertionError("read a different value");
            }
        }
    }
}
