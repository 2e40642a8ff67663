package io.stele.systemtests.responses;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.stele.gateway.etcdserverpb.KVGrpc;
import io.stele.gateway.etcdserverpb.RangeRequest;
import io.stele.gateway.etcdserverpb.RangeResponse;
import io.stele.gateway.etcdserverpb.RangeStreamResponse;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.ReplySplitter;
import io.stele.protocol.RequestFrame;
import io.stele.protocol.codec.ClientHelloEncoder;
import io.stele.protocol.codec.ContinuationDecoder;
import io.stele.protocol.codec.MessageHeaderEncoder;
import io.stele.protocol.codec.RangeReplyDecoder;
import io.stele.protocol.codec.ServerHelloDecoder;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Calls one member over each protocol. A call returns once its response has begun, and reads nothing more until its
 * result is asked for. Each frame or chunk is checked against the rules of its protocol.
 */
final class Client implements AutoCloseable {
    private static final int WAIT_SECONDS = 120;
    private static final int WINDOW_BYTES = 16 * 1024;

    /** A slice, the pair that fills it, and some heads. */
    private static final int FRAME_LENGTH_MAX = 128 * 1024 + Workload.VALUE_LENGTH_MAX + 16 * 1024;

    enum Protocol {
        NATIVE,
        GRPC,
        RANGE_STREAM,
        JSON,
        WEB_SOCKET
    }

    private final int port;
    private final ManagedChannel channel;
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    Client(int port) {
        this.port = port;
        channel = NettyChannelBuilder.forAddress("127.0.0.1", port)
                .usePlaintext()
                .flowControlWindow(16 * WINDOW_BYTES)
                .maxInboundMessageSize(Integer.MAX_VALUE)
                .build();
    }

    ManagedChannel channel() {
        return channel;
    }

    Callable<Message> begin(Protocol protocol, Call call) throws Exception {
        return switch (protocol) {
            case NATIVE -> beginNative(call);
            case GRPC -> {
                Callable<List<Message>> responses = beginGrpc(call.method(), call.request());
                yield () -> responses.call().get(0);
            }
            case RANGE_STREAM -> {
                Callable<List<Message>> chunks = beginGrpc(KVGrpc.getRangeStreamMethod(), call.request());
                yield () -> joinChunks(
                        chunks.call().stream()
                                .map(chunk -> ((RangeStreamResponse) chunk).getRangeResponse())
                                .toList(),
                        true,
                        true);
            }
            case JSON -> beginJson(call);
            case WEB_SOCKET -> beginWebSocket(call);
        };
    }

    /** Only the last chunk has a count, and the others have pairs. Of a range, the last chunk has the last pair. */
    private static Message joinChunks(List<RangeResponse> chunks, boolean isHeaderLast, boolean isRange) {
        RangeResponse.Builder joined = RangeResponse.newBuilder();
        for (int i = 0; i < chunks.size(); i++) {
            RangeResponse chunk = chunks.get(i);
            boolean isLast = i == chunks.size() - 1;
            assertTrue(
                    chunks.size() == 1 || (isLast && !isRange) || chunk.getKvsCount() > 0, "chunk " + i + " is empty");
            assertTrue(isLast || (chunk.getCount() == 0 && !chunk.getMore()), "chunk " + i + " has a count");
            assertEquals(isLast || !isHeaderLast, chunk.hasHeader(), "the header of chunk " + i);
            assertTrue(chunk.getSerializedSize() <= FRAME_LENGTH_MAX, "chunk " + i + " is too long");
            joined.mergeFrom(chunk);
        }
        return joined.build();
    }

    @SuppressWarnings("unchecked") // each call's request is of its method's type
    <Q, R> Callable<List<Message>> beginGrpc(MethodDescriptor<Q, R> method, Message request) throws Exception {
        ClientCall<Q, R> call = channel.newCall(method, CallOptions.DEFAULT);
        CompletableFuture<Void> begun = new CompletableFuture<>();
        CompletableFuture<List<Message>> ended = new CompletableFuture<>();
        List<Message> responses = new ArrayList<>();
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onHeaders(Metadata headers) {
                        begun.complete(null);
                    }

                    @Override
                    public void onMessage(R response) {
                        responses.add((Message) response);
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        begun.complete(null);
                        if (status.isOk()) {
                            ended.complete(responses);
                        } else {
                            ended.completeExceptionally(status.asException());
                        }
                    }
                },
                new Metadata());
        call.sendMessage((Q) request);
        call.halfClose();
        begun.get(WAIT_SECONDS, TimeUnit.SECONDS);
        return () -> {
            call.request(Integer.MAX_VALUE);
            return ended.get(WAIT_SECONDS, TimeUnit.SECONDS);
        };
    }

    private Callable<Message> beginJson(Call call) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/v3/" + call.path()))
                .POST(HttpRequest.BodyPublishers.ofString(JsonFormat.printer().print(call.request())))
                .build();
        HttpResponse<InputStream> response = http.send(request, HttpResponse.BodyHandlers.ofInputStream());
        return () -> {
            try (InputStream body = response.body()) {
                String text = new String(body.readAllBytes(), UTF_8);
                assertEquals(200, response.statusCode(), text);
                return parse(call, text);
            }
        };
    }

    private Callable<Message> beginWebSocket(Call call) throws Exception {
        StringBuilder text = new StringBuilder();
        CompletableFuture<Void> begun = new CompletableFuture<>();
        CompletableFuture<String> ended = new CompletableFuture<>();
        WebSocket.Listener listener = new WebSocket.Listener() {
            @Override
            public CompletionStage<?> onText(WebSocket socket, CharSequence part, boolean isLast) {
                text.append(part);
                begun.complete(null);
                if (isLast) {
                    ended.complete(text.toString());
                }
                return null;
            }

            @Override
            public void onError(WebSocket socket, Throwable cause) {
                begun.complete(null);
                ended.completeExceptionally(cause);
            }
        };
        WebSocket socket = http.newWebSocketBuilder()
                .buildAsync(URI.create("ws://127.0.0.1:" + port + "/v3/" + call.path()), listener)
                .get(WAIT_SECONDS, TimeUnit.SECONDS);
        socket.sendText(JsonFormat.printer().print(call.request()), true).get(WAIT_SECONDS, TimeUnit.SECONDS);
        begun.get(WAIT_SECONDS, TimeUnit.SECONDS);
        return () -> {
            socket.request(Long.MAX_VALUE - 1);
            String whole = ended.get(WAIT_SECONDS, TimeUnit.SECONDS);
            socket.abort();
            return parse(call, whole);
        };
    }

    private static Message parse(Call call, String text) throws IOException {
        Message.Builder response = call.newResponse();
        JsonFormat.parser().merge(text, response);
        return response.build();
    }

    private Callable<Message> beginNative(Call call) throws IOException {
        Socket socket = new Socket();
        socket.setReceiveBufferSize(4 * WINDOW_BYTES);
        socket.setSoTimeout(WAIT_SECONDS * 1000);
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        socket.getOutputStream().write("STELE\0\1\n".getBytes(UTF_8));
        ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        ClientHelloEncoder hello = new ClientHelloEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder());
        hello.wireVersion(MessageHeaderEncoder.SCHEMA_VERSION).frameLengthMax(1 << 22);
        hello.clientName("test").putCredentials(new byte[0], 0, 0);
        write(socket, Arrays.copyOf(buffer.byteArray(), hello.limit()));
        assertEquals(ServerHelloDecoder.TEMPLATE_ID, RequestFrame.templateId(read(socket), 0));
        write(socket, call.frame());
        List<UnsafeBuffer> frames = new ArrayList<>(List.of(read(socket)));
        return () -> {
            try (socket) {
                while (ReplySplitter.isPartial(frames.get(frames.size() - 1), 0)) {
                    frames.add(read(socket));
                }
                return joinFrames(call, frames);
            }
        };
    }

    private static Message joinFrames(Call call, List<UnsafeBuffer> frames) {
        if (RequestFrame.templateId(frames.get(0), 0) == RangeReplyDecoder.TEMPLATE_ID) {
            return joinChunks(
                    frames.stream()
                            .map(frame -> (RangeResponse) call.decode(frame.byteArray(), frame.capacity()))
                            .toList(),
                    false,
                    call.request() instanceof RangeRequest);
        }
        ByteArrayOutputStream joined = new ByteArrayOutputStream();
        for (UnsafeBuffer frame : frames) {
            boolean isFirst = joined.size() == 0;
            assertEquals(!isFirst, RequestFrame.templateId(frame, 0) == ContinuationDecoder.TEMPLATE_ID);
            int skipped = isFirst ? 0 : MessageSequence.measure(frame, 0, frame.capacity());
            joined.write(frame.byteArray(), skipped, frame.capacity() - skipped);
        }
        return call.decode(joined.toByteArray(), joined.size());
    }

    private static void write(Socket socket, byte[] frame) throws IOException {
        ByteBuffer framed = ByteBuffer.allocate(Integer.BYTES + frame.length).order(LITTLE_ENDIAN);
        socket.getOutputStream().write(framed.putInt(frame.length).put(frame).array());
    }

    private static UnsafeBuffer read(Socket socket) throws IOException {
        DataInputStream in = new DataInputStream(socket.getInputStream());
        int length = Integer.reverseBytes(in.readInt());
        assertTrue(length <= FRAME_LENGTH_MAX, "a frame of " + length + " bytes");
        UnsafeBuffer frame = new UnsafeBuffer(in.readNBytes(length));
        if (RequestFrame.templateId(frame, 0) != ServerHelloDecoder.TEMPLATE_ID) {
            assertEquals(1, ReplySplitter.correlationId(frame, 0));
            assertFalse(ReplySplitter.isOutline(frame, 0));
        }
        return frame;
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
