package io.stele.node.queue;

import org.agrona.DirectBuffer;

/** How a member submits its own requests to the request pipeline. Replies are discarded. */
public interface InternalRequests {
    /** Routes the request like a client's: a follower forwards it to the leader. */
    void submit(DirectBuffer request, int length);

    /** Proposes the request now, or returns false. It is never queued or forwarded, so it cannot outlive the term. */
    boolean tryPropose(DirectBuffer request, int length);
}
