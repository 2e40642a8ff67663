package io.stele.protocol;

import static io.stele.protocol.ReadConfirmation.Verdict.OPEN;
import static io.stele.protocol.ReadConfirmation.Verdict.STANDS;
import static io.stele.protocol.ReadConfirmation.Verdict.VOID;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.stele.protocol.ReadConfirmation.Verdict;
import java.nio.ByteOrder;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The numbers of the probes. ReadModelTest, in the node's module, checks the conditions on the answers. */
final class ReadConfirmationTest {
    private final ReadConfirmation rule = new ReadConfirmation();

    private void leader(long number, long term) {
        HeapBuffer voters = new HeapBuffer(new byte[3 * Long.BYTES]);
        for (int i = 0; i < 3; i++) {
            voters.putLong(i * Long.BYTES, i + 1L, ByteOrder.LITTLE_ENDIAN);
        }
        rule.onLeader(number, 1, 7, term, true, voters);
    }

    private List<Verdict> verdicts() {
        return LongStream.rangeClosed(1, 3).mapToObj(rule::verdict).toList();
    }

    @Test
    void shouldConfirmEarlierReadsButNoLaterOnes() {
        leader(1, 5);
        leader(2, 5);
        leader(3, 5);
        rule.onMember(2, 3, 7, 5, true);

        assertEquals(List.of(STANDS, STANDS, OPEN), verdicts());
    }

    @Test
    void shouldWaitForTheLeadersOwnAnswer() {
        rule.onMember(3, 2, 7, 5, true);
        rule.onMember(3, 3, 7, 5, true);
        leader(1, 5);

        assertEquals(List.of(STANDS, OPEN, OPEN), verdicts());
    }

    @Test
    void shouldNotConfirmAReadWhoseProbeTheLeaderHasNotAnswered() {
        leader(1, 5);
        leader(3, 5);
        rule.onMember(3, 2, 7, 5, true);

        assertEquals(List.of(VOID, VOID, STANDS), verdicts());
    }

    @Test
    void shouldAcceptAReadIndexOnlyOfTheSameTerm() {
        leader(1, 5);
        leader(2, 5);
        leader(3, 5);
        rule.onReadIndex(1, 5);
        rule.onFailed(1);
        assertEquals(List.of(STANDS, OPEN, OPEN), verdicts());

        rule.onReadIndex(2, 6);
        assertEquals(List.of(VOID, VOID, OPEN), verdicts());
    }

    @Test
    void shouldRejectVotersThatAreNoListOfIds() {
        assertThrows(
                MalformedMessageException.class, () -> rule.onLeader(1, 1, 7, 5, true, new HeapBuffer(new byte[3])));
    }
}
