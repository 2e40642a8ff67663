package io.stele.settings;

import io.stele.transport.server.port.FrontEndSettings;
import java.util.List;

/**
 * The settings of the gRPC and HTTP front ends.
 *
 * @param settings passed to each front end
 * @param listenHttpUrls HTTP-only listeners; if there are any, the client listeners do not serve HTTP/1.1
 * @param listenMetricsUrls additional listeners for health checks and metrics
 * @param snapshotFormat what the Snapshot call of etcd's API returns
 * @param connectionsPerAddressMax the limit of client connections from one address
 */
public record FrontEndConfig(
        FrontEndSettings settings,
        List<ListenUrl> listenHttpUrls,
        List<ListenUrl> listenMetricsUrls,
        SnapshotFormat snapshotFormat,
        int connectionsPerAddressMax) {
    public static final FrontEndConfig DEFAULT = of(FrontEndSettings.DEFAULT);

    public static final int BCRYPT_COST_MIN = 4;
    public static final int BCRYPT_COST_MAX = 31;

    public FrontEndConfig {
        if (connectionsPerAddressMax < 1) {
            throw new ConfigException(
                    "--max-connections-per-address must be at least 1, got " + connectionsPerAddressMax);
        }
        listenHttpUrls = List.copyOf(listenHttpUrls);
        listenMetricsUrls = List.copyOf(listenMetricsUrls);
        int cost = settings.bcryptCost();
        if (cost < BCRYPT_COST_MIN || cost > BCRYPT_COST_MAX) {
            throw new ConfigException(
                    "--bcrypt-cost must be between " + BCRYPT_COST_MIN + " and " + BCRYPT_COST_MAX + ", got " + cost);
        }
    }

    /** Without further listeners or limits. */
    public static FrontEndConfig of(FrontEndSettings settings) {
        return new FrontEndConfig(settings, List.of(), List.of(), SnapshotFormat.STELE, Integer.MAX_VALUE);
    }
}
