package io.stele.perf.load;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.stele.gateway.etcdserverpb.AuthGrpc;
import io.stele.gateway.etcdserverpb.AuthenticateRequest;
import io.stele.protocol.ApiError;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Adds a token to gRPC calls. When the server refuses it, one login gets another and the calls are sent again. */
final class TokenRenewal implements ClientInterceptor {
    private static final Metadata.Key<String> TOKEN = Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);
    private static final int ATTEMPTS_MAX = 3;

    private final AuthenticateRequest credentials;
    private volatile String token;
    private CompletableFuture<?> login = CompletableFuture.completedFuture(null);

    /** The token is empty while authentication is off. */
    TokenRenewal(String user, String password, String token) {
        credentials = AuthenticateRequest.newBuilder()
                .setName(user)
                .setPassword(password)
                .build();
        this.token = token;
    }

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        return new Call<>(method, options, next);
    }

    private synchronized CompletableFuture<?> renew(String refused, Channel channel) {
        if (login.isDone() && token.equals(refused)) {
            var auth = AuthGrpc.newStub(channel).withDeadlineAfter(Phase.TIMEOUT_NS, TimeUnit.NANOSECONDS);
            login = GrpcAnswer.of(auth::authenticate, credentials).thenAccept(reply -> token = reply.getToken());
        }
        return login;
    }

    /** Only a call with one request, which has had no response, is repeated. */
    private final class Call<Q, R> extends ForwardingClientCall<Q, R> {
        private final MethodDescriptor<Q, R> method;
        private final CallOptions options;
        private final Channel channel;
        private final CompletableFuture<Void> halfClosed = new CompletableFuture<>();
        private final AtomicInteger requested = new AtomicInteger();
        private volatile ClientCall<Q, R> attempt;
        private volatile boolean isRepeatable;
        private Q request;

        Call(MethodDescriptor<Q, R> method, CallOptions options, Channel channel) {
            this.method = method;
            this.options = options;
            this.channel = channel;
            attempt = channel.newCall(method, options);
            isRepeatable = method.getType().clientSendsOneMessage();
        }

        @Override
        protected ClientCall<Q, R> delegate() {
            return attempt;
        }

        @Override
        public void start(Listener<R> listener, Metadata headers) {
            start(attempt, listener, headers, 1);
        }

        private void start(ClientCall<Q, R> call, Listener<R> listener, Metadata headers, int number) {
            String sent = token;
            Metadata signed = new Metadata();
            signed.merge(headers);
            if (!sent.isEmpty()) {
                signed.put(TOKEN, sent);
            }
            call.start(
                    new SimpleForwardingClientCallListener<>(listener) {
                        @Override
                        public void onMessage(R message) {
                            isRepeatable = false;
                            listener.onMessage(message);
                        }

                        @Override
                        public void onClose(Status status, Metadata trailers) {
                            if (isRepeatable
                                    && number < ATTEMPTS_MAX
                                    && ApiError.needsNewToken(status.getDescription())) {
                                // If the logins fail, the last attempt reports the refused token.
                                var unused = CompletableFuture.allOf(halfClosed, renew(sent, channel))
                                        .whenComplete((none, failure) -> repeat(listener, headers, number + 1));
                            } else {
                                listener.onClose(status, trailers);
                            }
                        }
                    },
                    signed);
        }

        private void repeat(Listener<R> listener, Metadata headers, int number) {
            ClientCall<Q, R> call = channel.newCall(method, options);
            start(call, listener, headers, number);
            attempt = call;
            call.request(requested.get());
            call.sendMessage(request);
            call.halfClose();
        }

        @Override
        public void request(int count) {
            requested.addAndGet(count);
            attempt.request(count);
        }

        @Override
        public void sendMessage(Q message) {
            request = message;
            attempt.sendMessage(message);
        }

        @Override
        public void halfClose() {
            attempt.halfClose();
            halfClosed.complete(null);
        }
    }
}
