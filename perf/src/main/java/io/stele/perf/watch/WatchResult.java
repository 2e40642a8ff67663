package io.stele.perf.watch;

import java.util.List;
import org.HdrHistogram.Histogram;

/**
 * The outcome of a watch run.
 *
 * @param puts acknowledged puts
 * @param failedPuts puts that failed or got no response
 * @param events delivered to all watchers together
 * @param coldPutLatency during the warm-up, which all other figures leave out
 * @param coldLag during the warm-up
 * @param putLatency from when a put was due, without the seconds after a leader kill
 * @param calmPutLatency its part before the first stall
 * @param stalledPutLatency its part during stalls
 * @param killedPutLatency in the seconds after a leader kill
 * @param catchUpLatency while watchers were catching up, which putLatency leaves out
 * @param lag from a put to its event, on connections that never stalled
 * @param caughtUpNs until all watchers had the earlier puts; 0 if there were none
 * @param settledNs from the last put until all watchers had every event
 * @param stalledGrowthBytes a server's largest memory growth during a stall; 0 if unknown
 * @param violations differences between the delivered events and the history
 */
public record WatchResult(
        long puts,
        long failedPuts,
        long events,
        Histogram coldPutLatency,
        Histogram coldLag,
        Histogram putLatency,
        Histogram calmPutLatency,
        Histogram stalledPutLatency,
        Histogram killedPutLatency,
        Histogram catchUpLatency,
        Histogram lag,
        long caughtUpNs,
        long settledNs,
        long stalledGrowthBytes,
        int kills,
        List<String> violations) {}
