package io.stele.simulator.cluster;

import io.stele.index.KeyIndex;
import io.stele.server.node.Node;
import io.stele.storage.file.FileStore;
import io.stele.storage.file.sim.SimDisk;
import io.stele.transport.client.ClientLink;
import io.stele.transport.peer.PeerLink;
import org.agrona.concurrent.NanoClock;

/**
 * Hooks between the members and their environment, where tests plant bugs that the checks must find. Other runs use
 * {@link #NO_BUGS}.
 */
public interface ClusterPorts {
    ClusterPorts NO_BUGS = new ClusterPorts() {};

    /**
     * One process of one member.
     *
     * @param member counts from 0
     * @param bootNumber counts the member's processes from 1
     */
    record MemberProcess(int member, int bootNumber) {}

    default FileStore files(FileStore files, MemberProcess process) {
        return files;
    }

    default ClientLink clients(ClientLink link, MemberProcess process) {
        return link;
    }

    default PeerLink peers(PeerLink link, MemberProcess process) {
        return link;
    }

    default KeyIndex index(KeyIndex index, MemberProcess process) {
        return index;
    }

    default NanoClock clock(NanoClock clock, MemberProcess process) {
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

    /** Whether exactly-once clients send their sequence numbers. */
    default boolean writesAreNumbered() {
        return true;
    }

    /** Changes a member's disk after it was corrupted. */
    default void afterRot(SimDisk disk, MemberProcess process) {}

    /** Changes a member's disk after a crash, before the next start. */
    default void afterCrash(SimDisk disk, MemberProcess process) {}
}
