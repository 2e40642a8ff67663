package io.stele.perf.process;

import io.stele.client.ClientContext;
import io.stele.client.SteleClient;
import java.time.Duration;

/** Connects to a {@link ProcessCluster}, which itself must compile against the client of every release. */
public final class ClusterClients {
    private ClusterClients() {}

    /** A new client of all members, which follows the leader. */
    public static SteleClient connect(ProcessCluster cluster, Duration requestTimeout) {
        return SteleClient.connect(new ClientContext()
                .endpoints(String.join(",", cluster.endpoints()))
                .followLeader(true)
                .requestTimeout(requestTimeout));
    }
}
