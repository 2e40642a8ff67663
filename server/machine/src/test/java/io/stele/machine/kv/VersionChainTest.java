package io.stele.machine.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.machine.AuthRequests;
import io.stele.machine.FeatureLevel;
import io.stele.machine.MachineFixture;
import io.stele.machine.model.Reply;
import io.stele.machine.model.Request;
import io.stele.machine.record.KeyDescriptor;
import io.stele.machine.record.KeyRecord;
import io.stele.machine.record.MachineMetadata;
import io.stele.machine.record.TreeIds;
import io.stele.storage.page.BTree;
import io.stele.storage.page.PageStoreContext;
import io.stele.storage.page.layout.Slice;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.agrona.collections.MutableBoolean;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One key with thousands of versions: a read at each revision finds the right one, also after compactions. */
class VersionChainTest {
    private static final int VERSIONS = 4_500; // deeper than 16^3

    private final List<String> valueAt = new ArrayList<>(List.of("", ""));

    /** The feature level rises in the middle of the history, so that some anchors follow each rule. */
    @ParameterizedTest
    @ValueSource(ints = {0, 100, 1_000, VERSIONS})
    @Tag("slow")
    void shouldFindEachVersionOfALongHistory(int writesAtOlderLevel) {
        try (MachineFixture fixture = new MachineFixture()) {
            write(fixture, new Random(1), writesAtOlderLevel);
            fixture.check();
            fixture.admin(AuthRequests.level(FeatureLevel.SPARSE_ANCHORS));
            write(fixture, new Random(2), VERSIONS - writesAtOlderLevel);
            fixture.check();
            for (int revision = 2; revision < valueAt.size(); revision++) {
                assertEquals(valueAt.get(revision), valueAt(fixture, revision), "revision " + revision);
            }
        }
    }

    @Test
    @Tag("slow")
    void shouldFindTheVersionsThatSurviveCompactions() {
        for (int seed = 0; seed < 8; seed++) {
            valueAt.subList(2, valueAt.size()).clear();
            Random random = new Random(seed);
            try (MachineFixture fixture = new MachineFixture()) {
                if (seed % 2 == 0) {
                    fixture.admin(AuthRequests.level(FeatureLevel.SPARSE_ANCHORS));
                }
                while (valueAt.size() < VERSIONS / 2) {
                    write(fixture, random, 1 + random.nextInt(400));
                    long newest = fixture.machine().revision();
                    long oldest = Math.max(2, fixture.machine().compactRevision());
                    if (newest - oldest > 100) {
                        long target = oldest + 1 + random.nextInt((int) (newest - oldest));
                        fixture.ask(new Request.Compact(target));
                        fixture.machine().sweep().doBackgroundWork(random.nextInt(400));
                        oldest = target;
                    }
                    for (int i = 0; i < 50; i++) {
                        int revision = (int) oldest + random.nextInt((int) (newest - oldest) + 1);
                        assertEquals(valueAt.get(revision), valueAt(fixture, revision), "revision " + revision);
                    }
                    fixture.check();
                }
            }
        }
    }

    @Test
    void shouldReadNoHistoryForTheFirstPutsOfAKey() {
        assertEquals(288, depthOfFirstRead(FeatureLevel.SPARSE_ANCHORS));
    }

    /** The check of a data directory in 0.9.0 reports a missing anchor as damage. */
    @Test
    void shouldKeepEveryAnchorWhileARollbackIsPossible() {
        assertEquals(32, depthOfFirstRead(FeatureLevel.SPARSE_ANCHORS - 1));
    }

    private static int depthOfFirstRead(int featureLevel) {
        MachineMetadata metadata = new MachineMetadata(KeySpace.scratch(PageStoreContext.USER_METADATA_BYTES));
        metadata.featureLevel(featureLevel);
        MutableBoolean hasRead = new MutableBoolean();
        VersionChain chain = new VersionChain(
                (key, into) -> {
                    hasRead.set(true);
                    return false;
                },
                metadata);
        KeyRecord newest = null;
        for (long revision = 2; !hasRead.get(); revision++) {
            KeyRecord next = new KeyRecord();
            next.modRevision = revision;
            chain.extend(newest, next);
            newest = next;
        }
        return newest.depth;
    }

    @Test
    void shouldReachAnyDepthInFewSteps() {
        for (int depth = 1; depth < 100_000; depth++) {
            int anchor = VersionChain.anchorDepth(depth);
            assertTrue(anchor >= 0 && anchor < depth);
        }
        Random random = new Random(2);
        for (int i = 0; i < 10_000; i++) {
            int depth = 1 + random.nextInt(1 << 24);
            int target = random.nextInt(depth);
            int steps = 0;
            while (depth > target) {
                int anchor = VersionChain.anchorDepth(depth);
                depth = anchor >= target ? anchor : depth - 1;
                steps++;
            }
            assertTrue(steps <= 15 * (1 + 2 + 3 + 4 + 5 + 6), steps + " steps");
        }
    }

    @Test
    void shouldStartANewChainAtTheMaximumDepth() {
        for (int depth : new int[] {-1, -17, Integer.MIN_VALUE, Integer.MAX_VALUE, Integer.MAX_VALUE - 20}) {
            valueAt.subList(2, valueAt.size()).clear();
            try (MachineFixture fixture = new MachineFixture()) {
                fixture.ask(Request.put("key", "first"));
                valueAt.add("first");
                plantDepth(fixture, depth);
                write(fixture, new Random(depth), 400);
                fixture.check();
                for (int revision = 2; revision < valueAt.size(); revision++) {
                    assertEquals(valueAt.get(revision), valueAt(fixture, revision), "revision " + revision);
                }
            }
        }
    }

    /** Sets the depth as if the key had been written that many times before. */
    private static void plantDepth(MachineFixture fixture, int depth) {
        BTree keys = fixture.store().tree(TreeIds.KEYS);
        UnsafeBuffer key = new UnsafeBuffer("key".getBytes(StandardCharsets.US_ASCII));
        Slice value = new Slice();
        assertTrue(keys.get(key, 0, key.capacity(), value));
        KeyRecord record = new KeyRecord();
        KeyDescriptor.decode(value, record);
        record.depth = depth;
        UnsafeBuffer changed = new UnsafeBuffer(new byte[KeyDescriptor.LENGTH_MAX]);
        int length = KeyDescriptor.encode(changed, 0, record);
        keys.put(key, 0, key.capacity(), changed, 0, length, true);
        fixture.checkpointAndRestart();
    }

    /** Puts and deletions of one key, among those of another one. */
    private void write(MachineFixture fixture, Random random, int count) {
        for (int i = 0; i < count; i++) {
            String before = valueAt.get(valueAt.size() - 1);
            if (random.nextInt(4) == 0) {
                fixture.ask(Request.put("other", "x"));
                valueAt.add(before);
            } else if (random.nextInt(20) == 0 && !before.isEmpty()) {
                fixture.ask(Request.delete("key"));
                valueAt.add("");
            } else {
                String value = "v" + valueAt.size();
                fixture.ask(Request.put("key", value));
                valueAt.add(value);
            }
            assertEquals(valueAt.size() - 1, fixture.machine().revision());
        }
    }

    private static String valueAt(MachineFixture fixture, int revision) {
        Reply.Range point = (Reply.Range) fixture.ask(Request.rangeAt("key", "", revision));
        Reply.Range range = (Reply.Range) fixture.ask(Request.rangeAt("key", "l", revision));
        assertEquals(point.pairs(), range.pairs(), "revision " + revision);
        return point.pairs().isEmpty() ? "" : point.pairs().get(0).value();
    }
}
