package io.stele.gateway.call;

import io.grpc.Metadata;
import io.grpc.Status;
import io.stele.gateway.port.UnreadResponses;
import io.stele.transport.client.Caller;

/**
 * Where the answer to one call goes, whatever protocol asked. Used on the call's thread only. After {@link #end},
 * {@link #fail} or the caller's leaving nothing more is sent.
 */
public interface ResponseSink<R> {
    /** One message; the only one, where the method is no stream. */
    void send(R message);

    void end();

    void fail(Status status);

    /**
     * Fails for a reason that whoever answers has not seen himself: he hears of it as if the caller had left, and ends
     * what goes on.
     */
    void abort(Status status);

    /** The caller has left, or was answered: whatever goes on for it may stop. */
    boolean isOver();

    /** Whether the caller takes more now; {@link #onReady} tells when it does again. */
    boolean isReady();

    void onReady(Runnable task);

    /** What to do when the caller leaves before it was answered, or on {@link #abort}. */
    void onCancel(Runnable task);

    /** The identity under which every request of this call goes to the node. */
    Caller caller();

    /** What the caller sent beside the request under this key, or null. */
    String metadata(Metadata.Key<String> key);

    /** Longer messages of a stream are to be cut, where they can be. */
    default int lengthMax() {
        return Integer.MAX_VALUE;
    }

    /** The message and the end. */
    default void reply(R message) {
        send(message);
        end();
    }

    /** Memory for an only answer until the caller has taken it. */
    UnreadResponses.Reservation reservation();

    /** The method keeps nothing of the request any more, so its decoded size no longer counts against the client. */
    default void releaseRequest() {}
}
