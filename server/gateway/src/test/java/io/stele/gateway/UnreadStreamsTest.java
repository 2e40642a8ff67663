package io.stele.gateway;

import static io.stele.gateway.Rpc.bytes;
import static io.stele.gateway.Rpc.put;
import static io.stele.gateway.Rpc.watch;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.netty.util.internal.PlatformDependent;
import io.stele.gateway.etcdserverpb.LeaseGrpc;
import io.stele.gateway.etcdserverpb.LeaseKeepAliveRequest;
import io.stele.gateway.etcdserverpb.LeaseKeepAliveResponse;
import io.stele.gateway.etcdserverpb.WatchGrpc;
import io.stele.gateway.etcdserverpb.WatchRequest;
import io.stele.gateway.etcdserverpb.WatchResponse;
import io.stele.gateway.v3electionpb.CampaignRequest;
import io.stele.gateway.v3electionpb.ElectionGrpc;
import io.stele.gateway.v3electionpb.LeaderKey;
import io.stele.gateway.v3electionpb.LeaderRequest;
import io.stele.gateway.v3electionpb.LeaderResponse;
import io.stele.gateway.v3electionpb.ProclaimRequest;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;

/** Streams with slow readers: their unread responses take little memory, and none is lost. */
@TestInstance(Lifecycle.PER_CLASS)
@Tag("slow")
class UnreadStreamsTest {
    private static final int VALUE_LENGTH = 1_000_000;
    private static final int WATCHES = 60;
    private static final int PROCLAMATIONS = 24;
    /** Half of the memory that writing all events at once would take. */
    private static final long WATCHES_MEMORY_MAX = 30L << 20;

    private static final long PROCLAMATIONS_MEMORY_MAX = 13L << 20;

    /** The flow control window of a client that does not read. */
    private static final int WINDOW = 64 * 1024;

    private static final int REQUESTS = 20_000;
    private static final int JSON_REQUESTS = 50_000;
    /** Half of the memory that starting all requests at once would take. */
    private static final long JSON_MEMORY_MAX = 6L << 20;
    /** After this many rounds without progress, the server has stopped reading. */
    private static final int QUIET_ROUNDS = 20;

    @AutoClose
    private final TestNode node = TestNode.temporary();

    @Test
    void shouldWriteAnEventForManyWatchesAsTheyAreRead() {
        Reader<WatchRequest, WatchResponse> stream = new Reader<>(WatchGrpc.getWatchMethod());
        for (int i = 0; i < WATCHES; i++) {
            stream.call.sendMessage(Rpc.create(watch("k")));
            assertTrue(stream.next().getCreated());
        }
        long before = PlatformDependent.usedDirectMemory();
        long most = 0;
        var unused = node.kv().put(put("k", value(1)));
        boolean[] told = new boolean[WATCHES];
        for (int i = 0; i < WATCHES; i++) {
            WatchResponse response = stream.next();
            assertEquals(value(1), response.getEvents(0).getKv().getValue());
            told[(int) response.getWatchId()] = true;
            most = Math.max(most, PlatformDependent.usedDirectMemory() - before);
        }
        for (boolean isTold : told) {
            assertTrue(isTold);
        }
        long taken = most;
        assertTrue(taken < WATCHES_MEMORY_MAX, () -> "bytes of direct memory taken: " + taken);
        stream.call.cancel("read", null);
    }

    @Test
    void shouldLoseNoProclamationOfASlowObserver() {
        long lease = node.grant(600).getID();
        ElectionGrpc.ElectionBlockingStub election = ElectionGrpc.newBlockingStub(node.channel());
        LeaderKey leader = election.campaign(CampaignRequest.newBuilder()
                        .setName(bytes("post"))
                        .setLease(lease)
                        .setValue(value(0))
                        .build())
                .getLeader();
        Reader<LeaderRequest, LeaderResponse> observer = new Reader<>(ElectionGrpc.getObserveMethod());
        observer.call.sendMessage(
                LeaderRequest.newBuilder().setName(bytes("post")).build());
        observer.call.halfClose();
        assertEquals(value(0), observer.next().getKv().getValue());
        long before = PlatformDependent.usedDirectMemory();
        for (int i = 1; i <= PROCLAMATIONS; i++) {
            var unused = election.proclaim(ProclaimRequest.newBuilder()
                    .setLeader(leader)
                    .setValue(value(i))
                    .build());
        }
        long taken = PlatformDependent.usedDirectMemory() - before;
        for (int i = 1; i <= PROCLAMATIONS; i++) {
            assertEquals(value(i), observer.next().getKv().getValue());
        }
        assertTrue(taken < PROCLAMATIONS_MEMORY_MAX, () -> "bytes of direct memory taken: " + taken);
        observer.call.cancel("read", null);
    }

    @Test
    void shouldReadRequestsOnlyAsResponsesAreRead() throws Exception {
        Reader<LeaseKeepAliveRequest, LeaseKeepAliveResponse> renewals =
                new Reader<>(LeaseGrpc.getLeaseKeepAliveMethod());
        Reader<WatchRequest, WatchResponse> watches = new Reader<>(WatchGrpc.getWatchMethod());
        for (int i = 1; i <= REQUESTS; i++) {
            renewals.call.sendMessage(
                    LeaseKeepAliveRequest.newBuilder().setID(i).build());
            watches.call.sendMessage(Rpc.create(watch("nobody's")));
        }
        renewals.call.halfClose();
        long renewalsTaken = taken("LeaseKeepAlive");
        long watchesTaken = taken("Watch");
        Set<Long> renewed = new HashSet<>();
        for (int i = 1; i <= REQUESTS; i++) {
            renewed.add(renewals.next().getID());
            assertTrue(watches.next().getCreated());
        }
        assertEquals(REQUESTS, renewed.size());
        watches.call.cancel("read", null);
        assertTrue(renewalsTaken < REQUESTS / 2, () -> "renewals taken: " + renewalsTaken);
        assertTrue(watchesTaken < REQUESTS / 2, () -> "watches taken: " + watchesTaken);
    }

    @Test
    void shouldStartJsonRequestsOnlyAsResponsesAreRead() throws Exception {
        byte[] body = "{\"ID\":5}\n".repeat(JSON_REQUESTS).getBytes(StandardCharsets.US_ASCII);
        String head = "POST /v3/lease/keepalive HTTP/1.1\r\nHost: x\r\nConnection: close\r\nContent-Length: ";
        long before = PlatformDependent.usedDirectMemory();
        try (Socket socket = new Socket()) {
            socket.setReceiveBufferSize(WINDOW);
            socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), node.port()));
            socket.getOutputStream().write((head + body.length + "\r\n\r\n").getBytes(StandardCharsets.US_ASCII));
            socket.getOutputStream().write(body);
            long most = 0;
            for (int quiet = 0; quiet < QUIET_ROUNDS; quiet++) {
                assertTrue(node.metrics().contains("etcd_server_has_leader 1"));
                long taken = PlatformDependent.usedDirectMemory() - before;
                if (taken > most) {
                    most = taken;
                    quiet = 0;
                }
            }
            String answers = new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
            assertEquals(JSON_REQUESTS, answers.split("\"ID\":\"5\"", -1).length - 1);
            long kept = most;
            assertTrue(kept < JSON_MEMORY_MAX, () -> "bytes of direct memory taken: " + kept);
        }
    }

    /** Waits until the server stops reading, and returns how many messages of this method it has received. */
    private long taken(String method) throws Exception {
        Pattern count = Pattern.compile("grpc_server_msg_received_total.grpc_method=\"" + method + "\".* (\\d+)");
        long most = 0;
        for (int quiet = 0; quiet < QUIET_ROUNDS; quiet++) {
            Matcher found = count.matcher(node.metrics());
            long taken = found.find() ? Long.parseLong(found.group(1)) : 0;
            if (taken > most) {
                most = taken;
                quiet = 0;
            }
        }
        return most;
    }

    private static ByteString value(int content) {
        byte[] bytes = new byte[VALUE_LENGTH];
        Arrays.fill(bytes, (byte) content);
        return ByteString.copyFrom(bytes);
    }

    /** A call whose responses the test reads one by one. */
    private final class Reader<Q, R> extends ClientCall.Listener<R> {
        private final Responses<R> answers = new Responses<>();
        private final ClientCall<Q, R> call;

        Reader(MethodDescriptor<Q, R> method) {
            call = node.channel(WINDOW).newCall(method, CallOptions.DEFAULT);
            call.start(this, new Metadata());
        }

        R next() {
            call.request(1);
            return answers.next();
        }

        @Override
        public void onMessage(R answer) {
            answers.onNext(answer);
        }
    }
}
