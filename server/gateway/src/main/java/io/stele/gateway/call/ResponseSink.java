package io.stele.gateway.call;

import io.grpc.Status;
import io.stele.gateway.port.UnreadResponses;
import io.stele.gateway.wire.WireMessage;
import io.stele.transport.server.limit.ClientBudget;
import io.stele.transport.server.port.Caller;

/**
 * Receives the responses of one call, over any protocol. Use it only on the call's thread. Nothing is sent after
 * {@link #end}, {@link #fail} or the client's cancellation.
 */
public interface ResponseSink<R> {
    /** The {@link #credit} of a ready client whose window is not known. */
    int ASSUMED_CREDIT = 16 * 1024;

    /** The metadata key of a call that must fail while the member has no leader. */
    String REQUIRE_LEADER = "hasleader";

    /** Sends one message. A unary call sends exactly one. */
    void send(R message);

    /**
     * Begins a message whose bytes follow in {@link #sendPart}. A JSON stream has no such messages. Returns false, and
     * sends nothing, if the protocol has no message of this length.
     */
    boolean begin(long length);

    /** Takes ownership of the next bytes of that message. They end between two fields or 3n bytes into a value. */
    void sendPart(WireMessage part);

    void end();

    /** Within a message, a protocol that cannot send an error there closes its connection or resets its stream. */
    void fail(Status status);

    /** Likewise for a call that has had no effect, so that its client may repeat it by itself. */
    default void failRepeatable(Status status) {
        fail(status);
    }

    /** Fails the call from outside its handler. The handler sees a cancellation and stops its work. */
    void abort(Status status);

    /** Whether the call has completed or was cancelled, so that its work can stop. */
    boolean isOver();

    /** Whether the client accepts more messages now. If not, {@link #onReady} reports when it does. */
    boolean isReady();

    /**
     * How many bytes the client's flow control lets through now, and at least 1. It is 0 while earlier bytes wait, and
     * {@link #onReady} then reports when they have left.
     */
    default int credit() {
        return isReady() ? ASSUMED_CREDIT : 0;
    }

    void onReady(Runnable task);

    /** Sets the task to run when the client cancels the call, or on {@link #abort}. */
    void onCancel(Runnable task);

    /** The identity under which every request of this call goes to the node. */
    Caller caller();

    /** Whether the client has set {@link #REQUIRE_LEADER}. */
    boolean requiresLeader();

    /** The account for the heap that the call keeps. */
    ClientBudget.Holder holder();

    /** How much longer the client waits, and at least 1; 0 if it has set no deadline. */
    default long timeoutNs() {
        return 0;
    }

    /** How much of its timeout the client has already waited; 0 if it has set no deadline. */
    default long spentNs() {
        return 0;
    }

    /** Whether responses leave as JSON. Such a stream also takes responses that are JSON text already. */
    default boolean isJson() {
        return false;
    }

    /** Sends the only message and ends the call. */
    default void reply(R message) {
        send(message);
        end();
    }

    /** The memory reservation that covers a response until the client has read it. */
    UnreadResponses.Reservation reservation();

    /** The method keeps nothing of the request any more, so its decoded size no longer counts against the client. */
    default void releaseRequest() {}
}
