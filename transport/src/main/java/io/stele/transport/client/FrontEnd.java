package io.stele.transport.client;

import java.util.List;

/**
 * Another way for clients to speak to a node, on the same port. A node has every one that {@code ServiceLoader} finds
 * on the class path, so that the node need not know what there is.
 */
public interface FrontEnd extends AutoCloseable {
    /** Called before the node opens. Starts background loading that does not need the node. */
    default void preload() {}

    /** What it speaks on a port; may be asked before it is started. */
    List<PortProtocol> protocols(PortUse use);

    /** The node is open. Connections that came before are to be closed. */
    void start(FrontEndContext context);

    /** Blocks until this front end can serve requests. Throws if its loading has failed. */
    default void awaitReady() {}

    /** New clients of its protocols, with which a member warms up. */
    default List<SampleClient> sampleClients(long seed) {
        return List.of();
    }

    /** Ends its connections and its threads; the node still runs. */
    @Override
    void close();
}
