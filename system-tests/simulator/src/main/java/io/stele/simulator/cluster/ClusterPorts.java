package io.stele.simulator.cluster;

import io.stele.node.Node;
import io.stele.protocol.ReadConfirmation;
import io.stele.simulator.Ports;
import io.stele.storage.file.sim.SimDisk;
import io.stele.transport.peer.PeerLink;
import org.agrona.concurrent.NanoClock;

/**
 * Hooks between the members and their environment, where tests plant bugs that the checks must find. Other runs use
 * {@link #NO_BUGS}.
 */
public interface ClusterPorts {
    ClusterPorts NO_BUGS = new ClusterPorts() {};

    /** The hooks that a member has in common with a single node. */
    default Ports node(int member) {
        return Ports.NO_BUGS;
    }

    default PeerLink peers(PeerLink link) {
        return link;
    }

    default NanoClock clock(NanoClock clock) {
        return clock;
    }

    /** The election timeout. */
    default int electionMs(int electionMs) {
        return electionMs;
    }

    /** The value of {@code --feature-level-max}. */
    default int featureLevelMax(int level) {
        return level;
    }

    /** Runs after each duty cycle of a member. */
    default void afterTurn(Node node) {}

    /** Whether a lock waiter checks that its own key still exists before it takes the lock. */
    default boolean lockersCheckTheirOwnKey() {
        return true;
    }

    /** Whether a client takes a read with this verdict for linearizable. */
    default boolean letsReadStand(ReadConfirmation.Verdict verdict) {
        return verdict == ReadConfirmation.Verdict.STANDS;
    }

    /** Whether exactly-once clients send their sequence numbers. */
    default boolean writesAreNumbered() {
        return true;
    }

    /** Changes a member's disk after it was corrupted. */
    default void afterRot(SimDisk disk) {}
}
