package io.stele.gateway.service;

import io.grpc.Status;
import io.stele.gateway.call.ResponseSink;
import io.stele.gateway.node.Statuses;
import io.stele.protocol.ApiError;
import io.stele.protocol.Limit;
import io.stele.protocol.LimitLog;
import io.stele.protocol.PasswordHash;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Hashes new passwords on up to half of the cores, because bcrypt is slow and must not block an event loop. Each
 * waiting password belongs to an open call, so the {@code ClientBudget} bounds them.
 */
public final class PasswordHashing implements AutoCloseable {
    private static final int IDLE_SECONDS = 10;

    private final LimitLog limits;
    private final int cost;
    private final ThreadPoolExecutor executor;

    public PasswordHashing(int cost, LimitLog limits) {
        this.limits = limits;
        this.cost = cost;
        int count = Math.max(1, Runtime.getRuntime().availableProcessors() / 2);
        executor = new ThreadPoolExecutor(
                count, count, IDLE_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), task -> {
                    Thread thread = new Thread(task, "stele-passwords");
                    thread.setDaemon(true);
                    return thread;
                });
        executor.allowCoreThreadTimeOut(true);
    }

    /** Calls back on the {@code caller} executor, or fails the call. A call that is cancelled leaves the queue. */
    void hash(String password, Executor caller, Consumer<String> hashed, ResponseSink<?> call) {
        if (PasswordHash.isTooLong(password)) {
            call.fail(Status.UNKNOWN.withDescription(PasswordHash.TOO_LONG));
            return;
        }
        if (call.isOver()) {
            return;
        }
        Runnable task = () -> {
            String hash = PasswordHash.of(password, cost);
            caller.execute(() -> hashed.accept(hash));
        };
        call.onCancel(() -> executor.remove(task));
        try {
            executor.execute(task);
        } catch (RejectedExecutionException | OutOfMemoryError e) { // the member stops, or no thread can start
            limits.onReached(Limit.LOGINS);
            call.fail(Statuses.of(ApiError.TOO_MANY_REQUESTS));
        }
    }

    @Override
    public void close() {
        executor.shutdownNow();
    }
}
