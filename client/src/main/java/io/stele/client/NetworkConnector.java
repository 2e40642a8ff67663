package io.stele.client;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.stele.client.ClientContext.Endpoint;
import io.stele.client.internal.Network;
import io.stele.transport.HeapBuffer;
import io.stele.transport.SendResult;
import io.stele.transport.TraceParent;
import io.stele.transport.codec.MessageHeaderDecoder;
import io.stele.transport.dial.Dialer;
import io.stele.transport.dial.ServerConnection;
import io.stele.transport.dial.ServerHandler;
import io.stele.transport.dial.ServerIdentity;
import org.agrona.DirectBuffer;

/** Connects over a {@link Network}, and gives its links the behaviour that the handlers of sockets expect. */
record NetworkConnector(Network network, Scheduler scheduler) implements Connector {
    @Override
    public void open(Endpoint endpoint, Dialer.Security tls, ServerHandler handler) {
        network.open(endpoint.host(), endpoint.port(), endpoint.isTls(), new Connection(handler));
    }

    @Override
    public void execute(Runnable task) {
        network.execute(task);
    }

    @Override
    public void schedule(Runnable task, long delayNs) {
        network.schedule(task, delayNs);
    }

    @Override
    public boolean inNetworkThread() {
        return network.inNetworkThread();
    }

    @Override
    public void close() {
        network.close();
    }

    private final class Connection implements ServerConnection, Network.Receiver {
        private final ServerHandler handler;
        private volatile Network.Link link;
        private volatile int wireVersion;
        private volatile boolean isClosed;

        Connection(ServerHandler handler) {
            this.handler = handler;
        }

        @Override
        public void onOpen(Network.Link opened, Network.Server server) {
            link = opened;
            wireVersion = server.wireVersion();
            handler.onConnected(
                    this,
                    new ServerIdentity(
                            server.clusterId(),
                            server.memberId(),
                            server.name(),
                            server.version(),
                            server.frameLengthMax(),
                            Integer.MAX_VALUE));
        }

        @Override
        public void onReply(DirectBuffer buffer, int offset, int length) {
            handler.onReply(buffer, offset, length);
            handler.onRepliesRead();
        }

        @Override
        public void onClosed(String text) {
            isClosed = true;
            handler.onClosed(text);
        }

        @Override
        public int send(DirectBuffer request, int offset, int length, long correlationId) {
            return send(request, offset, length, correlationId, null);
        }

        @Override
        public int send(DirectBuffer request, int offset, int length, long correlationId, TraceParent parent) {
            if (isClosed) {
                return SendResult.CLOSED;
            }
            byte[] frame = new byte[length];
            request.getBytes(offset, frame);
            new HeapBuffer(frame).putLong(MessageHeaderDecoder.ENCODED_LENGTH, correlationId, LITTLE_ENDIAN);
            network.execute(() -> write(frame, correlationId, parent));
            return SendResult.QUEUED;
        }

        private void write(byte[] frame, long correlationId, TraceParent parent) {
            if (isClosed) {
                handler.onUnsent(correlationId);
                return;
            }
            handler.onSending(scheduler.nanoTime());
            handler.onSent(correlationId);
            if (parent == null) {
                link.send(frame);
            } else {
                link.send(frame, parent.toString());
            }
        }

        @Override
        public int wireVersion() {
            return wireVersion;
        }

        @Override
        public int setCredentials(String token) {
            network.execute(() -> link.credentials(token));
            return isClosed ? SendResult.CLOSED : SendResult.QUEUED;
        }

        @Override
        public void schedule(Runnable task, long delayNs) {
            network.schedule(task, delayNs);
        }

        @Override
        public boolean isWritable() {
            return !isClosed;
        }

        @Override
        public void close() {
            network.execute(link::close);
        }
    }
}
