package io.stele.perf.target;

import io.stele.client.ClientContext;
import io.stele.client.SteleClient;
import io.stele.client.SteleException;
import io.stele.perf.load.BenchException;
import io.stele.perf.load.FleetDialer;
import io.stele.perf.load.LoadClient;
import io.stele.perf.load.ScrapedMetrics;
import io.stele.perf.load.Store;
import io.stele.perf.load.Target;
import java.time.Duration;
import java.util.Map;

/** Stele through its public Java client, which routes the requests as it does for any application. */
final class SteleTarget implements Target {
    /** The most that a connection takes. The load has its own limit, and the client must not block the pacer. */
    private static final int IN_FLIGHT_MAX = 32_768;

    private final SteleClient client;
    private final ServerInfo server;
    private final int connections;
    private final int ioThreads;
    private final boolean usesBuffers;

    SteleTarget(ClientContext context, ServerInfo server, int connections, int ioThreads, boolean usesBuffers) {
        this.ioThreads = ioThreads;
        this.server = server;
        this.connections = connections;
        this.usesBuffers = usesBuffers;
        try {
            client = SteleClient.connect(context.threadCount(ioThreads)
                    .connectionCount(connections)
                    .inFlightMax(Math.min(IN_FLIGHT_MAX, Math.max(1024, 2 * IN_FLIGHT_MAX / connections))));
        } catch (SteleException e) {
            throw new BenchException(e.getMessage(), e);
        }
    }

    /** With its optional module, the client also works on etcd. */
    @Override
    public String describe() {
        return server.stele().orElseGet(() -> {
            String version = Store.await(client.maintenance().status()).version();
            return (version.startsWith("3.") ? "etcd " : "stele ") + version;
        });
    }

    @Override
    public String protocol() {
        return usesBuffers ? Targets.BUFFER : "stele";
    }

    @Override
    public int connections() {
        return connections;
    }

    @Override
    public LoadClient connect() {
        return connect(Duration.ZERO);
    }

    @Override
    public LoadClient connect(Duration timeout) {
        return usesBuffers ? new BufferLoadClient(client, timeout) : new SteleLoadClient(client, timeout);
    }

    @Override
    public FleetDialer fleet() {
        return new SteleFleet(server.endpoints(), server.access(), ioThreads);
    }

    @Override
    public Store store() {
        return new SteleStore(client);
    }

    @Override
    public Map<String, ScrapedMetrics> metrics() {
        return server.metrics();
    }

    @Override
    public void close() {
        client.close();
    }
}
