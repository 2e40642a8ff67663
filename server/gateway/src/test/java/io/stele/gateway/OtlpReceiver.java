package io.stele.gateway;

import com.google.gson.Gson;
import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ServerCalls;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Receives OTLP over gRPC on loopback, and reads it by the field numbers of OTLP's {@code trace.proto}. The script
 * {@code kubernetes-tracing} runs this file as a program, with the server's libraries.
 */
final class OtlpReceiver implements AutoCloseable {
    private static final String SERVICE = "opentelemetry.proto.collector.trace.v1.TraceService";

    private final Server server;

    /** The attributes include those of the span's resource. */
    record Span(
            String trace,
            String id,
            String state,
            String parent,
            String name,
            long startNs,
            long endNs,
            Map<String, String> attributes) {}

    /** An export is answered once {@code onSpan} has returned for all its spans. */
    OtlpReceiver(int port, Consumer<Span> onSpan) throws IOException {
        MethodDescriptor.Marshaller<Empty> anyMessage = ProtoUtils.marshaller(Empty.getDefaultInstance());
        MethodDescriptor<Empty, Empty> export = MethodDescriptor.newBuilder(anyMessage, anyMessage)
                .setType(MethodDescriptor.MethodType.UNARY)
                .setFullMethodName(SERVICE + "/Export")
                .build();
        ServerCalls.UnaryMethod<Empty, Empty> handler = (request, response) -> {
            messages(request.getUnknownFields(), 1).forEach(resourceSpans -> read(resourceSpans, onSpan));
            response.onNext(Empty.getDefaultInstance());
            response.onCompleted();
        };
        server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), port))
                .addService(ServerServiceDefinition.builder(SERVICE)
                        .addMethod(export, ServerCalls.asyncUnaryCall(handler))
                        .build())
                .build()
                .start();
    }

    /** Takes a port and a file, and writes each span to the file as a line of JSON. */
    public static void main(String[] args) throws IOException, InterruptedException {
        Gson json = new Gson();
        try (PrintStream file = new PrintStream(new FileOutputStream(args[1]), true, StandardCharsets.UTF_8);
                OtlpReceiver receiver =
                        new OtlpReceiver(Integer.parseInt(args[0]), span -> file.println(json.toJson(span)))) {
            file.println("listening");
            receiver.server.awaitTermination();
        }
    }

    int port() {
        return server.getPort();
    }

    @Override
    public void close() {
        server.shutdownNow();
    }

    private static void read(UnknownFieldSet resourceSpans, Consumer<Span> onSpan) {
        UnknownFieldSet resource = parse(bytes(resourceSpans, 1));
        messages(resourceSpans, 2).flatMap(scope -> messages(scope, 2)).forEach(span -> {
            Map<String, String> attributes = new TreeMap<>();
            Stream.concat(messages(resource, 1), messages(span, 9)).forEach(pair -> {
                UnknownFieldSet value = parse(bytes(pair, 2));
                attributes.put(
                        bytes(pair, 1).toStringUtf8(),
                        value.hasField(3)
                                ? value.getField(3).getVarintList().get(0).toString()
                                : bytes(value, 1).toStringUtf8());
            });
            onSpan.accept(new Span(
                    hex(span, 1),
                    hex(span, 2),
                    bytes(span, 3).toStringUtf8(),
                    hex(span, 4),
                    bytes(span, 5).toStringUtf8(),
                    span.getField(7).getFixed64List().get(0),
                    span.getField(8).getFixed64List().get(0),
                    attributes));
        });
    }

    private static Stream<UnknownFieldSet> messages(UnknownFieldSet message, int field) {
        return message.getField(field).getLengthDelimitedList().stream().map(OtlpReceiver::parse);
    }

    private static ByteString bytes(UnknownFieldSet message, int field) {
        return ByteString.copyFrom(message.getField(field).getLengthDelimitedList());
    }

    private static String hex(UnknownFieldSet message, int field) {
        return HexFormat.of().formatHex(bytes(message, field).toByteArray());
    }

    private static UnknownFieldSet parse(ByteString bytes) {
        try {
            return UnknownFieldSet.parseFrom(bytes);
        } catch (InvalidProtocolBufferException e) {
            throw new UncheckedIOException(e);
        }
    }
}
