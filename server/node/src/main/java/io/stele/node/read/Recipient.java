package io.stele.node.read;

import io.stele.node.queue.Envelope;
import io.stele.transport.server.ReplyPace;

/**
 * The call that a long reply goes to.
 *
 * @param pace null if only the connection's queue paces the reply
 */
record Recipient(long connectionId, long correlationId, ReplyPace pace, String address, String user) {
    static Recipient of(Envelope request, ReplyPace pace) {
        return new Recipient(
                request.connectionId(),
                request.correlationId(),
                pace,
                request.caller().address(),
                request.principal().user());
    }

    boolean hasOwnPace() {
        return pace != null;
    }

    /** Whether the reply's length must be known before its first item is sent. */
    boolean needsLengths() {
        return hasOwnPace() && pace.wantsLengths();
    }

    boolean hasCancelled() {
        return hasOwnPace() && pace.isCancelled();
    }

    /** For the log. */
    String describe() {
        return "client " + address + (user.isEmpty() ? "" : ", user " + user);
    }
}
