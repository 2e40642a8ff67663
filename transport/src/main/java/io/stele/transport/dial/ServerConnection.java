package io.stele.transport.dial;

import io.stele.protocol.TraceParent;
import io.stele.protocol.TracedFrame;
import org.agrona.DirectBuffer;

/** The client's side of one open connection. Any thread may call it. */
public interface ServerConnection {
    /** Sends one request frame with this correlation id. Returns a SendResult. */
    int send(DirectBuffer request, int offset, int length, long correlationId);

    /** Likewise for a request whose caller waits {@code timeoutNs} longer, and has waited {@code spentNs} already. */
    default int send(DirectBuffer request, int offset, int length, long correlationId, long timeoutNs, long spentNs) {
        return send(request, offset, length, correlationId);
    }

    /** Likewise for a request that continues a span. */
    default int send(
            DirectBuffer request,
            int offset,
            int length,
            long correlationId,
            long timeoutNs,
            long spentNs,
            TraceParent parent) {
        DirectBuffer frame = TracedFrame.of(request, offset, length, parent);
        return send(frame, 0, frame.capacity(), correlationId, timeoutNs, spentNs);
    }

    /** Replaces the token for the requests that are sent after this call. Returns a SendResult. */
    int setCredentials(String token);

    /** Runs a task on this connection's network thread after a delay. */
    void schedule(Runnable task, long delayNs);

    /** Runs a task on this connection's network thread. */
    default void execute(Runnable task) {
        schedule(task, 0);
    }

    /** False while the socket is full, because the server has not read earlier requests. */
    boolean isWritable();

    /** Closes the connection, and notifies the handler. */
    void close();
}
