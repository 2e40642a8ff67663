package io.stele.gateway;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import com.google.protobuf.util.JsonFormat;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.stele.gateway.etcdserverpb.AuthGrpc;
import io.stele.gateway.etcdserverpb.ClusterGrpc;
import io.stele.gateway.etcdserverpb.KVGrpc;
import io.stele.gateway.etcdserverpb.LeaseGrpc;
import io.stele.gateway.etcdserverpb.MaintenanceGrpc;
import io.stele.gateway.etcdserverpb.WatchGrpc;
import io.stele.gateway.etcdserverpb.WatchResponse;
import io.stele.gateway.stelepb.LabelIndexGrpc;
import io.stele.gateway.v3electionpb.ElectionGrpc;
import io.stele.gateway.v3lockpb.LockGrpc;
import io.stele.transport.metrics.GrpcCodes;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Makes any v3 call over gRPC, JSON or WebSocket, and returns the status of its first response. */
final class V3Calls {
    static final Map<String, MethodDescriptor<Message, Message>> METHODS = methods();

    private static final int TIMEOUT_SECONDS = 30;

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final ManagedChannel channel;
    private final TestNode node;

    V3Calls(TestNode node) {
        channel = node.channel();
        this.node = node;
    }

    @SuppressWarnings("unchecked") // all are protobuf messages
    private static Map<String, MethodDescriptor<Message, Message>> methods() {
        return Stream.of(
                        KVGrpc.getServiceDescriptor(),
                        WatchGrpc.getServiceDescriptor(),
                        LeaseGrpc.getServiceDescriptor(),
                        ClusterGrpc.getServiceDescriptor(),
                        MaintenanceGrpc.getServiceDescriptor(),
                        AuthGrpc.getServiceDescriptor(),
                        LockGrpc.getServiceDescriptor(),
                        ElectionGrpc.getServiceDescriptor(),
                        LabelIndexGrpc.getServiceDescriptor())
                .flatMap(service -> service.getMethods().stream())
                .map(method -> (MethodDescriptor<Message, Message>) method)
                .collect(Collectors.toMap(MethodDescriptor::getBareMethodName, method -> method));
    }

    /** A request of the method, from protobuf's text format. */
    static Message request(String method, String text) {
        var marshaller = (MethodDescriptor.ReflectableMarshaller<Message>)
                METHODS.get(method).getRequestMarshaller();
        try {
            return TextFormat.parse(text, marshaller.getMessageClass());
        } catch (TextFormat.ParseException e) {
            throw new IllegalArgumentException(text, e);
        }
    }

    Status grpc(String token, String method, String text) {
        return await(start(channel, header("token", token), method, text));
    }

    static Metadata header(String name, String value) {
        Metadata headers = new Metadata();
        if (!value.isEmpty()) {
            headers.put(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER), value);
        }
        return headers;
    }

    static CompletableFuture<Status> start(ManagedChannel channel, Metadata headers, String method, String text) {
        CompletableFuture<Status> first = new CompletableFuture<>();
        ClientCall<Message, Message> call = channel.newCall(METHODS.get(method), CallOptions.DEFAULT);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(Message response) {
                        first.complete(
                                response instanceof WatchResponse watch && watch.getCanceled()
                                        ? ofCancelReason(watch.getCancelReason())
                                        : Status.OK);
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        first.complete(status);
                    }
                },
                headers);
        call.sendMessage(request(method, text));
        call.halfClose();
        call.request(1);
        return first.whenComplete((status, failure) -> call.cancel("one response is enough", null));
    }

    Status json(String token, String path, Message request) throws IOException, InterruptedException {
        HttpRequest post = HttpRequest.newBuilder(uri("http", path))
                .header("Authorization", token)
                .POST(HttpRequest.BodyPublishers.ofString(JsonFormat.printer().print(request)))
                .build();
        try (Stream<String> lines =
                http.send(post, HttpResponse.BodyHandlers.ofLines()).body()) {
            return ofJson(lines.findFirst().orElseThrow());
        }
    }

    Status webSocket(String token, String path, Message request) throws IOException {
        CompletableFuture<String> first = new CompletableFuture<>();
        WebSocket.Builder builder = http.newWebSocketBuilder();
        if (!token.isEmpty()) {
            builder.subprotocols("Bearer", token);
        }
        WebSocket socket = await(builder.buildAsync(uri("ws", path), new WebSocket.Listener() {
            private final StringBuilder text = new StringBuilder();

            @Override
            public CompletionStage<?> onText(WebSocket from, CharSequence part, boolean isLast) {
                text.append(part);
                if (isLast) {
                    first.complete(text.toString());
                } else {
                    from.request(1);
                }
                return null;
            }
        }));
        try {
            return ofJson(await(
                    socket.sendText(JsonFormat.printer().print(request), true).thenCompose(sent -> first)));
        } finally {
            socket.abort();
        }
    }

    static <T> T await(CompletableFuture<T> future) {
        return future.orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS).join();
    }

    private URI uri(String scheme, String path) {
        return URI.create(scheme + "://127.0.0.1:" + node.port() + "/v3/" + path);
    }

    private static Status ofJson(String text) {
        JsonObject body = JsonParser.parseString(text).getAsJsonObject();
        for (String wrapper : List.of("result", "error")) {
            body = body.has(wrapper) ? body.getAsJsonObject(wrapper) : body;
        }
        if (body.has("cancel_reason")) {
            return ofCancelReason(body.get("cancel_reason").getAsString());
        }
        return body.has("code")
                ? Status.fromCodeValue(body.get("code").getAsInt())
                        .withDescription(body.get("message").getAsString())
                : Status.OK;
    }

    private static Status ofCancelReason(String reason) {
        for (Status.Code code : Status.Code.values()) {
            String prefix = "rpc error: code = " + GrpcCodes.label(code.value()) + " desc = ";
            if (reason.startsWith(prefix)) {
                return code.toStatus().withDescription(reason.substring(prefix.length()));
            }
        }
        return Status.UNKNOWN.withDescription(reason);
    }
}
