package io.stele.simulator.recipes;

import static io.stele.simulator.recipes.Events.MS;

import com.google.protobuf.Message;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.stele.client.etcd.SimulatedConnection;
import io.stele.gateway.etcdserverpb.DeleteRangeRequest;
import io.stele.gateway.etcdserverpb.LeaseGrantRequest;
import io.stele.gateway.etcdserverpb.LeaseKeepAliveRequest;
import io.stele.gateway.etcdserverpb.LeaseRevokeRequest;
import io.stele.gateway.etcdserverpb.LeaseTimeToLiveRequest;
import io.stele.gateway.etcdserverpb.MemberListRequest;
import io.stele.gateway.etcdserverpb.MemberListResponse;
import io.stele.gateway.etcdserverpb.PutRequest;
import io.stele.gateway.etcdserverpb.RangeRequest;
import io.stele.gateway.etcdserverpb.RequestOp;
import io.stele.gateway.etcdserverpb.ResponseHeader;
import io.stele.gateway.etcdserverpb.StatusRequest;
import io.stele.gateway.etcdserverpb.StatusResponse;
import io.stele.gateway.etcdserverpb.TxnRequest;
import io.stele.gateway.etcdserverpb.WatchRequest;
import io.stele.gateway.node.LeaseReader;
import io.stele.gateway.node.ReplyReader;
import io.stele.gateway.node.RequestWriter;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.ReplySplitter;
import io.stele.protocol.codec.ErrorReplyDecoder;
import io.stele.protocol.codec.MessageHeaderDecoder;
import io.stele.transport.server.sim.SimClient;
import java.nio.ByteOrder;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * One gRPC connection that promises only what etcd and its proxies do. Calls overtake each other in both directions,
 * nothing is deduplicated, lease queries have old revisions, and GOAWAY can come at any call. Half of the connections
 * also behave like {@code etcd grpc-proxy}, which has all watches on its first member.
 */
final class GrpcWire implements SimulatedConnection, Cable {
    private static final Status REFUSED =
            Status.UNAVAILABLE.withDescription("Abrupt GOAWAY closed sent stream. HTTP/2 error code: NO_ERROR");

    final Events events;
    final boolean isProxy;
    final ReplyReader reader;

    private final Store store;
    private final SimProcess process;
    private final SimProcess.Loop loop;
    private final GrpcWatches watches = new GrpcWatches(this);
    private final Set<Call<?, ?>> calls = new LinkedHashSet<>();
    private final Map<Long, Consumer<MessageSequence>> pending = new HashMap<>();
    private Runnable onDraining;
    private Runnable onClosed = () -> {};
    private SimClient server;
    private long correlationId;
    private long lastRequestNs;
    private boolean isRefusing;
    private boolean isDraining;
    private boolean isClosed;

    GrpcWire(Events events, Store store, SimProcess process, SimProcess.Loop loop) {
        this.events = events;
        this.store = store;
        this.process = process;
        this.loop = loop;
        isProxy = events.oneIn(2);
        reader = new ReplyReader(store.clusterId, 1);
        loop.wires.add(this);
        if (store.isUp() && !process.isCutOff()) {
            server = store.connect();
            store.wires.add(this);
        } else {
            onServerGone();
        }
    }

    long latency() {
        return process.latency();
    }

    /** One stream. Each of its directions keeps its order. */
    final class Call<Q, R> extends ClientCall<Q, R> {
        private final MethodDescriptor<Q, R> method;
        private final int member;
        private Listener<R> listener;
        private long requestNs;
        private long responseNs;
        private boolean isRefused;

        Call(MethodDescriptor<Q, R> method) {
            this.method = method;
            member = isProxy && "Watch".equals(method.getBareMethodName()) ? 1 : process.nextMember();
        }

        @Override
        public void start(Listener<R> responses, Metadata headers) {
            listener = responses;
            calls.add(this);
            if (!isRefusing && onDraining != null && process.faultPeriod > 0 && events.oneIn(60)) {
                isRefusing = true;
                toClient(GrpcWire.this::drain, false);
            }
            isRefused = isRefusing || isClosed;
            if (isRefused) {
                toClient(GrpcWire.this::drain, false);
                end(REFUSED);
            }
        }

        @Override
        public void request(int count) {}

        @Override
        public void sendMessage(Q request) {
            if (isRefused) {
                return;
            }
            boolean isDropped = process.drawsFault() && injectFault();
            if (!isDropped) {
                toServer(() -> serve(this, request));
            }
            events.log(() -> process + " calls " + method.getBareMethodName() + ", due at " + requestNs / 1000);
        }

        /** Returns whether the request is dropped. */
        private boolean injectFault() {
            long stallEndNs = events.now() + events.random.nextLong(3000 * MS);
            int kind = events.random.nextInt(5);
            events.log(() -> process + " meets fault " + kind);
            if (kind <= 1) {
                requestNs = Math.max(requestNs, stallEndNs);
            } else if (kind == 2) {
                responseNs = Math.max(responseNs, stallEndNs);
            }
            process.disturbUntil(Math.max(events.now(), Math.max(requestNs, responseNs)));
            if (kind == 1 || kind >= 3) {
                reset();
            }
            return kind == 4;
        }

        @Override
        public void halfClose() {
            if (!method.getType().clientSendsOneMessage()) {
                if (isProxy) {
                    end(Status.CANCELLED);
                } else {
                    toServer(() -> end(Status.OK));
                }
            }
        }

        @Override
        public void cancel(String message, Throwable cause) {
            calls.remove(this);
            toServer(() -> watches.onEnded(this));
        }

        private void toServer(Runnable arrival) {
            requestNs = Math.max(requestNs, events.now() + latency());
            lastRequestNs = Math.max(lastRequestNs, requestNs);
            events.at(requestNs, () -> {
                if (server != null && member != process.hungMember) {
                    arrival.run();
                }
            });
        }

        void respond(Message response) {
            R parsed = method.parseResponse(response.toByteString().newInput());
            boolean isTxn = "Txn".equals(method.getBareMethodName());
            toClient(
                    () -> {
                        if (isTxn && process.drawsLostReply(response.getSerializedSize())) {
                            close();
                        } else {
                            listener.onMessage(parsed);
                        }
                    },
                    true);
            if (method.getType().serverSendsOneMessage()) {
                end(Status.OK);
            }
        }

        void end(Status status) {
            toClient(() -> onEnd(status), true);
        }

        private void onEnd(Status status) {
            if (calls.remove(this)) {
                listener.onClose(status, new Metadata());
            }
            if (isDraining && calls.isEmpty()) {
                reset();
            }
        }

        private void toClient(Runnable delivery, boolean isOfStream) {
            responseNs = Math.max(responseNs, events.now() + latency());
            events.at(
                    responseNs,
                    () -> loop.execute(() -> {
                        if (!isOfStream || (calls.contains(this) && member != process.hungMember)) {
                            delivery.run();
                        }
                    }));
        }
    }

    private void drain() {
        if (isReady()) {
            isDraining = true;
            onDraining.run();
        }
    }

    private void serve(Call<?, ?> call, Object request) {
        RequestWriter out = new RequestWriter();
        ResponseHeader old =
                reader.header(Math.max(1, store.revision() - events.random.nextInt(4)), store.outagesNs.size());
        if (request instanceof WatchRequest watch) {
            watches.serve(call, watch);
        } else if (request instanceof RangeRequest range) {
            answer(call, out.range(range), reader::range);
        } else if (request instanceof TxnRequest txn) {
            answer(call, out.txn(txn), reader::txn);
        } else if (request instanceof PutRequest put) {
            answer(
                    call,
                    out.txn(TxnRequest.newBuilder()
                            .addSuccess(RequestOp.newBuilder().setRequestPut(put))
                            .build()),
                    reply -> reader.txn(reply).getResponses(0).getResponsePut());
        } else if (request instanceof DeleteRangeRequest delete) {
            answer(call, out.deleteRange(delete), reader::deleteRange);
        } else if (request instanceof LeaseGrantRequest grant) {
            answer(call, out.leaseGrant(grant.getID(), grant.getTTL()), reply -> LeaseReader.grant(reader, reply));
        } else if (request instanceof LeaseRevokeRequest revoke) {
            answer(call, out.leaseRevoke(revoke.getID()), reply -> LeaseReader.revoke(reader, reply));
        } else if (request instanceof LeaseKeepAliveRequest renewal) {
            answer(call, out.leaseKeepAlive(renewal.getID()), reply -> LeaseReader.keepAlive(reader, reply));
        } else if (request instanceof LeaseTimeToLiveRequest query) {
            answer(
                    call,
                    out.leaseTimeToLive(query.getID(), query.getKeys()),
                    reply -> LeaseReader.timeToLive(reader, reply).toBuilder()
                            .setHeader(old)
                            .build());
        } else if (request instanceof StatusRequest) {
            call.respond(StatusResponse.newBuilder()
                    .setHeader(old.toBuilder().setMemberId(call.member))
                    .setLeader(1)
                    .setVersion(events.oneIn(2) ? "3.4.23" : "3.7.1")
                    .build());
        } else if (request instanceof MemberListRequest) {
            call.respond(MemberListResponse.getDefaultInstance());
        } else {
            call.end(Status.UNIMPLEMENTED);
        }
    }

    private void answer(Call<?, ?> call, RequestWriter request, Function<MessageSequence, Message> decoder) {
        ask(call, request, reply -> call.respond(decoder.apply(reply)));
    }

    /** Sends a request to the node. An error ends the call. */
    void ask(Call<?, ?> call, RequestWriter request, Consumer<MessageSequence> onReply) {
        pending.put(++correlationId, reply -> {
            if (reply.templateId() == ErrorReplyDecoder.TEMPLATE_ID) {
                ErrorReplyDecoder error = reply.decode(new ErrorReplyDecoder());
                call.end((isProxy
                                ? Status.UNKNOWN
                                : Status.fromCodeValue(error.code().value()))
                        .withDescription(error.text()));
            } else {
                onReply.accept(reply);
            }
        });
        request.buffer().putLong(MessageHeaderDecoder.ENCODED_LENGTH, correlationId, ByteOrder.LITTLE_ENDIAN);
        if (server != null && server.send(request.buffer(), 0, request.length())) {
            store.work();
        }
    }

    @Override
    public boolean collectReplies() {
        for (byte[] frame; server != null && (frame = server.receive()) != null; ) {
            UnsafeBuffer buffer = new UnsafeBuffer(frame);
            MessageSequence reply = new MessageSequence().first(buffer, 0, frame.length);
            long id = ReplySplitter.correlationId(buffer, 0);
            if (id == 0) {
                watches.onPushed(reply);
            } else {
                pending.remove(id).accept(reply);
            }
        }
        if (server != null && server.isClosed()) {
            onServerGone();
        }
        return server == null;
    }

    @Override
    public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, Runnable onReceiving) {
        return new Call<>(method);
    }

    @Override
    public boolean isReady() {
        return !isDraining && !isClosed;
    }

    @Override
    public void observe(Runnable draining, Runnable closed) {
        onDraining = draining;
        onClosed = closed;
    }

    @Override
    public void reset() {
        loop.execute(this::close);
    }

    @Override
    public void close() {
        if (isClosed) {
            return;
        }
        isClosed = true;
        loop.wires.remove(this);
        events.at(lastRequestNs, this::cut);
        List.copyOf(calls).forEach(call -> call.onEnd(Status.UNAVAILABLE.withDescription("connection reset")));
        loop.execute(onClosed);
    }

    @Override
    public void cut() {
        if (server != null) {
            server.cut();
            server = null;
        }
    }

    @Override
    public void onServerGone() {
        server = null;
        events.after(latency(), this::reset);
    }

    @Override
    public int watchCount() {
        return server == null ? 0 : watches.count();
    }
}
