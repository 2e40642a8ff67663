package io.stele.node.diagnostics;

import io.stele.transport.server.port.Caller;
import org.agrona.DirectBuffer;

/** A read that an I/O thread has answered from the key index. It is valid only during the call that passes it. */
public interface Hit {
    /** With the caller's span, if it has one. */
    Caller caller();

    /** The request starts at offset 0. */
    DirectBuffer frame();

    int length();

    long receivedNs();

    long repliedNs();

    /** How long it has waited for a read index. */
    long replicationNs();

    /** Its lookup, and any wait for committed entries to be applied. */
    long applyNs();
}
