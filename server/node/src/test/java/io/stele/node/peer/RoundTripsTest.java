package io.stele.node.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class RoundTripsTest {
    private static final long MS = TimeUnit.MILLISECONDS.toNanos(1);

    private final RoundTrips trips = new RoundTrips();

    @Test
    void shouldMeasureTheRoundTripOfEachMember() {
        trips.onSent(3, 1, 0);
        trips.onSent(3, 1, MS); // the second member's, in the same round
        trips.onReply(7, 3, 1, 2 * MS);
        trips.onReply(8, 3, 1, 5 * MS);
        trips.onSent(3, 2, 50 * MS);
        trips.onReply(7, 3, 2, 51 * MS);
        assertEquals(2, trips.members().size());
        assertEquals(7, trips.members().get(0).memberId());
        assertEquals(3 * MS, trips.members().get(0).durations().sumNs());
        assertEquals(5 * MS, trips.members().get(1).durations().sumNs());
    }

    @Test
    void shouldIgnoreRepliesOfExpiredRoundsOrOtherTerms() {
        trips.onSent(3, 1, 0);
        for (int round = 2; round <= 65; round++) {
            trips.onSent(3, round, round * MS);
        }
        trips.onReply(7, 3, 1, 70 * MS);
        trips.onReply(7, 3, 0, 70 * MS);
        trips.onSent(4, 1, 80 * MS);
        trips.onReply(7, 3, 1, 81 * MS);
        trips.onReply(7, 4, 2, 81 * MS);
        assertTrue(trips.members().isEmpty());
    }

    @Test
    void shouldUseEtcdsBucketBounds() {
        trips.onSent(1, 1, 0);
        trips.onReply(7, 1, 1, MS / 5 + 1);
        var durations = trips.members().get(0).durations();
        assertEquals("0.0001", durations.bounds().get(0));
        assertEquals("3.2768", durations.bounds().get(15));
        assertEquals(1, durations.count(2), "more than 200 us, at most 400 us");
    }
}
