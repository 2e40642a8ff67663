package io.stele.simulator;

import io.stele.transport.server.IoReader;
import io.stele.transport.server.port.Caller;
import java.util.IdentityHashMap;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Delegates to an I/O thread's reader. Subclasses observe or alter copies of its requests and replies. */
public class InterceptedReader implements IoReader {
    private final IoReader reader;

    /** A reader recognizes a connection by its identity. */
    private final IdentityHashMap<IoReader.Client, Connection> connections = new IdentityHashMap<>();

    protected InterceptedReader(IoReader reader) {
        this.reader = reader;
    }

    /** Returns the caller that the reader sees. */
    protected Caller onRequest(Caller caller, UnsafeBuffer frame) {
        return caller;
    }

    /** Returns the reply that the client gets. */
    protected UnsafeBuffer onReply(UnsafeBuffer frame) {
        return frame;
    }

    /** Returns the caller that the node sees. */
    protected Caller onPassed(Caller caller, DirectBuffer frame) {
        return caller;
    }

    @Override
    public boolean offer(
            IoReader.Client client,
            Caller caller,
            long receivedNs,
            long timeoutNs,
            DirectBuffer frame,
            int offset,
            int length) {
        UnsafeBuffer request = copy(frame, offset, length);
        Connection connection = connections.computeIfAbsent(client, Connection::new);
        return reader.offer(connection, onRequest(caller, request), receivedNs, timeoutNs, request, 0, length);
    }

    @Override
    public boolean doWork() {
        return reader.doWork();
    }

    private static UnsafeBuffer copy(DirectBuffer frame, int offset, int length) {
        byte[] bytes = new byte[length];
        frame.getBytes(offset, bytes);
        return new UnsafeBuffer(bytes);
    }

    private final class Connection implements IoReader.Client {
        private final IoReader.Client client;

        Connection(IoReader.Client client) {
            this.client = client;
        }

        @Override
        public long id() {
            return client.id();
        }

        @Override
        public boolean canReply(long correlationId, int length) {
            return client.canReply(correlationId, length);
        }

        @Override
        public void reply(DirectBuffer frame, int length) {
            UnsafeBuffer reply = onReply(copy(frame, 0, length));
            client.reply(reply, reply.capacity());
        }

        @Override
        public boolean passToNode(Caller caller, long receivedNs, long timeoutNs, DirectBuffer frame, int length) {
            return client.passToNode(onPassed(caller, frame), receivedNs, timeoutNs, frame, length);
        }
    }
}
