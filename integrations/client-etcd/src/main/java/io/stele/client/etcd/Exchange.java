package io.stele.client.etcd;

import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.stele.gateway.etcdserverpb.ClusterGrpc;
import io.stele.gateway.etcdserverpb.KVGrpc;
import io.stele.gateway.etcdserverpb.LeaseGrpc;
import io.stele.gateway.etcdserverpb.MaintenanceGrpc;
import io.stele.gateway.etcdserverpb.ResponseHeader;
import io.stele.protocol.codec.ErrorCode;
import io.stele.protocol.codec.ErrorReplyEncoder;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.agrona.sbe.MessageEncoderFlyweight;

/** One request of the client until its last reply frame. It makes its gRPC calls one after another. */
final class Exchange {
    /** No reply is sent for a handshake. */
    private static final long HANDSHAKE_ID = -1;

    /** The calls that may be served twice, besides handshakes and transactions that only read. */
    private static final Set<MethodDescriptor<?, ?>> HARMLESS = Set.of(
            KVGrpc.getRangeMethod(),
            LeaseGrpc.getLeaseKeepAliveMethod(),
            LeaseGrpc.getLeaseTimeToLiveMethod(),
            ClusterGrpc.getMemberListMethod(),
            MaintenanceGrpc.getStatusMethod());

    final EtcdLink link;
    final Caller caller;
    private final long correlationId;
    private final long revisionBefore;
    private RequestOrder.Ticket ticket;

    /** The call in progress, or null. */
    private ClientCall<?, ?> call;

    /** The connection that a handshake opens; null for a request. */
    private Connection opening;

    /** Whether the response needed a leader, so that it cannot be from a proxy's cache. */
    private boolean isCurrent;

    private int silentTicks;
    private boolean hasCalled;
    private boolean isOver;

    Exchange(EtcdLink link, long correlationId, Caller caller) {
        this.link = link;
        this.correlationId = correlationId;
        this.caller = caller;
        revisionBefore = link.revision();
    }

    static Exchange handshake(EtcdLink link, Connection connection) {
        Exchange handshake = new Exchange(link, HANDSHAKE_ID, Caller.ANONYMOUS);
        handshake.opening = connection;
        link.handshakes.add(handshake);
        return handshake;
    }

    /** Runs the task when the earlier requests that conflict with this one have ended. */
    void inOrder(Footprint footprint, Runnable task) {
        ticket = link.order.add(footprint, task);
        link.order.advance(ticket);
    }

    /** Whether it still waits for its turn, so that the server has seen nothing of it. */
    boolean isHeld() {
        return ticket != null && !hasCalled;
    }

    boolean isOrderedRead() {
        return ticket != null && ticket.isRead();
    }

    /** A call that needs a leader, and whose failure is the request's. */
    <Q, R> void call(MethodDescriptor<Q, R> method, Q request, Consumer<R> onResponse) {
        call(caller.withLeader(true), method, request, onResponse, this::fail);
    }

    /** The same for a call that the member can answer alone. */
    <Q, R> void callMember(MethodDescriptor<Q, R> method, Q request, Consumer<R> onResponse) {
        call(caller, method, request, onResponse, this::fail);
    }

    <Q, R> void call(
            Caller as, MethodDescriptor<Q, R> method, Q request, Consumer<R> onResponse, Consumer<Failure> onFailure) {
        AtomicReference<R> response = new AtomicReference<>();
        Runnable onEnd = () -> {
            if (response.get() == null) {
                onFailure.accept(new Failure(ErrorCode.UNAVAILABLE, "the call ended without a response", false));
            } else {
                onResponse.accept(response.get());
            }
        };
        // etcd's proxy ends a stream with an error even after it has answered.
        stream(as, method, request, response::set, onEnd, failure -> {
            if (response.get() == null || method.getType().serverSendsOneMessage()) {
                onFailure.accept(failure);
            } else {
                onEnd.run();
            }
        });
    }

    /**
     * Sends one message, and takes each response only after the one before has been processed. A bidirectional stream
     * stays open until its first response, because etcd's proxy drops a stream once the client has closed its half.
     */
    <Q, R> void stream(
            Caller as,
            MethodDescriptor<Q, R> method,
            Q request,
            Consumer<R> onResponse,
            Runnable onEnd,
            Consumer<Failure> onFailure) {
        if (isOver) {
            return;
        }
        Connection connection = opening == null ? link.connections.current() : opening;
        Runnable again = () -> stream(as, method, request, onResponse, onEnd, onFailure);
        if (link.connections.hasEnded()) {
            onFailure.accept(Failure.UNSENT);
            return;
        }
        if (opening == null && !connection.isReady()) {
            link.connections.afterReplacement(again);
            return;
        }
        ClientCall<Q, R> started = newCall(connection, method);
        boolean isUnary = method.getType().clientSendsOneMessage();
        call = started;
        hasCalled = true;
        isCurrent = as.needsLeader();
        ClientCall.Listener<R> listener = new ClientCall.Listener<>() {
            private boolean isHalfClosed = isUnary;

            @Override
            public void onMessage(R response) {
                if (!isOver && !isHalfClosed) {
                    isHalfClosed = true;
                    started.halfClose();
                }
                if (!isOver) {
                    link.guarded(() -> onResponse.accept(response));
                }
                started.request(1); // gRPC frees the responses of a broken stream only when they are taken
            }

            @Override
            public void onClose(Status status, Metadata trailers) {
                call = null;
                if (isOver) {
                    return;
                }
                Failure failure = status.isOk() ? null : Failure.of(status);
                if (failure == null) {
                    link.guarded(onEnd);
                } else if (isRepeatable(failure) && opening == null && !connection.isReady()) {
                    link.guarded(again);
                } else {
                    if (failure.isBadGateway() && opening == null) {
                        link.guarded(link.connections::giveUp);
                    }
                    link.guarded(() -> onFailure.accept(failure));
                }
            }
        };
        started.start(listener, as.metadata());
        started.request(1);
        started.sendMessage(request);
        if (isUnary) {
            started.halfClose();
        }
    }

    private <Q, R> ClientCall<Q, R> newCall(Connection connection, MethodDescriptor<Q, R> method) {
        silentTicks = 0;
        Supplier<ClientCall<Q, R>> calls = () -> connection.newCall(method, () -> {
            silentTicks = 0;
            link.onReceiving(correlationId);
        });
        return opening != null || isOrderedRead() || HARMLESS.contains(method) ? new RacedCall<>(calls) : calls.get();
    }

    /** Returns whether a call that may be served twice has had no response for a whole tick. */
    boolean onTick() {
        return call instanceof RacedCall && ++silentTicks > 1;
    }

    void sendCopy() {
        if (call instanceof RacedCall<?, ?> raced) {
            raced.addCopy();
        }
    }

    /** A read is repeated here because it keeps its ticket. The client's retry would come after later writes. */
    private boolean isRepeatable(Failure failure) {
        return failure.equals(Failure.UNSENT) || (failure.code() == ErrorCode.UNAVAILABLE && isOrderedRead());
    }

    /** For a header that a member has made for this request. */
    void onCurrentHeader(ResponseHeader header) {
        link.onMember(header.getMemberId());
        link.onRevision(header.getRevision(), revisionBefore);
    }

    /** Begins a reply frame. */
    <E extends MessageEncoderFlyweight> E reply(E encoder, ResponseHeader header) {
        if (isCurrent) {
            isCurrent = false; // a range's chunks have the same header
            onCurrentHeader(header);
        }
        return link.replies.begin(encoder, correlationId, header);
    }

    /** Sends the frame that {@link #reply} began, as the last one. */
    void finish() {
        if (!isOver) {
            end();
            link.replies.send(false);
        }
    }

    /** Sends a reply that has no fields of its own. */
    void acknowledge(MessageEncoderFlyweight encoder, ResponseHeader header) {
        reply(encoder, header);
        finish();
    }

    void fail(Failure failure) {
        reply(new ErrorReplyEncoder(), ReplyWriter.NO_HEADER)
                .code(failure.code())
                .flags()
                .notApplied(failure.isNotApplied());
        link.replies.text(failure.text());
        finish();
    }

    /** Ends it without a reply. */
    void end() {
        isOver = true;
        link.onEnded(correlationId);
        link.handshakes.remove(this);
        if (ticket != null) {
            link.order.remove(ticket);
        }
        if (call != null) {
            call.cancel("the response is no longer awaited", null);
        }
    }
}
