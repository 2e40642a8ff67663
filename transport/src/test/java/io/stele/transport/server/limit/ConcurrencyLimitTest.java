package io.stele.transport.server.limit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Uploads that share a link evenly. At its usual speed, the link carries one in each unit of time. */
class ConcurrencyLimitTest {
    private static final long TIMEOUT = 200;

    private final ConcurrencyLimit queue = new ConcurrencyLimit();
    private final List<Upload> active = new ArrayList<>();
    private final List<Upload> committing = new ArrayList<>();
    private long commitTime;
    private long now;
    private int finishedCount;
    private int refusedCount;

    private final class Upload implements ConcurrencyLimit.Request {
        private final long beganAt = now;
        private final long timeout;
        private double left = 1;
        private long committedAt;

        Upload(long timeout) {
            this.timeout = timeout;
        }

        @Override
        public long remainingNs(long nowNs) {
            return beganAt + timeout - nowNs;
        }

        @Override
        public long callerTimeoutNs() {
            return timeout;
        }

        @Override
        public void refuse() {
            refusedCount += active.remove(this) ? 1 : 0;
        }
    }

    private void start(int count, long timeout) {
        for (int i = 0; i < count; i++) {
            Upload upload = new Upload(timeout);
            active.add(upload);
            queue.add(upload, now);
        }
    }

    private void advance(double speed) {
        now++;
        double part = speed / active.size();
        for (Upload upload : List.copyOf(active)) {
            upload.left -= part;
            if (upload.left <= 0 && active.remove(upload)) {
                queue.onLeftResource(upload);
                upload.committedAt = now + commitTime;
                committing.add(upload);
            } else if (upload.remainingNs(now) <= 0 && active.remove(upload)) {
                queue.onMissed(upload, now);
            }
        }
        while (!committing.isEmpty() && committing.get(0).committedAt <= now) {
            finishedCount++;
            queue.onFinished(committing.remove(0));
        }
    }

    private void offer(int times, long duration, double speed) {
        for (long end = now + duration; now < end; advance(speed)) {
            start(times, TIMEOUT);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 10})
    void shouldFinishAThirdOfTheCapacityInALastingOverload(int times) {
        offer(times, 30 * TIMEOUT, 1);

        assertTrue(finishedCount > 10 * TIMEOUT, finishedCount + " were finished");
    }

    /** A client that spreads its calls over several connections may give each of them bursts. */
    @Test
    void shouldFinishAThirdOfTheCapacityInAnOverloadWithIdleGaps() {
        for (int i = 0; i < 60; i++) {
            offer(6, TIMEOUT / 4, 1);
            offer(0, TIMEOUT / 4, 1);
        }

        assertTrue(finishedCount > 10 * TIMEOUT, finishedCount + " were finished");
    }

    /** The batches come so often that a limit which its own refusals renewed would last. */
    @Test
    void shouldRefuseNothingOnceItsUploadsHaveEnded() {
        while (refusedCount == 0) {
            offer(3, 1, 0.1);
        }
        advance(1000);
        refusedCount = 0;

        for (int i = 0; i < 5; i++) {
            start(100, TIMEOUT);
            advance(1000);
        }

        assertEquals(0, refusedCount);
    }

    @Test
    void shouldRefuseNoSteadyLoadWithSlowCommitsOnceASlowLinkHasRecovered() {
        commitTime = TIMEOUT / 4;
        offer(3, 5 * TIMEOUT, 0.1);
        assertTrue(refusedCount > 0);
        offer(3, 1, 1000);
        refusedCount = 0;

        offer(3, 5 * TIMEOUT, 1000);

        assertEquals(0, refusedCount);
    }

    /** An upload of a patient caller is in progress all the time. */
    @ParameterizedTest
    @ValueSource(doubles = {0.001, 0.1, 0.5})
    void shouldRefuseNoBurstOnceASlowLinkHasRecovered(double speed) {
        start(1, 1000 * TIMEOUT);
        active.get(0).left = Double.MAX_VALUE;
        offer(1, 5 * TIMEOUT, speed);
        assertTrue(refusedCount > 0);
        offer(0, TIMEOUT, 1);
        refusedCount = 0;
        finishedCount = 0;

        for (int i = 0; i < 5; i++) {
            start(180, TIMEOUT);
            offer(0, TIMEOUT, 1);
        }

        assertEquals(0, refusedCount);
        assertEquals(5 * 180, finishedCount);
    }
}
