package io.stele.node.queue;

import io.stele.protocol.codec.ErrorCode;

/** Notified when a request ends, successfully or not. */
@FunctionalInterface
public interface RequestObserver {
    /** The envelope is valid during the call only. */
    void onCompleted(Envelope request, ErrorCode outcome, long nowNs);
}
