package io.stele.gateway.call;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import io.netty.channel.Channel;
import io.stele.gateway.port.UnreadAnswers;
import io.stele.gateway.wire.WireMessage;
import io.stele.transport.client.Caller;
import java.util.function.Supplier;

/** One method's calls by gRPC. */
final class GrpcCalls<Q, R> implements ServerCallHandler<Q, R> {
    /** In the words of etcd's gRPC. */
    private static final Status UNREADABLE = Status.INTERNAL.withDescription(
            "grpc: error unmarshalling request: proto: cannot parse invalid wire-format data");

    private static final Metadata.Key<String> TOKEN = key("token");
    private static final Metadata.Key<String> AUTHORIZATION = key("authorization");
    /** Set by grpc-gateway proxies, whose certificate is not their client's (CVE-2018-16886). */
    private static final Metadata.Key<String> PROXIED = key("grpcgateway-accept");

    private final Method<Q, R> method;
    private final CallCounts counts;
    private final Supplier<UnreadAnswers> unread;

    /** {@code unread}: of the connection whose call begins. */
    GrpcCalls(Method<Q, R> method, CallCounts counts, Supplier<UnreadAnswers> unread) {
        this.method = method;
        this.counts = counts;
        this.unread = unread;
    }

    @Override
    public ServerCall.Listener<Q> startCall(ServerCall<Q, R> call, Metadata headers) {
        UnreadAnswers connection = unread.get();
        Caller caller = caller(connection.channel(), headers);
        GrpcAnswer<Q, R> answer = new GrpcAnswer<>(call, headers, caller, counts, connection.open());
        answer.requests = method.opener().apply(answer);
        // One more than there may be where there may be one: the end comes only when it was asked for.
        call.request(method.descriptor().getType().clientSendsOneMessage() ? 2 : 1);
        return answer;
    }

    private static Caller caller(Channel channel, Metadata headers) {
        String token = headers.get(headers.containsKey(TOKEN) ? TOKEN : AUTHORIZATION);
        return headers.containsKey(PROXIED) ? Callers.withoutCertificate(channel, token) : Callers.of(channel, token);
    }

    private static Metadata.Key<String> key(String name) {
        return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
    }

    private static final class GrpcAnswer<Q, R> extends ServerCall.Listener<Q> implements Answer<R> {
        private final ServerCall<Q, R> call;
        private final Metadata headers;
        private final Caller caller;
        private final CallCounts counts;
        private final UnreadAnswers.Room room;
        private Requests<Q> requests;
        /** Whether the next message of a stream was not asked for yet. */
        private boolean isNextDue;

        private boolean isOver;
        private boolean hasHeaders;
        private final long startedNs;
        private Runnable onReady;
        private Runnable onCancel = () -> {};

        GrpcAnswer(ServerCall<Q, R> call, Metadata headers, Caller caller, CallCounts counts, UnreadAnswers.Room room) {
            this.call = call;
            this.headers = headers;
            this.caller = caller;
            this.counts = counts;
            this.room = room;
            startedNs = counts.onStarted();
        }

        @Override
        public void onMessage(Q request) {
            if (isOver) {
                return; // what goes on for the call has ended, and is not to begin anew
            }
            if (request == null) {
                abort(UNREADABLE);
                return;
            }
            counts.onReceived();
            requests.onRequest(request);
            isNextDue = !call.getMethodDescriptor().getType().clientSendsOneMessage();
            askForNext();
        }

        /** Who does not read what he is answered is not asked for more: it stays with him. */
        private void askForNext() {
            if (isNextDue && call.isReady() && requests.takesMore()) {
                isNextDue = false;
                call.request(1);
            }
        }

        @Override
        public void onHalfClose() {
            requests.onEnd();
        }

        /** All of it was taken. */
        @Override
        public void onComplete() {
            room.end();
        }

        @Override
        public void onCancel() {
            room.end();
            if (!isOver) {
                isOver = true;
                counts.onHandled(Status.Code.CANCELLED, startedNs);
                onCancel.run();
            }
        }

        @Override
        public void onReady() {
            if (onReady != null && !isOver) {
                onReady.run();
            }
            askForNext();
        }

        @Override
        public void send(R message) {
            if (isOver) {
                WireMessage.release(message);
                return;
            }
            if (!hasHeaders) {
                hasHeaders = true;
                call.sendHeaders(new Metadata());
            }
            counts.onSent();
            call.sendMessage(message);
            askForNext();
        }

        @Override
        public void reply(R message) {
            if (!isOver) {
                room.hold(WireMessage.lengthOf(message));
            }
            Answer.super.reply(message);
        }

        @Override
        public UnreadAnswers.Room room() {
            return room;
        }

        @Override
        public void end() {
            if (!isOver) {
                isOver = true;
                counts.onHandled(Status.Code.OK, startedNs);
                call.close(Status.OK, new Metadata());
            }
        }

        @Override
        public void fail(Status status) {
            if (!isOver) {
                isOver = true;
                counts.onHandled(status.getCode(), startedNs);
                call.close(status, new Metadata());
            }
        }

        @Override
        public void abort(Status status) {
            if (!isOver) {
                fail(status);
                onCancel.run();
            }
        }

        @Override
        public boolean isOver() {
            return isOver;
        }

        @Override
        public boolean isReady() {
            return call.isReady();
        }

        @Override
        public void onReady(Runnable task) {
            onReady = task;
        }

        @Override
        public void onCancel(Runnable task) {
            onCancel = task;
        }

        @Override
        public Caller caller() {
            return caller;
        }

        @Override
        public String metadata(Metadata.Key<String> key) {
            return headers.get(key);
        }
    }
}
