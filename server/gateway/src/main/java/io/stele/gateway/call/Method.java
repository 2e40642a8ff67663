package io.stele.gateway.call;

import io.grpc.MethodDescriptor;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * One API method and its handler.
 *
 * @param descriptor the method's name and message marshallers
 * @param opener starts one call
 */
public record Method<Q, R>(MethodDescriptor<Q, R> descriptor, Function<ResponseSink<R>, Requests<Q>> opener) {

    /** A method that takes one request. */
    public static <Q, R> Method<Q, R> of(MethodDescriptor<Q, R> descriptor, BiConsumer<Q, ResponseSink<R>> handler) {
        return new Method<>(descriptor, answer -> new OneRequest<>(answer, handler, false));
    }

    /** One request, of which the handler keeps nothing: see {@link Requests#borrowsRequests}. */
    public static <Q, R> Method<Q, R> borrowing(
            MethodDescriptor<Q, R> descriptor, BiConsumer<Q, ResponseSink<R>> handler) {
        return new Method<>(descriptor, answer -> new OneRequest<>(answer, handler, true));
    }

    /** A method that takes a stream of requests. */
    public static <Q, R> Method<Q, R> streaming(
            MethodDescriptor<Q, R> descriptor, Function<ResponseSink<R>, Requests<Q>> opener) {
        return new Method<>(descriptor, opener);
    }

    /** Runs the handler when the request arrives: waiting for the half-close would let a client pin the request. */
    private static final class OneRequest<Q, R> implements Requests<Q> {
        private final ResponseSink<R> answer;
        private final BiConsumer<Q, ResponseSink<R>> handler;
        private final boolean borrowsRequests;
        private boolean hasBegun;

        OneRequest(ResponseSink<R> answer, BiConsumer<Q, ResponseSink<R>> handler, boolean borrowsRequests) {
            this.answer = answer;
            this.handler = handler;
            this.borrowsRequests = borrowsRequests;
        }

        @Override
        public boolean borrowsRequests() {
            return borrowsRequests;
        }

        @Override
        public void onRequest(Q request) {
            if (hasBegun) {
                answer.abort(io.grpc.Status.INTERNAL.withDescription("more than one request"));
                return;
            }
            hasBegun = true;
            handler.accept(request, answer);
        }

        @Override
        public void onEnd() {
            if (!hasBegun && !answer.isOver()) {
                answer.fail(io.grpc.Status.INTERNAL.withDescription("no request"));
            }
        }
    }
}
