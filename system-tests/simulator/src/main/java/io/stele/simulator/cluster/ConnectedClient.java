package io.stele.simulator.cluster;

import io.stele.transport.server.sim.SimClient;

/** A simulated client that is connected to a member. */
interface ConnectedClient {
    /** Null if it is disconnected. */
    SimClient connection();

    void onFrame(byte[] frame);

    /** The connection or the node is gone. */
    void lose();

    /** Receives the frames that the member has sent. */
    default void receive() {
        byte[] frame = connection() == null ? null : connection().receive();
        while (frame != null) {
            onFrame(frame); // may end the connection
            frame = connection() == null ? null : connection().receive();
        }
        if (connection() != null && connection().isClosed()) {
            lose();
        }
    }
}
