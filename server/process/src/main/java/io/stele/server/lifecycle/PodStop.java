package io.stele.server.lifecycle;

import io.stele.server.lifecycle.rules.PodStatus.State;
import io.stele.server.lifecycle.rules.StopPlace;
import io.stele.server.lifecycle.rules.StopRule;
import io.stele.server.lifecycle.rules.Survey;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.slf4j.event.Level;

/** Puts a member into the replicated stop queue, and waits until {@link StopRule} lets it stop. */
public final class PodStop {
    private static final long POLL_MS = 1_000;
    private static final long PENDING_POLL_MS = 200;

    /** The timeout for joining the queue, which may need an election. */
    private static final long JOIN_NS = TimeUnit.SECONDS.toNanos(15);

    private final int self;
    private final Volume volume;
    private final Surveyor surveyor;
    private final ChangeLog log = new ChangeLog();

    public PodStop(int self, Volume volume, Surveyor surveyor) {
        this.self = self;
        this.volume = volume;
        this.surveyor = surveyor;
    }

    /**
     * Throws with the reason if the quorum still needs the member after the timeout.
     *
     * @param shutdownNs once all voters have wanted to stop for this long, the member stops regardless of the quorum
     */
    public void await(long timeoutNs, long shutdownNs) throws IOException, InterruptedException {
        long startNs = System.nanoTime();
        long ledNs = startNs;
        long notShutdownNs = startNs;
        while (true) {
            StopPlace place = StopRequests.join(volume.stopContact());
            Survey survey = surveyor.survey();
            long nowNs = System.nanoTime();
            State own = survey.pod(self).state();
            if (own == State.QUORUM || (own != State.NO_QUORUM && !place.isPending())) {
                ledNs = nowNs;
            } else if (nowNs - ledNs >= JOIN_NS) {
                place = StopPlace.ALONE; // it is cut off or hangs, so no other pod counts on it
            }
            String obstacle = StopRule.obstacle(self, survey, place);
            if (obstacle == null) {
                return;
            }
            if (!StopRule.isShutdown(self, survey, place)) {
                notShutdownNs = nowNs;
            } else if (nowNs - notShutdownNs >= shutdownNs) {
                log.log(Level.INFO, "stopping, because all members are being shut down");
                return;
            }
            if (nowNs - startNs >= (place.isPending() ? Math.max(timeoutNs, JOIN_NS) : timeoutNs)) {
                StopRequests.leave(volume.stopContact());
                throw new IOException(surveyor.roster().name(self) + " should not stop: " + obstacle);
            }
            log.log(Level.INFO, "waiting to stop: " + obstacle);
            Thread.sleep(place.isPending() ? PENDING_POLL_MS : POLL_MS);
        }
    }
}
