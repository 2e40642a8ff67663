package io.stele.systemtests.differential;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.stele.gateway.etcdserverpb.AuthGrpc;
import io.stele.gateway.etcdserverpb.ClusterGrpc;
import io.stele.gateway.etcdserverpb.KVGrpc;
import io.stele.gateway.etcdserverpb.LeaseGrpc;
import io.stele.gateway.etcdserverpb.MaintenanceGrpc;
import io.stele.gateway.etcdserverpb.WatchGrpc;
import io.stele.gateway.v3electionpb.ElectionGrpc;
import io.stele.gateway.v3lockpb.LockGrpc;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Makes any call of etcd's API to one member, over gRPC or JSON. Requests and responses are JSON either way. */
final class RpcClient implements AutoCloseable {
    static final Map<String, MethodDescriptor<Message, Message>> METHODS = methods();
    /** Well above the servers' own timeout of 15 s, and the 30 s after which etcd ends a stream without a leader. */
    private static final int TIMEOUT_MS = 40_000;

    private static final String SILENT = "no response";

    /**
     * @param status the gRPC or HTTP status
     * @param messages over JSON also an error's body
     */
    record Outcome(String status, List<JsonObject> messages) {}

    /** @param messageCount how many messages of a stream to wait for */
    record Call(String method, String path, String body, int messageCount, boolean requiresLeader, String token) {}

    private final String endpoint;
    private final ManagedChannel channel;

    RpcClient(String endpoint) {
        this.endpoint = endpoint;
        channel = NettyChannelBuilder.forTarget(endpoint).usePlaintext().build();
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
                        ElectionGrpc.getServiceDescriptor())
                .flatMap(service -> service.getMethods().stream())
                .map(method -> (MethodDescriptor<Message, Message>) method)
                .collect(Collectors.toMap(MethodDescriptor::getBareMethodName, method -> method));
    }

    /** A call without a body opens its stream and sends nothing. */
    CompletableFuture<Outcome> grpc(Call request) {
        MethodDescriptor<Message, Message> method = METHODS.get(request.method);
        Metadata headers = new Metadata();
        if (request.requiresLeader) {
            headers.put(Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER), "true");
        }
        if (!request.token.isEmpty()) {
            headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), request.token);
        }
        CompletableFuture<Outcome> outcome = new CompletableFuture<>();
        List<JsonObject> messages = new CopyOnWriteArrayList<>();
        ClientCall<Message, Message> call = channel.newCall(method, CallOptions.DEFAULT);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(Message response) {
                        messages.add(print(response));
                        if (messages.size() == request.messageCount) {
                            outcome.complete(new Outcome("OK", List.copyOf(messages)));
                        }
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        outcome.complete(
                                new Outcome(status.getCode() + " " + status.getDescription(), List.copyOf(messages)));
                    }
                },
                headers);
        call.request(request.messageCount);
        if (!request.body.isEmpty()) {
            call.sendMessage(parse(method, request.body));
            if (method.getType().clientSendsOneMessage()) {
                call.halfClose();
            }
        }
        return outcome.completeOnTimeout(new Outcome(SILENT, messages), TIMEOUT_MS, TimeUnit.MILLISECONDS)
                .whenComplete((done, failure) -> call.cancel("compared", null));
    }

    Outcome json(Call request) {
        List<JsonObject> messages = new ArrayList<>();
        try {
            HttpURLConnection post = (HttpURLConnection) URI.create("http://" + endpoint + "/v3/" + request.path)
                    .toURL()
                    .openConnection(Proxy.NO_PROXY);
            post.setReadTimeout(TIMEOUT_MS);
            post.setDoOutput(true);
            post.setRequestProperty("Accept", "*/*");
            post.setRequestProperty("Connection", "close");
            post.setRequestProperty("Grpc-Metadata-Hasleader", String.valueOf(request.requiresLeader));
            if (!request.token.isEmpty()) {
                post.setRequestProperty("Authorization", request.token);
            }
            post.getOutputStream().write(request.body.getBytes(StandardCharsets.UTF_8));
            int code = post.getResponseCode();
            try (BufferedReader lines = new BufferedReader(new InputStreamReader(
                    code == HttpURLConnection.HTTP_OK ? post.getInputStream() : post.getErrorStream(),
                    StandardCharsets.UTF_8))) {
                lines.lines()
                        .limit(request.messageCount)
                        .forEach(line ->
                                messages.add(JsonParser.parseString(line).getAsJsonObject()));
                post.disconnect();
            }
            return new Outcome(String.valueOf(code), messages);
        } catch (SocketTimeoutException e) {
            return new Outcome(SILENT, messages);
        } catch (UncheckedIOException e) {
            return new Outcome(e.getCause() instanceof SocketTimeoutException ? SILENT : e.toString(), messages);
        } catch (IOException e) {
            return new Outcome(e.toString(), messages);
        }
    }

    private static Message parse(MethodDescriptor<Message, Message> method, String body) {
        Message.Builder builder = ((MethodDescriptor.PrototypeMarshaller<Message>) method.getRequestMarshaller())
                .getMessagePrototype()
                .newBuilderForType();
        try {
            JsonFormat.parser().merge(body, builder);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException(body, e);
        }
        return builder.build();
    }

    private static JsonObject print(Message response) {
        try {
            JsonObject json = JsonParser.parseString(
                            JsonFormat.printer().preservingProtoFieldNames().print(response))
                    .getAsJsonObject();
            response.getUnknownFields()
                    .asMap()
                    .keySet()
                    .forEach(number -> json.addProperty("field " + number, "unknown"));
            return json;
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("a message without Any cannot fail to print", e);
        }
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
