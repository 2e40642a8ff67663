package io.stele.gateway;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** Sends arbitrary HTTP/2 frames, valid or not. It reads nothing until it has sent them. */
final class RawHttp2 implements AutoCloseable {
    static final int DATA = 0;
    static final int HEADERS = 1;
    static final int RST_STREAM = 3;
    static final int SETTINGS = 4;
    static final int PING = 6;
    static final int CONTINUATION = 9;

    static final byte[] REQUEST = request("/etcdserverpb.KV/Range");

    static final int END_HEADERS = 4;
    private static final int END_STREAM = 1;
    private static final int TIMEOUT_MS = 60_000;

    private final Socket socket;
    private final OutputStream out;

    /** Sends one frame or group of frames. */
    interface Sender {
        void send(int number) throws IOException;
    }

    RawHttp2(int port) throws IOException {
        this(new Socket(InetAddress.getLoopbackAddress(), port));
    }

    RawHttp2(Socket socket) throws IOException {
        this.socket = socket;
        socket.setSoTimeout(TIMEOUT_MS);
        out = socket.getOutputStream();
    }

    void hello() throws IOException {
        out.write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
        frame(SETTINGS, 0, 0, new byte[0]);
    }

    void headers(int stream, boolean isEnd, byte[] block) throws IOException {
        frame(HEADERS, isEnd ? END_STREAM | END_HEADERS : 0, stream, block);
    }

    void frame(int type, int flags, int stream, byte[] payload) throws IOException {
        out.write(encode(type, flags, stream, payload));
    }

    static byte[] encode(int type, int flags, int stream, byte[] payload) {
        byte[] frame = new byte[9 + payload.length];
        frame[0] = (byte) (payload.length >> 16);
        frame[1] = (byte) (payload.length >> 8);
        frame[2] = (byte) payload.length;
        frame[3] = (byte) type;
        frame[4] = (byte) flags;
        frame[5] = (byte) (stream >> 24);
        frame[6] = (byte) (stream >> 16);
        frame[7] = (byte) (stream >> 8);
        frame[8] = (byte) stream;
        System.arraycopy(payload, 0, frame, 9, payload.length);
        return frame;
    }

    /** Sends a call and its cancellation in one packet, so that no response can come first. */
    void callAndLeave(int stream, String path, byte[] message) throws IOException {
        ByteArrayOutputStream frames = new ByteArrayOutputStream();
        frames.writeBytes(encode(HEADERS, END_HEADERS, stream, request(path)));
        frames.writeBytes(encode(DATA, END_STREAM, stream, framed(message)));
        frames.writeBytes(encode(RST_STREAM, 0, stream, new byte[] {0, 0, 0, 8}));
        out.write(frames.toByteArray());
    }

    /** A whole call, in one packet. */
    void call(int stream, String path, byte[]... messages) throws IOException {
        ByteArrayOutputStream data = new ByteArrayOutputStream();
        for (byte[] message : messages) {
            data.writeBytes(framed(message));
        }
        ByteArrayOutputStream frames = new ByteArrayOutputStream();
        frames.writeBytes(encode(HEADERS, END_HEADERS, stream, request(path)));
        frames.writeBytes(encode(DATA, END_STREAM, stream, data.toByteArray()));
        out.write(frames.toByteArray());
    }

    /** Adds gRPC's length prefix to a message. */
    private static byte[] framed(byte[] message) {
        return ByteBuffer.allocate(5 + message.length)
                .put((byte) 0)
                .putInt(message.length)
                .put(message)
                .array();
    }

    /** Sends up to {@code countMax} times, and returns whether the server has closed the connection. */
    boolean sendUntilHungUp(int countMax, Sender sender) throws IOException {
        try {
            for (int i = 0; i < countMax; i++) {
                sender.send(i);
            }
            byte[] ignored = new byte[64 * 1024];
            int read = 0;
            while (read >= 0) {
                read = socket.getInputStream().read(ignored);
            }
            return true;
        } catch (java.net.SocketTimeoutException e) {
            return false;
        } catch (java.net.SocketException e) {
            return true; // reset
        }
    }

    /** An HPACK literal without Huffman coding or indexing. */
    static byte[] header(String name, String value) {
        ByteArrayOutputStream block = new ByteArrayOutputStream();
        block.write(0);
        text(block, name);
        text(block, value);
        return block.toByteArray();
    }

    private static void text(ByteArrayOutputStream block, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.US_ASCII);
        int rest = bytes.length - 127;
        block.write(Math.min(bytes.length, 127));
        for (; rest >= 128; rest >>= 7) {
            block.write((rest & 127) | 128);
        }
        if (bytes.length >= 127) {
            block.write(rest);
        }
        block.writeBytes(bytes);
    }

    /** The request headers of a gRPC call. */
    static byte[] request(String path) {
        ByteArrayOutputStream block = new ByteArrayOutputStream();
        String[] fields = {
            ":method",
            "POST",
            ":scheme",
            "http",
            ":path",
            path,
            ":authority",
            "x",
            "content-type",
            "application/grpc",
            "te",
            "trailers"
        };
        for (int i = 0; i < fields.length; i += 2) {
            block.writeBytes(header(fields[i], fields[i + 1]));
        }
        return block.toByteArray();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
