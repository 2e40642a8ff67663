package io.stele.client;

import io.stele.transport.MessageTable;
import io.stele.transport.RequestFrame;
import io.stele.transport.codec.ErrorCode;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Delivers a client's results and notifications to application code, on the threads its settings ask for. */
final class Callbacks implements Executor {
    private final CallbackThreads threads = new CallbackThreads();
    private final SerialExecutor stateChanges = new SerialExecutor(this);
    private final Executor executor;
    private final List<Consumer<ConnectionState>> connectionListeners;
    private final List<RequestListener> requestListeners;
    private ConnectionState state = ConnectionState.DISCONNECTED;

    Callbacks(ClientContext context) {
        executor = context.callbackExecutor;
        connectionListeners = List.copyOf(context.connectionListeners);
        requestListeners = List.copyOf(context.requestListeners);
    }

    /** Even submitting to the application's executor may block or run the task, so no network thread does it. */
    @Override
    public void execute(Runnable task) {
        threads.execute(executor == null ? task : () -> forward(task));
    }

    private void forward(Runnable task) {
        try {
            executor.execute(task);
        } catch (RejectedExecutionException e) {
            task.run(); // a future must complete even if the executor is full or shut down
        }
    }

    CallbackThreads threads() {
        return threads;
    }

    /** Reads the state under the lock, so that concurrent changes are reported in order. */
    synchronized void onConnectionChange(Supplier<ConnectionState> current) {
        ConnectionState next = current.get();
        if (next != state) {
            state = next;
            connectionListeners.forEach(listener -> stateChanges.execute(() -> listener.accept(next)));
        }
    }

    void onFinished(Call<?> call, ErrorCode code) {
        if (requestListeners.isEmpty()) {
            return;
        }
        long durationNs = System.nanoTime() - call.startNs;
        String operation =
                MessageTable.name(RequestFrame.templateId(call.request, 0)).replace("Request", "");
        requestListeners.forEach(listener -> threads.execute(() -> listener.onRequest(operation, code, durationNs)));
    }
}
