package io.stele.client.etcd;

import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.stele.client.ClientContext;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiFunction;
import org.agrona.CloseHelper;

/** A loopback relay for plaintext gRPC that injects a fault at the start of a call. It closes other connections. */
@SuppressWarnings("ByteBufferBackingArray") // each frame has an array of its own
public final class Http2Relay implements AutoCloseable {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
    private static final int PREFACE_LENGTH = 24;
    private static final int HEADER_LENGTH = 9;
    private static final int PRIORITY_LENGTH = 5;

    /** What happens to a call. */
    public enum Fault {
        NONE,
        /** GOAWAY says that this call and all later ones were not processed. Earlier ones finish. */
        GOAWAY,
        /** The connection is reset before the server has seen the call. */
        LOSE_REQUEST,
        /** The connection is reset in place of the response. */
        LOSE_RESPONSE,
        /**
         * Like {@link #LOSE_RESPONSE}, but closes after a GOAWAY that keeps later calls from having an unknown outcome.
         */
        LOSE_LAST_RESPONSE
    }

    /** Gets the method, such as {@code Txn}, and those of the connection's unfinished calls. */
    public volatile BiFunction<String, Collection<String>, Fault> faults = (method, open) -> Fault.NONE;

    /** The pause before each frame of a response. */
    volatile long framePauseNs;

    private final ServerSocket listener;
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();

    /** Listens on a port, or on a free one for 0. */
    public Http2Relay(int port, String targetUrl) throws IOException {
        listener = new ServerSocket(port, 50, LOOPBACK);
        Proxy.start(listener, () -> {
            while (true) {
                Socket client = listener.accept();
                sockets.add(client);
                Proxy.start(client, () -> serve(client, URI.create(targetUrl).getPort()));
            }
        });
    }

    ClientContext context() {
        return new ClientContext()
                .endpoints("127.0.0.1:" + listener.getLocalPort())
                .connectTimeout(Duration.ofMinutes(1))
                .requestTimeout(Duration.ofMinutes(1));
    }

    @Override
    public void close() {
        CloseHelper.close(listener);
        CloseHelper.closeAll(List.copyOf(sockets));
    }

    private void serve(Socket client, int port) throws IOException {
        try (Socket server = new Socket(LOOPBACK, port)) {
            if (client.getInputStream().read() != 'P') {
                return;
            }
            client.setSoLinger(true, 0);
            client.setTcpNoDelay(true);
            server.setTcpNoDelay(true);
            server.getOutputStream()
                    .write(ByteBuffer.allocate(PREFACE_LENGTH)
                            .put((byte) 'P')
                            .put(client.getInputStream().readNBytes(PREFACE_LENGTH - 1))
                            .array());
            Relayed relayed = new Relayed(client, server);
            Proxy.start(client, relayed::responses);
            relayed.requests();
        } catch (Http2Exception e) {
            throw new IllegalStateException(e);
        } finally {
            sockets.remove(client);
        }
    }

    private record Frame(ByteBuffer bytes) {
        static Frame read(Socket socket) throws IOException {
            DataInputStream in = new DataInputStream(socket.getInputStream());
            int lengthAndType = in.readInt();
            ByteBuffer bytes =
                    ByteBuffer.allocate(HEADER_LENGTH + (lengthAndType >>> 8)).putInt(lengthAndType);
            in.readFully(bytes.array(), Integer.BYTES, bytes.remaining());
            return new Frame(bytes);
        }

        static Frame goAway(int lastStream) {
            return new Frame(ByteBuffer.allocate(HEADER_LENGTH + 8)
                    .putInt((8 << 8) | Http2FrameTypes.GO_AWAY)
                    .putInt(HEADER_LENGTH, lastStream));
        }

        boolean isHeaders() {
            return bytes.get(3) == Http2FrameTypes.HEADERS;
        }

        Http2Flags flags() {
            return new Http2Flags(bytes.get(4));
        }

        int stream() {
            return bytes.getInt(5);
        }
    }

    private final class Relayed {
        private final Socket client;
        private final Socket server;
        private final DefaultHttp2HeadersDecoder decoder = new DefaultHttp2HeadersDecoder();
        private final Map<Integer, String> open = new ConcurrentHashMap<>();
        private volatile int lastStream = Integer.MAX_VALUE;
        private volatile int lostStream = -1;

        Relayed(Socket client, Socket server) {
            this.client = client;
            this.server = server;
        }

        void requests() throws IOException, Http2Exception {
            while (true) {
                Frame frame = Frame.read(client);
                if (frame.isHeaders() && frame.stream() <= lastStream) {
                    onCall(frame);
                }
                if (client.isClosed()) {
                    return;
                }
                if (frame.stream() <= lastStream) {
                    server.getOutputStream().write(frame.bytes.array());
                }
            }
        }

        private void onCall(Frame frame) throws IOException, Http2Exception {
            int start = HEADER_LENGTH + (frame.flags().priorityPresent() ? PRIORITY_LENGTH : 0);
            String path = decoder.decodeHeaders(
                            frame.stream(),
                            Unpooled.wrappedBuffer(frame.bytes.array()).skipBytes(start))
                    .path()
                    .toString();
            String method = path.substring(path.lastIndexOf('/') + 1);
            switch (faults.apply(method, open.values())) {
                case NONE -> {}
                case GOAWAY -> goAway(frame.stream() - 2);
                case LOSE_REQUEST -> client.close();
                case LOSE_RESPONSE -> lostStream = frame.stream();
                case LOSE_LAST_RESPONSE -> {
                    lostStream = frame.stream();
                    goAway(lostStream);
                }
            }
            open.put(frame.stream(), method);
        }

        private void goAway(int last) throws IOException {
            lastStream = last;
            respond(Frame.goAway(last));
        }

        void responses() throws IOException {
            for (Frame frame = Frame.read(server); frame.stream() != lostStream; frame = Frame.read(server)) {
                LockSupport.parkNanos(framePauseNs);
                respond(frame);
                if (frame.isHeaders() && frame.flags().endOfStream()) {
                    open.remove(frame.stream());
                }
            }
            if (lostStream == lastStream) { // closing with unread requests is a reset, which could discard the GOAWAY
                client.shutdownOutput();
                server.getInputStream().transferTo(OutputStream.nullOutputStream());
            }
        }

        private synchronized void respond(Frame frame) throws IOException {
            client.getOutputStream().write(frame.bytes.array());
        }
    }
}
