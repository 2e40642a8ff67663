package io.stele.client.recipes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.client.Outcome;
import io.stele.client.SteleException;
import io.stele.client.SteleException.Reason;
import io.stele.client.SteleException.Status;
import java.util.List;
import org.junit.jupiter.api.Test;

final class FailuresTest {
    @Test
    void shouldRetryEveryOverloadWhateverItsText() {
        for (Reason reason : List.of(
                Reason.TOO_MANY_IN_FLIGHT,
                Reason.TOO_MANY_BYTES_IN_FLIGHT,
                Reason.BACKLOG_FULL,
                Reason.TOO_MANY_RESULTS,
                Reason.TOO_MANY_REQUESTS)) {
            assertTrue(Failures.isUnavailable(exhausted(reason, "any words")), reason.name());
        }
    }

    @Test
    void shouldNotRetryForTheWordsOfAnotherFailure() {
        assertFalse(Failures.isUnavailable(exhausted(Reason.NO_SPACE, "too many requests")));
        assertFalse(Failures.isUnavailable(exhausted(Reason.OTHER, "too many requests in flight")));
    }

    @Test
    void shouldTakeTheReasonOfAServerFromTheTextOfEtcd() {
        SteleException refusal =
                SteleException.of(Status.UNKNOWN, Outcome.NOT_APPLIED, "etcdserver: too many requests");
        assertEquals(Reason.TOO_MANY_REQUESTS, refusal.reason());
        assertTrue(Failures.isUnavailable(refusal));
    }

    private static SteleException exhausted(Reason reason, String text) {
        return SteleException.of(Status.RESOURCE_EXHAUSTED, reason, Outcome.NOT_APPLIED, text);
    }
}
