package io.stele.gateway.grpc;

import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PingAcksTest {
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final List<Long> sent = new ArrayList<>();
    private PingAcks acks;

    @BeforeEach
    void acknowledgeTheFirstPingAtOnce() {
        channel.freezeTime();
        acks = new PingAcks(channel.eventLoop(), sent::add);
        pingAfterData(1, 30);
        assertEquals(List.of(1L), sent);
    }

    @Test
    void shouldSpaceAcknowledgementsBetweenShortResponses() {
        pingAfterData(2, 30);
        pass(PingAcks.INTERVAL_NS - 1);
        assertEquals(List.of(1L), sent);
        pass(1);
        assertEquals(List.of(1L, 2L), sent);
        pass(PingAcks.INTERVAL_NS);
        pingAfterData(3, 30);
        assertEquals(List.of(1L, 2L, 3L), sent);
    }

    @Test
    void shouldNotDelayAClientThatMayNeedALargerWindow() {
        pingAfterData(2, 30);
        acks.onData(PingAcks.SHORT_BYTES_MAX + 1);
        assertEquals(List.of(1L, 2L), sent);
        acks.onPing(3);
        acks.onPing(4); // the long response is still on its way
        assertEquals(List.of(1L, 2L, 3L, 4L), sent);
    }

    @Test
    void shouldAcknowledgeEachPingOnceAndInOrder() {
        pingAfterData(2, 30);
        acks.onPing(3);
        assertEquals(List.of(1L, 2L, 3L), sent);
        pass(PingAcks.INTERVAL_NS);
        assertEquals(List.of(1L, 2L, 3L), sent);
    }

    @Test
    void shouldSendNothingOnAClosedConnection() {
        pingAfterData(2, 30);
        acks.cancel();
        pass(PingAcks.INTERVAL_NS);
        assertEquals(List.of(1L), sent);
    }

    private void pingAfterData(long payload, int length) {
        acks.onData(length);
        acks.onPing(payload);
    }

    private void pass(long ns) {
        channel.advanceTimeBy(ns, NANOSECONDS);
        channel.runPendingTasks();
    }
}
