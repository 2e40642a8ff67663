package io.stele.transport.frontend;

import io.stele.transport.server.port.PortProtocol;
import io.stele.transport.server.port.PortUse;
import java.util.List;

/**
 * A further client protocol on the node's ports. The node finds front ends with {@code ServiceLoader}, so it does not
 * depend on any.
 */
public interface FrontEnd extends AutoCloseable {
    /** Loads code that does not need the node. The server command calls it on a spare thread, while it starts. */
    default void preload() {}

    /** The protocols that it serves on such a port. May be called before {@link #start}. */
    List<PortProtocol> protocols(PortUse use);

    /** The node is open. Connections that arrived earlier must be closed. */
    void start(FrontEndContext context);

    /** Blocks until this front end can serve requests. Throws if its loading has failed. */
    default void awaitReady() {}

    /** Creates clients of its protocols, for the member's warm-up. */
    default List<SampleClient> sampleClients(long seed) {
        return List.of();
    }

    /** Closes its connections and stops its threads, while the node is still running. */
    @Override
    void close();
}
