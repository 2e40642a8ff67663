package io.stele.gateway;

import static io.stele.gateway.Rpc.get;
import static io.stele.gateway.Rpc.put;
import static io.stele.gateway.Rpc.range;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.netty.util.internal.PlatformDependent;
import io.stele.gateway.etcdserverpb.KVGrpc;
import io.stele.gateway.etcdserverpb.RangeRequest;
import io.stele.gateway.etcdserverpb.RangeResponse;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;

/** A client requests much and reads nothing. Memory stays bounded, and other clients are served. */
@TestInstance(Lifecycle.PER_CLASS)
@Tag("slow")
@Tag("long")
class UnreadResponsesTest {
    private static final int PAIRS = 20;
    /** Without a bound these lists take more than 1 GB. */
    private static final long MEMORY_MAX = 64L << 20;

    /** The flow control window of a client that does not read. */
    private static final int WINDOW = 64 * 1024;

    private static final int VALUES = 300;
    /** Without a bound these values take 400 MB. */
    private static final long VALUES_MEMORY_MAX = 64L << 20;
    /** Without a bound, six values on each connection take 1.2 GB. */
    private static final long CONNECTIONS_MEMORY_MAX = 256L << 20;

    private static final int PAGES = 1_000;
    /** Without a bound these pages take 14 MB. */
    private static final long PAGES_MEMORY_MAX = 4L << 20;
    /** After this many rounds without growth, each with another client's call, memory has reached its peak. */
    private static final int QUIET_ROUNDS = 50;

    @AutoClose
    private final TestNode node = TestNode.temporary();

    private final KVGrpc.KVBlockingStub kv = node.kv();

    @BeforeAll
    void fill() {
        for (int i = 0; i < PAIRS; i++) {
            kv.put(put("a" + i, new byte[1_000_000]));
        }
    }

    @Test
    void shouldBoundTheMemoryOfUnreadShortLists() {
        long kept = requestWithoutReading(25, range("a", "b").setLimit(PAIRS).build());
        assertTrue(kept < MEMORY_MAX, () -> "bytes of direct memory taken: " + kept);
    }

    @Test
    void shouldBoundTheMemoryOfUnreadValues() {
        long kept = requestWithoutReading(VALUES, get("a0"));
        assertTrue(kept < VALUES_MEMORY_MAX, () -> "bytes of direct memory taken: " + kept);
    }

    @Test
    void shouldBoundTheMemoryOverManyConnections() throws IOException {
        String get = "POST /v3/kv/range HTTP/1.1\r\nHost: x\r\nContent-Length: 14\r\n\r\n{\"key\":\"YTA=\"}";
        // The kernel buffers a few megabytes for each socket.
        byte[] requests = get.repeat(6).getBytes(StandardCharsets.US_ASCII);
        othersAreServed();
        long before = PlatformDependent.usedDirectMemory();
        List<Socket> sockets = new ArrayList<>();
        try {
            for (int i = 0; i < VALUES; i++) {
                Socket socket = new Socket();
                sockets.add(socket);
                socket.setReceiveBufferSize(WINDOW);
                socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), node.port()));
                socket.getOutputStream().write(requests);
            }
            long kept = peakMemory(before);
            assertTrue(kept < CONNECTIONS_MEMORY_MAX, () -> "bytes of direct memory taken: " + kept);
        } finally {
            for (Socket socket : sockets) {
                socket.close();
            }
        }
    }

    /** Each page is about 14 KB long. */
    @Test
    void shouldBoundTheMemoryOfUnreadPages() throws IOException {
        String page = "GET /metrics HTTP/1.1\r\nHost: x\r\n\r\n";
        String last = "GET /version HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n";
        othersAreServed();
        long before = PlatformDependent.usedDirectMemory();
        try (Socket socket = node.connect()) {
            socket.getOutputStream().write((page.repeat(PAGES) + last).getBytes(StandardCharsets.US_ASCII));
            long kept = peakMemory(before);
            String answers = new String(socket.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
            assertEquals(PAGES, answers.split("\netcd_server_has_leader 1\n", -1).length - 1);
            assertTrue(answers.endsWith("}"), "the last one's answer comes last");
            assertTrue(kept < PAGES_MEMORY_MAX, () -> "bytes of direct memory taken: " + kept);
        }
    }

    /** Waits until memory stops growing, and returns the peak. */
    private long peakMemory(long before) {
        long most = 0;
        for (int quiet = 0; quiet < QUIET_ROUNDS; quiet++) {
            othersAreServed();
            long taken = PlatformDependent.usedDirectMemory() - before;
            if (taken > most) {
                most = taken;
                quiet = 0;
            }
        }
        return most;
    }

    /** Sends requests on one connection without reading, then reads all responses. Returns the peak memory. */
    private long requestWithoutReading(int count, RangeRequest request) {
        ManagedChannel channel = node.channel(WINDOW);
        othersAreServed();
        long before = PlatformDependent.usedDirectMemory();
        CountDownLatch read = new CountDownLatch(count);
        List<ClientCall<RangeRequest, RangeResponse>> calls = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            ClientCall<RangeRequest, RangeResponse> call =
                    channel.newCall(KVGrpc.getRangeMethod(), CallOptions.DEFAULT);
            call.start(
                    new ClientCall.Listener<>() {
                        @Override
                        public void onMessage(RangeResponse answer) {
                            read.countDown();
                        }
                    },
                    new Metadata());
            call.sendMessage(request);
            call.halfClose();
            calls.add(call);
        }
        long kept = peakMemory(before);
        calls.forEach(call -> call.request(2));
        try {
            assertTrue(read.await(60, TimeUnit.SECONDS), () -> read.getCount() + " answers are missing");
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
        return kept;
    }

    private void othersAreServed() {
        node.assertServes();
        // This list is short, which the server cannot know in advance. It must not wait for the others' long ones.
        RangeRequest list = range("k", "l").build();
        assertEquals(1, kv.withDeadlineAfter(30, TimeUnit.SECONDS).range(list).getCount());
    }
}
