package io.stele.machine.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class EndedVersionsTest {
    private static final long BASE = 1L << 50;

    private final EndedVersions ended = new EndedVersions();

    private record Version(long main, int sub, long endedAt) {}

    @Test
    void shouldReadInRevisionOrderWhateverWasReadAhead() {
        for (int seed = 0; seed < 200; seed++) {
            Random random = new Random(seed);
            List<Version> expected = new ArrayList<>();
            ended.clear(BASE);
            for (int i = 0; i < seed * seed / 20; i++) {
                int sub = random.nextBoolean() ? random.nextInt(2) : random.nextInt(Integer.MAX_VALUE);
                Version version = new Version(random.nextInt(300), sub, BASE + random.nextInt(Integer.MAX_VALUE));
                expected.add(version);
                ended.add(version.main, version.sub, version.endedAt);
            }
            expected.sort(Comparator.comparingLong(Version::main)
                    .thenComparingInt(Version::sub)
                    .thenComparingLong(Version::endedAt));
            for (int i = 0; i < ended.count(); i++) {
                ended.main(Math.min(ended.count() - 1, i + random.nextInt(50)));
                assertEquals(expected.get(i), new Version(ended.main(i), ended.sub(i), ended.endedAt(i)), "" + seed);
            }
        }
    }

    @Test
    void shouldHaveNoRoomBeyondItsCountOrAfterAJumpOfTheRevision() {
        ended.clear(BASE);
        assertTrue(ended.hasRoom(BASE + Integer.MAX_VALUE));
        assertFalse(ended.hasRoom(BASE + Integer.MAX_VALUE + 1));
        while (ended.hasRoom(BASE)) {
            ended.add(1, 0, BASE);
        }
        assertEquals(EndedVersions.COUNT_MAX - 1, ended.count());
    }
}
