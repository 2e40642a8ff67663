package io.stele.perf.load;

import java.time.Duration;
import java.util.Map;

/** A store under load: etcd, Stele or a fake. */
public interface Target extends AutoCloseable {
    /** The server's name and release, whatever the protocol; fails where no endpoint answers. */
    String describe();

    /** What {@code --target} calls the client in use. */
    String protocol();

    /** How many clients carry the load. */
    int connections();

    /** Opens one more client. */
    LoadClient connect();

    /** The same, but its operations carry this timeout to the server. Zero leaves the protocol's default. */
    default LoadClient connect(Duration timeout) {
        return connect();
    }

    /** Opens what the clients of a fleet share. */
    FleetDialer fleet();

    Store store();

    /** Whether the quota limits the whole file, as on etcd, and not only the pages in use. */
    default boolean countsFreePages() {
        return false;
    }

    /** The metrics of each endpoint that serves them. */
    Map<String, ScrapedMetrics> metrics();

    @Override
    void close();
}
