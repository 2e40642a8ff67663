package io.stele.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stele.machine.model.Reply;
import io.stele.machine.model.Request;
import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A recovery raises the revision beyond what the short records hold, so a store then has both forms. */
final class WideRevisionsTest {
    private static final int KEY_COUNT = 200;
    private static final int STEP_COUNT = 3_000;

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3})
    void shouldKeepEveryKeyThroughAJumpAndLaterCompactions(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        Map<String, Reply.Pair> model = new HashMap<>();
        try (MachineFixture fixture = new MachineFixture()) {
            long revision = fixture.machine().revision();
            for (int step = 0; step < STEP_COUNT; step++) {
                if (step == STEP_COUNT / 3) {
                    long bump = random.nextLong(1L << 50, 1L << 53);
                    fixture.settle();
                    MachineRestore.bump(fixture.store(), bump, true);
                    fixture.store().checkpoint();
                    fixture.restart();
                    revision += bump;
                }
                String key = "k" + random.nextInt(1 + random.nextInt(KEY_COUNT));
                Reply.Pair old = model.get(key);
                assertEquals(old, fixture.get(key));
                if (old != null && random.nextInt(8) == 0) {
                    fixture.ask(Request.delete(key));
                    model.remove(key);
                    revision++;
                } else {
                    String value = step + "v".repeat(random.nextInt(10) == 0 ? 5_000 : 10);
                    fixture.ask(Request.put(key, value));
                    revision++;
                    model.put(
                            key,
                            old == null
                                    ? new Reply.Pair(key, value, revision, revision, 1, 0)
                                    : new Reply.Pair(key, value, old.create(), revision, old.version() + 1, 0));
                }
                if (random.nextInt(300) == 0) {
                    fixture.ask(new Request.Compact(revision));
                    fixture.settle();
                    fixture.check();
                    fixture.checkpointAndRestart();
                }
            }
            model.forEach((key, pair) -> assertEquals(pair, fixture.get(key)));
            fixture.check();
        }
    }
}
