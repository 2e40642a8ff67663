package io.stele.systemtests.differential;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.stele.gateway.etcdserverpb.AuthGrpc;
import io.stele.gateway.etcdserverpb.AuthenticateRequest;
import io.stele.gateway.etcdserverpb.AuthenticateResponse;
import io.stele.gateway.etcdserverpb.ClusterGrpc;
import io.stele.gateway.etcdserverpb.KVGrpc;
import io.stele.gateway.etcdserverpb.LeaseGrpc;
import io.stele.gateway.etcdserverpb.MaintenanceGrpc;
import io.stele.gateway.etcdserverpb.Member;
import io.stele.gateway.etcdserverpb.MemberListRequest;
import io.stele.gateway.etcdserverpb.MemberListResponse;
import io.stele.gateway.etcdserverpb.RangeRequest;
import io.stele.gateway.etcdserverpb.RangeResponse;
import io.stele.gateway.etcdserverpb.WatchGrpc;
import io.stele.gateway.etcdserverpb.WatchRequest;
import io.stele.gateway.etcdserverpb.WatchResponse;
import io.stele.perf.load.Access;
import io.stele.perf.load.BenchException;
import io.stele.perf.load.Reason;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Blocking gRPC calls of any kind to one server. */
final class ServerCalls implements AutoCloseable {
    private static final int TIMEOUT_SECONDS = 30;
    private static final Map<Class<?>, MethodDescriptor<Message, Message>> METHODS = methods();

    private static final Metadata.Key<String> TOKEN = Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

    private final ManagedChannel channel;
    private final Map<String, Channel> users = new HashMap<>();

    /** Waits until the server responds. */
    ServerCalls(String endpoint) {
        channel = Access.address(endpoint).usePlaintext().build();
        try {
            var unused = KVGrpc.newBlockingStub(channel)
                    .withWaitForReady()
                    .withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                    .range(RangeRequest.newBuilder()
                            .setKey(ByteString.copyFromUtf8("\0"))
                            .build());
        } catch (StatusRuntimeException e) {
            channel.shutdownNow();
            throw new BenchException("no etcd or stele answers at " + endpoint + ": " + Reason.of(e), e);
        }
    }

    void login(String user) {
        Object response = answer(
                Identities.ANONYMOUS,
                AuthenticateRequest.newBuilder()
                        .setName(user)
                        .setPassword(Identities.PASSWORD)
                        .build());
        if (!(response instanceof AuthenticateResponse login)) {
            throw new BenchException("cannot log in as " + user + " at " + channel.authority() + ": " + response);
        }
        Metadata headers = new Metadata();
        headers.put(TOKEN, login.getToken());
        users.put(user, ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers)));
    }

    /** The response message, or the error's code and text. */
    Object answer(String user, Message request) {
        var call = users.getOrDefault(user, channel)
                .newCall(
                        METHODS.get(request.getClass()),
                        CallOptions.DEFAULT.withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS));
        try {
            return request instanceof WatchRequest watch
                    ? replay(call, watch)
                    : ClientCalls.blockingUnaryCall(call, request);
        } catch (StatusRuntimeException e) {
            return e.getMessage();
        }
    }

    /** The ID of the only learner; 0 if there is none. */
    long learnerId(String user) {
        return answer(user, MemberListRequest.getDefaultInstance()) instanceof MemberListResponse list
                ? list.getMembersList().stream()
                        .filter(Member::getIsLearner)
                        .mapToLong(Member::getID)
                        .findFirst()
                        .orElse(0)
                : 0;
    }

    /** The response that creates a watch, with the past events that follow it, however they were batched. */
    private static WatchResponse replay(ClientCall<Message, Message> call, WatchRequest request) {
        try {
            Iterator<Message> responses = ClientCalls.blockingServerStreamingCall(call, request);
            WatchResponse.Builder all = ((WatchResponse) responses.next()).toBuilder();
            long next = request.getCreateRequest().getStartRevision();
            while (!all.getCanceled() && next > 0 && next <= all.getHeader().getRevision()) {
                WatchResponse more = (WatchResponse) responses.next();
                all.addAllEvents(more.getEventsList()).setCanceled(more.getCanceled());
                for (var event : more.getEventsList()) {
                    next = event.getKv().getModRevision() + 1;
                }
            }
            return all.build();
        } finally {
            call.cancel("compared", null);
        }
    }

    /** A range read by RangeStream, with its chunks joined, or the error's code and text. */
    Object streamed(String user, RangeRequest request) {
        RangeResponse.Builder all = RangeResponse.newBuilder();
        try {
            KVGrpc.newBlockingStub(users.getOrDefault(user, channel))
                    .withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                    .rangeStream(request)
                    .forEachRemaining(chunk -> all.mergeFrom(chunk.getRangeResponse()));
            return all.build();
        } catch (StatusRuntimeException e) {
            return e.getMessage();
        }
    }

    @SuppressWarnings("unchecked") // the marshaller says what class the requests are of
    private static Map<Class<?>, MethodDescriptor<Message, Message>> methods() {
        Map<Class<?>, MethodDescriptor<Message, Message>> methods = new HashMap<>();
        for (var service : List.of(
                KVGrpc.getServiceDescriptor(),
                LeaseGrpc.getServiceDescriptor(),
                AuthGrpc.getServiceDescriptor(),
                WatchGrpc.getServiceDescriptor(),
                MaintenanceGrpc.getServiceDescriptor(),
                ClusterGrpc.getServiceDescriptor())) {
            for (MethodDescriptor<?, ?> method : service.getMethods()) {
                if (method.getType() != MethodDescriptor.MethodType.SERVER_STREAMING
                        && method.getRequestMarshaller()
                                instanceof MethodDescriptor.ReflectableMarshaller<?> requests) {
                    methods.put(requests.getMessageClass(), (MethodDescriptor<Message, Message>) method);
                }
            }
        }
        return methods;
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
