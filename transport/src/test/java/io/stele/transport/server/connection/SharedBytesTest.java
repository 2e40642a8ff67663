package io.stele.transport.server.connection;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.stele.protocol.SendResult;
import io.stele.protocol.codec.MessageHeaderEncoder;
import io.stele.protocol.codec.WatchEventEncoder;
import io.stele.protocol.codec.WatchEventsEncoder;
import io.stele.transport.server.SharedBytes;
import io.stele.transport.server.SharedPool;
import io.stele.transport.server.port.PortSecurity;
import io.stele.transport.server.port.PortUse;
import io.stele.transport.tls.CertificateAuthority;
import io.stele.transport.tls.TlsContext;
import io.stele.transport.tls.TlsProvider;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SharedBytesTest {
    private static final int LENGTH = 600_000;

    private static SharedBytes add(SharedPool pool, long key) {
        return pool.add(key, new long[0], new UnsafeBuffer(new byte[LENGTH]), 0, LENGTH);
    }

    @Test
    void shouldWaitForMemoryOnlyWhileConnectionsHoldIt() {
        AtomicInteger wakeups = new AtomicInteger();
        SharedPool pool = new SharedPool(
                2 * LENGTH, length -> Unpooled.wrappedBuffer(new byte[length]), wakeups::incrementAndGet);
        SharedBytes first = add(pool, 1).retain();
        SharedBytes second = add(pool, 2).retain();
        assertFalse(pool.hasCapacity());
        assertTrue(pool.isExhausted());

        first.release();
        assertEquals(1, wakeups.get());
        assertTrue(pool.hasCapacity());
        assertNull(pool.find(1));
        assertSame(second, pool.find(2));

        pool.clear();
        assertTrue(pool.bytes() > LENGTH);
        second.release();
        assertEquals(0, pool.bytes());
    }

    @Test
    void shouldEncodeOncePerProtocol() {
        SharedPool pool = SharedPool.onHeap(LENGTH);
        SharedBytes shared = add(pool, 1);
        List<ByteBuf> encoded = new ArrayList<>();
        for (String protocol : List.of("gRPC", "JSON", "gRPC", "JSON")) {
            shared.encoding(protocol, () -> {
                        encoded.add(Unpooled.wrappedBuffer(new byte[LENGTH]));
                        return encoded.get(encoded.size() - 1);
                    })
                    .release();
        }
        assertEquals(2, encoded.size());
        assertEquals(3, pool.bytes() / LENGTH);
        pool.clear();
        assertEquals(0, encoded.get(0).refCnt() + encoded.get(1).refCnt());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("slow")
    void shouldSendOneCopyToManySocketsAFewAtATime(boolean isTls, @TempDir Path directory) {
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        ClientLinkContext context = new ClientLinkContext();
        TlsContext clientTls = null;
        if (isTls) {
            CertificateAuthority ca = CertificateAuthority.create(directory, "ca");
            var settings = ca.settings(ca.issue("server", "127.0.0.1")).build();
            TlsContext serverTls = TlsContext.forServer(settings, TlsProvider.NATIVE, (files, cause) -> {});
            context.address(address, PortUse.CLIENTS, List.of(), new PortSecurity(serverTls, false));
            clientTls = TlsContext.forClient(settings);
        } else {
            context.address(address);
        }
        try (TlsFixture fixture = new TlsFixture(context)) {
            List<TlsFixture.Client> clients = new ArrayList<>();
            for (int i = 0; i < 6; i++) {
                clients.add(fixture.connect(clientTls));
            }
            fixture.pollUntil(() -> fixture.connectionIds.size() == clients.size());

            ExpandableArrayBuffer frame = new ExpandableArrayBuffer();
            int headLength = encodeHead(frame);
            byte[] expected = new byte[encodeEvent(frame, headLength)];
            frame.getBytes(0, expected);
            NettyClientLink link = fixture.link;
            SharedBytes tail = link.sharedPool().add(1, new long[0], frame, headLength, expected.length - headLength);
            int pacedCount = 0;
            for (long id : fixture.connectionIds) {
                if (link.send(id, frame, 0, headLength, tail) == SendResult.BACK_PRESSURED) {
                    pacedCount++;
                    fixture.pollUntil(() -> !link.isPacing(id));
                    assertEquals(SendResult.QUEUED, link.send(id, frame, 0, headLength, tail));
                }
                assertEquals(SendResult.QUEUED, link.send(id, frame, 0, headLength));
            }
            assertEquals(2, pacedCount);
            assertEquals(1, link.sharedPool().bytes() / LENGTH);

            link.sharedPool().clear();
            for (TlsFixture.Client client : clients) {
                fixture.pollUntil(() -> client.frames.size() == 2);
                assertArrayEquals(expected, client.frames.get(0));
                assertEquals(headLength, client.frames.get(1).length);
            }
            fixture.pollUntil(() -> link.sharedPool().bytes() == 0);
            fixture.connectionIds.forEach(id -> assertEquals(0, link.queuedBytes(id)));
        }
    }

    private static int encodeHead(ExpandableArrayBuffer frame) {
        WatchEventsEncoder events = new WatchEventsEncoder().wrapAndApplyHeader(frame, 0, new MessageHeaderEncoder());
        events.flags().partial(true);
        return events.putWatchIds(new byte[Long.BYTES], 0, Long.BYTES).limit();
    }

    private static int encodeEvent(ExpandableArrayBuffer frame, int offset) {
        byte[] value = new byte[LENGTH];
        new Random(1).nextBytes(value);
        return new WatchEventEncoder()
                .wrapAndApplyHeader(frame, offset, new MessageHeaderEncoder())
                .putKey(new byte[1], 0, 1)
                .putValue(value, 0, LENGTH)
                .limit();
    }
}
