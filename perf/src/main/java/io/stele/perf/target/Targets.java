package io.stele.perf.target;

import io.stele.perf.load.Access;
import io.stele.perf.load.BenchException;
import io.stele.perf.load.Target;
import java.util.List;

/** Opens the stores that the benchmark supports. */
public final class Targets {
    /** Stele's client on Stele, and gRPC on any other server. */
    public static final String AUTO = "auto";

    public static final String BUFFER = "stele-buffer";
    public static final List<String> NAMES = List.of(AUTO, "stele", BUFFER, "etcd");

    private static final int GRPC_CONNECTIONS_DEFAULT = 8;

    private Targets() {}

    /** See {@link io.stele.perf.load.TargetFactory#open}. */
    public static Target open(String name, List<String> endpoints, Access access, int connections, int ioThreads) {
        if (!NAMES.contains(name)) {
            throw new BenchException("unknown target '" + name + "'");
        }
        ServerInfo server = new ServerInfo(endpoints, access);
        if (name.equals("etcd") || (name.equals(AUTO) && server.stele().isEmpty())) {
            return new EtcdTarget(
                    endpoints, access, server, connections == 0 ? GRPC_CONNECTIONS_DEFAULT : connections, ioThreads);
        }
        return new SteleTarget(
                access.context(endpoints), server, Math.max(1, connections), ioThreads, name.equals(BUFFER));
    }
}
