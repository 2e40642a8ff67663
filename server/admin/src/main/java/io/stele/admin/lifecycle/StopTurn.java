package io.stele.admin.lifecycle;

import io.stele.admin.lifecycle.rules.PodStatus.State;
import io.stele.admin.lifecycle.rules.StopPlace;
import io.stele.admin.lifecycle.rules.Survey;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/** One member's request to stop, on a host or in a pod. It gathers what {@code StopRule} decides by. */
public final class StopTurn {
    /** The timeout for joining the queue, which may need an election. */
    public static final long JOIN_NS = TimeUnit.SECONDS.toNanos(15);

    private static final long POLL_MS = 1_000;
    private static final long PENDING_POLL_MS = 200;

    /** The place was read before the survey began. */
    public record Round(StopPlace place, Survey survey) {
        public void pause() throws InterruptedException {
            Thread.sleep(place.isPending() ? PENDING_POLL_MS : POLL_MS);
        }
    }

    private final int self;
    private final Path directory;
    private long ledNs = System.nanoTime();

    /** {@code directory}: as for {@link StopRequests#listen}. */
    public StopTurn(int self, Path directory) {
        this.self = self;
        this.directory = directory;
    }

    /** Takes a place in the replicated stop queue, or keeps it, and asks all members. */
    public Round next(Surveyor surveyor) throws IOException {
        StopPlace place = StopRequests.join(directory);
        Survey survey = surveyor.surveyForStop(self);
        long nowNs = System.nanoTime();
        State own = survey.pod(self).state();
        if (own == State.QUORUM || (own != State.NO_QUORUM && !place.isPending())) {
            ledNs = nowNs;
        } else if (nowNs - ledNs >= JOIN_NS) {
            place = StopPlace.ALONE; // it is cut off or hangs, so no other member counts on it
        }
        return new Round(place, survey);
    }

    public void leave() throws IOException {
        StopRequests.leave(directory);
    }
}
