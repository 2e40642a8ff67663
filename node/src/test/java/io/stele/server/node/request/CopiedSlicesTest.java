package io.stele.server.node.request;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.machine.AuthRequests;
import io.stele.machine.FeatureLevel;
import io.stele.machine.model.Request;
import io.stele.server.node.SimCluster;
import io.stele.transport.ReplySplitter;
import io.stele.transport.client.sim.SimClient;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.BooleanSupplier;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A list whose values the reader threads copy has the bytes of one that the node copies, whatever those threads do. */
final class CopiedSlicesTest {
    private static final int KEYS = 90;
    private static final DirectBuffer LIST = AuthRequests.of(Request.range("key", "kez"));

    private final SimCluster cluster = new SimCluster(3);
    private final SimCluster.Member leader = cluster.leader();
    private final List<Runnable> copies = new ArrayList<>();
    private String expected;

    @BeforeEach
    void fill() {
        cluster.until("extents", () -> leader.machine().featureLevel() >= FeatureLevel.VALUE_EXTENTS);
        Random random = new Random(1);
        for (int i = 0; i < KEYS; i++) {
            String key = "key" + i + (i % 13 == 0 ? "too long for a summary".repeat(40) : "");
            assertEquals("ok", leader.putNow(key, ("<" + i + ">").repeat(i % 7 == 0 ? i : 300 + random.nextInt(4000))));
            if (i == KEYS - 5) {
                leader.node.store().checkpoint(); // the later values are not in the file yet
            }
        }
        Listing plain = new Listing();
        cluster.until("listed", plain::isComplete);
        expected = plain.bytes.toString();
        leader.node.readers(copies::add);
        leader.node.copyOnReaders(1);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void shouldListTheSameBytesDespiteCompactionFailedReadsAndClientsThatLeave(long seed) {
        Random random = new Random(seed);
        List<Listing> lists = begin(SliceBuffers.COUNT_MAX);
        leader.ask(Request.deleteRange("key", "kez"));
        leader.ask(new Request.Compact(leader.machine().revision()));
        int copyCount = 0;
        for (int round = 0; leader.node.nodeAgent().openScanCount() > 0; round++) {
            assertTrue(round < 2000, "the lists do not end");
            switch (random.nextInt(8)) {
                case 0 -> leader.disk.failLoads(1);
                case 1 -> assertEquals("ok", leader.putNow("key" + random.nextInt(KEYS), "x".repeat(9000)));
                default -> cluster.round();
            }
            if (round == 5 || round == 10) {
                lists.remove(0).client.cut();
            }
            if (!copies.isEmpty()) {
                copies.remove(random.nextInt(copies.size())).run();
                copyCount++;
            }
            lists.forEach(Listing::isComplete);
        }
        assertTrue(copyCount > 2 * SliceBuffers.COUNT_MAX, copyCount + " copies");
        for (Listing list : lists) {
            assertListed(list);
        }
    }

    @Test
    void shouldCopyOnTheNodeWhileAllBuffersAreTakenAndReuseThoseOfClientsThatLeft() {
        List<Listing> leaving = begin(SliceBuffers.COUNT_MAX);
        assertListed(new Listing());

        leaving.forEach(list -> list.client.cut());
        cluster.until("closed", () -> leader.node.nodeAgent().openScanCount() == 0);
        runCopiesUntil(() -> true);
        List<Listing> next = begin(2);
        runCopiesUntil(() -> next.stream().allMatch(Listing::isComplete));
        next.forEach(this::assertListed);
    }

    @Test
    void shouldSendNoDamagedValue() {
        cluster.expectsFences = true;
        List<Listing> lists = begin(2);
        String file = new String(leader.disk.bytes("pages"), StandardCharsets.ISO_8859_1);
        leader.disk.flipBit("pages", file.indexOf("<50><50>"), 0);

        runCopiesUntil(() -> lists.stream().allMatch(Listing::isComplete));

        assertTrue(leader.node.state().isFenced());
        lists.forEach(list -> assertEquals(-1, list.bytes.indexOf("50><50>")));
    }

    private List<Listing> begin(int count) {
        List<Listing> lists = new ArrayList<>();
        while (lists.size() < count) {
            lists.add(new Listing());
        }
        cluster.until("all copy", () -> lists.stream().noneMatch(Listing::isComplete) && copies.size() == count);
        return lists;
    }

    private void runCopiesUntil(BooleanSupplier condition) {
        cluster.until("copied", () -> {
            copies.forEach(Runnable::run);
            copies.clear();
            return condition.getAsBoolean();
        });
    }

    private void assertListed(Listing list) {
        cluster.until("listed", list::isComplete);
        assertTrue(expected.contentEquals(list.bytes), "the list differs");
    }

    private final class Listing {
        private final SimClient client = leader.connect();
        private final StringBuilder bytes = new StringBuilder();
        private boolean hasEnded;

        Listing() {
            assertTrue(client.send(LIST, 0, LIST.capacity()));
        }

        boolean isComplete() {
            for (byte[] frame = client.receive(); frame != null; frame = client.receive()) {
                bytes.append(new String(frame, StandardCharsets.ISO_8859_1));
                hasEnded = !ReplySplitter.isPartial(new UnsafeBuffer(frame), 0);
            }
            return hasEnded;
        }
    }
}
