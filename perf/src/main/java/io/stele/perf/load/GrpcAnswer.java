package io.stele.perf.load;

import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;

/** The response to a unary gRPC call, as a future. */
public final class GrpcAnswer<T> extends CompletableFuture<T> implements StreamObserver<T> {
    private T message;

    /** Starts the call, as in {@code GrpcAnswer.of(kv::put, request)}. */
    public static <Q, T> CompletableFuture<T> of(BiConsumer<Q, StreamObserver<T>> call, Q request) {
        GrpcAnswer<T> answer = new GrpcAnswer<>();
        call.accept(request, answer);
        return answer;
    }

    @Override
    public void onNext(T value) {
        message = value;
    }

    @Override
    public void onError(Throwable thrown) {
        completeExceptionally(thrown);
    }

    @Override
    public void onCompleted() {
        complete(message);
    }
}
