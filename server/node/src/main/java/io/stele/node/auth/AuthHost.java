package io.stele.node.auth;

import io.stele.machine.MachineView;
import org.agrona.DirectBuffer;

/** What authentication needs from the node. Called on the node thread. */
public interface AuthHost {
    /** The current state machine; a snapshot install replaces it. */
    MachineView machine();

    boolean isLeader();

    /** Submits a TokenRequest to the leader. The result is always delivered, at the latest as a timeout. */
    void propose(DirectBuffer request, int length, TokenResult onResult);
}
