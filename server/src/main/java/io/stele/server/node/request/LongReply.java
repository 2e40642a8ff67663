package io.stele.server.node.request;

import io.stele.machine.kv.SlicedRead;
import io.stele.server.node.envelope.Envelope;
import io.stele.server.node.envelope.PeerConnections;
import io.stele.storage.page.io.Fetch;
import io.stele.transport.client.ReplyPace;

/** One reply that is being sent in slices. */
final class LongReply {
    final long connectionId;
    final long correlationId;

    /** Null for a snapshot, whose envelope was completed when it began. */
    final Envelope request;

    final Fetch fetch;

    /** Null if only the connection's queue paces the reply. */
    final ReplyPace pace;

    /** Whether the request went through the log, so that no error may say that it had no effect. */
    boolean isApplied;

    /** The heap bytes of its outline, if it has one. */
    int outlineLength;

    SlicedRead read;

    /** Whether a frame has been sent. */
    boolean hasBegun;

    LongReply(long connectionId, long correlationId, Envelope request, SlicedRead read, ReplyPace pace) {
        this.connectionId = connectionId;
        this.correlationId = correlationId;
        this.request = request == null ? null : request.keepHead();
        this.read = read;
        this.pace = pace;
        fetch = request == null ? new Fetch() : Fetch.ofClient(request.caller().address(), () -> {});
    }

    /** Whether its length must be known before its first item is sent. */
    boolean needsLengths() {
        return pace == null ? PeerConnections.isPeer(connectionId) : pace.wantsLengths();
    }

    boolean isCancelled() {
        return pace != null && pace.isCancelled();
    }

    /** Whether its own flow control lets it continue. */
    boolean isAllowed() {
        return pace == null || !hasBegun || pace.isOpen();
    }

    void close() {
        fetch.cancel();
        read.close();
    }
}
