package io.stele.gateway;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Collects a stream's responses in order, and then its status. */
final class Responses<T> implements StreamObserver<T> {
    private static final long WAIT_MAX_SECONDS = 60;

    /** Each supplies a response or throws the status. */
    private final BlockingQueue<Supplier<T>> all = new LinkedBlockingQueue<>();

    /** Waits for the next response. Throws the stream's status if the stream has ended instead. */
    T next() {
        Supplier<T> next = assertDoesNotThrow(() -> all.poll(WAIT_MAX_SECONDS, TimeUnit.SECONDS));
        assertNotNull(next, "no response came");
        return next.get();
    }

    @Override
    public void onNext(T message) {
        all.add(() -> message);
    }

    @Override
    public void onError(Throwable cause) {
        all.add(() -> {
            throw Status.fromThrowable(cause).asRuntimeException();
        });
    }

    @Override
    public void onCompleted() {
        onError(Status.OK.asException());
    }
}
