package io.stele.transport.client;

import java.util.List;

/**
 * Another way for clients to speak to a node, on the same port. A node has every one that {@code ServiceLoader} finds
 * on the class path, so that the node need not know what there is.
 */
public interface ClientFace extends AutoCloseable {
    /** The node begins to open. Starts in the background what can be loaded without it. */
    default void preload() {}

    /** What it speaks on a port; may be asked before it is started. */
    List<PortProtocol> protocols(PortUse use);

    /** The node is open. Connections that came before are to be closed. */
    void start(FaceContext context);

    /** Returns when it has loaded what it needs for the first request. Throws if that has failed. */
    default void awaitReady() {}

    /** Ends its connections and its threads; the node still runs. */
    @Override
    void close();
}
