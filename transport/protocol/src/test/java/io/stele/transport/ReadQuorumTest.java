package io.stele.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.stele.transport.ReadQuorum.Verdict;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** What the search in {@code ReadModelTest} leaves out: larger clusters, the order of answers, and reuse. */
final class ReadQuorumTest {
    private static final long ORIGIN = 77;
    private static final long TERM = 5;

    private final ReadQuorum rule = new ReadQuorum();

    @Test
    void shouldNeedMoreThanHalfOfTheVotersInAnyOrder() {
        for (int seed = 0; seed < 500; seed++) {
            Random random = new Random(seed);
            int voterCount = 1 + random.nextInt(9);
            int confirmed = 1 + random.nextInt(voterCount);
            int[] reader = new int[1];
            List<Runnable> answers = new ArrayList<>();
            answers.add(() -> reader[0] = add(100, TERM, 10, 0)); // a learner
            answers.add(() -> add(1, TERM, 10, voterCount));
            answers.add(() -> add(1, TERM, 11, voterCount));
            answers.add(() -> add(voterCount, TERM - 1, 9, voterCount));
            for (int i = 2; i <= voterCount; i++) {
                int id = i;
                answers.add(() -> add(id, id <= confirmed ? TERM : TERM + 1, 9, 0));
                answers.add(() -> rule.add(id, ORIGIN + 1, TERM, 10, true, voters(0)));
                answers.add(() -> rule.add(id, ORIGIN, TERM, 10, false, voters(0)));
            }
            Collections.shuffle(answers, random);
            rule.reset();
            answers.forEach(Runnable::run);
            assertEquals(
                    2 * confirmed > voterCount ? Verdict.STANDS : Verdict.UNCONFIRMED,
                    rule.verdict(reader[0]),
                    "seed " + seed);
        }
    }

    @Test
    void shouldJudgeEachConnectionByItsOwnAnswer() {
        int early = add(2, TERM, 9, 0);
        int late = add(2, TERM, 10, 0);
        assertEquals(Verdict.UNCONFIRMED, rule.verdict(late));
        add(1, TERM, 10, 3);
        assertEquals(Verdict.BEHIND, rule.verdict(early));
        assertEquals(Verdict.STANDS, rule.verdict(late));
    }

    @Test
    void shouldRejectTruncatedVoters() {
        UnsafeBuffer voters = new UnsafeBuffer(new byte[Long.BYTES + 1]);
        assertThrows(MalformedMessageException.class, () -> rule.add(1, ORIGIN, TERM, 1, true, voters));
    }

    private int add(long memberId, long term, long commitIndex, int voterCount) {
        return rule.add(memberId, ORIGIN, term, commitIndex, true, voters(voterCount));
    }

    private static UnsafeBuffer voters(int count) {
        UnsafeBuffer voters = new UnsafeBuffer(new byte[count * Long.BYTES]);
        for (int i = 0; i < count; i++) {
            voters.putLong(i * Long.BYTES, i + 1L, ByteOrder.LITTLE_ENDIAN);
        }
        return voters;
    }
}
