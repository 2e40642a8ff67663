package io.stele.node.read;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.machine.model.Request;
import io.stele.machine.model.RequestCodec;
import io.stele.node.SimCluster;
import io.stele.protocol.codec.MessageHeaderDecoder;
import io.stele.protocol.codec.RangeReplyDecoder;
import io.stele.protocol.codec.SortOrder;
import io.stele.protocol.codec.SortTarget;
import io.stele.transport.server.sim.SimClient;
import java.util.ArrayList;
import java.util.List;
import org.agrona.collections.MutableInteger;
import org.agrona.collections.MutableLong;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** More clients list at once than the member has memory for. They take turns, and none is refused. */
@Tag("slow")
final class WaitingReadsTest {
    @AutoClose
    private final SimCluster cluster = new SimCluster(1);

    private final SimCluster.Member member = cluster.leader();

    @Test
    void shouldServeMoreListsThanCanBeOpen() {
        int openMax = listAtOnce(7000, 20, 7000, Request.range("k", "l"));
        assertTrue(openMax > 5000 && openMax < 7000, "open at once: " + openMax);
    }

    @Test
    void shouldServeMoreSortedListsThanTheirRowsAllow() {
        int openMax = listAtOnce(
                1500, 3000, 1, Request.sorted("k", "l", 0, SortOrder.ASCEND.value(), SortTarget.MOD.value()));
        assertTrue(openMax > 1000, "open at once: " + openMax);
    }

    /** Returns how many lists were open at most. */
    private int listAtOnce(int clientCount, int pairCount, int valueLength, Request list) {
        for (int i = 0; i < pairCount; i++) {
            assertEquals("ok", member.putNow("k" + i, "v".repeat(valueLength)));
        }
        RequestCodec codec = new RequestCodec();
        int length = codec.encode(list, 1);
        List<SimClient> clients = new ArrayList<>();
        for (int i = 0; i < clientCount; i++) {
            clients.add(member.connect());
            clients.get(i).send(codec.buffer(), 0, length);
        }
        MutableInteger openMax = new MutableInteger();
        MutableLong pairs = new MutableLong();
        cluster.until("all lists have ended", () -> {
            cluster.rounds(10);
            openMax.set(Math.max(openMax.get(), member.node.nodeAgent().openScanCount()));
            clients.removeIf(client -> readsToEnd(client, pairs));
            return clients.isEmpty();
        });
        assertEquals((long) clientCount * pairCount, pairs.get());
        return openMax.get();
    }

    private static boolean readsToEnd(SimClient client, MutableLong pairs) {
        for (byte[] frame = client.receive(); frame != null; frame = client.receive()) {
            RangeReplyDecoder slice =
                    new RangeReplyDecoder().wrapAndApplyHeader(new UnsafeBuffer(frame), 0, new MessageHeaderDecoder());
            pairs.addAndGet(slice.kvCount());
            if (!slice.flags().partial()) {
                return true;
            }
        }
        return false;
    }
}
