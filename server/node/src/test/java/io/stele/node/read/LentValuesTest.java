package io.stele.node.read;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.machine.AuthRequests;
import io.stele.machine.FeatureLevel;
import io.stele.machine.model.Request;
import io.stele.node.SimCluster;
import io.stele.protocol.ReplySplitter;
import io.stele.transport.server.sim.SimClient;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.BooleanSupplier;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A list whose values the I/O threads copy has the same bytes, however late they do. */
final class LentValuesTest {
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
        List<String> values = new ArrayList<>();
        for (int i = 0; i < KEYS; i++) {
            String key = "key" + i + (i % 13 == 0 ? "too long for a summary".repeat(40) : "");
            values.add(("<" + i + ">").repeat(i % 7 == 0 ? i : 300 + random.nextInt(4000)));
            assertEquals("ok", leader.putNow(key, values.get(i)));
            if (i == KEYS - 5) {
                leader.node.store().checkpoint(); // the later values are not in the file yet
            }
        }
        Listing plain = new Listing();
        cluster.until("listed", plain::isComplete);
        expected = plain.bytes.toString();
        values.forEach(value -> assertTrue(expected.contains(value)));
        leader.host.copyLentValuesOn(copies::add);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    @Tag("slow")
    void shouldListTheSameBytesDespiteCompactionAndClientsThatLeave(long seed) {
        Random random = new Random(seed);
        List<Listing> lists = begin(3);
        leader.ask(Request.deleteRange("key", "kez"));
        leader.ask(new Request.Compact(leader.machine().revision()));
        lists.remove(0).client.cut();
        while (!copies.isEmpty()) {
            assertEquals("ok", leader.putNow("key" + random.nextInt(KEYS), "x".repeat(9000)));
            if (!copies.isEmpty()) {
                copies.remove(random.nextInt(copies.size())).run();
            }
            lists.forEach(Listing::isComplete);
        }
        lists.forEach(this::assertListed);
    }

    @Test
    void shouldSendNoDamagedValue() {
        cluster.expectsFences = true;
        List<Listing> lists = begin(2);
        String file = new String(leader.disk.bytes("pages"), StandardCharsets.ISO_8859_1);
        leader.disk.flipBit("pages", file.indexOf("<50><50>"), 0);

        runCopiesUntil(() -> leader.node.state().isFenced());
        lists.forEach(Listing::isComplete);

        assertTrue(lists.stream().allMatch(list -> list.client.isClosed() && !list.hasEnded));
        lists.forEach(list -> assertTrue(expected.startsWith(list.bytes.toString())));
    }

    private List<Listing> begin(int count) {
        List<Listing> lists = new ArrayList<>();
        while (lists.size() < count) {
            lists.add(new Listing());
        }
        cluster.until(
                "all copy",
                () -> copies.size() >= count && leader.node.nodeAgent().openScanCount() == 0);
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
