package io.stele.perf.load;

import java.util.Map;

/** A store under load: etcd, Stele or a fake. */
public interface Target extends AutoCloseable {
    /** The server's name and release, whatever the protocol; fails where no endpoint answers. */
    String describe();

    /** What {@code --target} calls the client in use. */
    String protocol();

    /** How many sessions carry the load. */
    int connections();

    /** Opens one more session. */
    Session connect();

    Store store();

    /** The metrics of each endpoint that serves them. */
    Map<String, MetricsPage> metrics();

    @Override
    void close();
}
