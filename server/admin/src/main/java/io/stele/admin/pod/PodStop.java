package io.stele.admin.pod;

import io.stele.admin.lifecycle.ChangeLog;
import io.stele.admin.lifecycle.StopTurn;
import io.stele.admin.lifecycle.Surveyor;
import io.stele.admin.lifecycle.rules.StopPlace;
import io.stele.admin.lifecycle.rules.StopRule;
import io.stele.admin.lifecycle.rules.Survey;
import java.io.IOException;
import org.slf4j.event.Level;

/** Puts a member into the replicated stop queue, and waits until {@link StopRule} lets it stop. */
public final class PodStop {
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
        long notShutdownNs = startNs;
        StopTurn turn = new StopTurn(self, volume.root());
        while (true) {
            StopTurn.Round round = turn.next(surveyor);
            StopPlace place = round.place();
            Survey survey = round.survey();
            long nowNs = System.nanoTime();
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
            if (nowNs - startNs >= (place.isPending() ? Math.max(timeoutNs, StopTurn.JOIN_NS) : timeoutNs)) {
                turn.leave();
                throw new IOException(surveyor.roster().name(self) + " should not stop: " + obstacle);
            }
            log.log(Level.INFO, "waiting to stop: " + obstacle);
            round.pause();
        }
    }
}
