package io.stele.perf.target;

import io.stele.perf.load.Access;
import io.stele.perf.load.BenchException;
import io.stele.perf.load.Target;
import java.util.List;

/** Opens the stores that the benchmark supports. */
public final class Targets {
    private Targets() {}

    /** See {@link io.stele.perf.load.TargetFactory#open}. */
    public static Target open(String name, List<String> endpoints, Access access, int connections, int ioThreads) {
        return switch (name) {
            case "stele" -> new SteleTarget(endpoints, access, connections, ioThreads);
            case "etcd" -> new EtcdTarget(endpoints, access, ioThreads);
            default -> throw new BenchException("unknown target '" + name + "'");
        };
    }
}
