package io.stele.node.diagnostics;

import io.stele.node.log.ReplicatedLog;
import io.stele.node.platform.ThreadUsage;
import io.stele.transport.metrics.MetricType;
import io.stele.transport.metrics.MetricsWriter;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs what delays this member itself: slow fsyncs and pauses of the process. */
final class StallLog {
    private static final Logger LOG = LoggerFactory.getLogger(StallLog.class);
    private static final long SLOW_NS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long HUNG_NS = TimeUnit.SECONDS.toNanos(2);

    private final ReplicatedLog log;
    private final PhaseTimes phases;
    private final StallCause cause;
    private final long tickNs;
    private final RateLimit fsyncLines;
    private final RateLimit hungLines;
    private final RateLimit pauseLines;
    private long explainedNs;
    private long pauseCount;
    private long slowFsyncCount;

    StallLog(ReplicatedLog log, PhaseTimes phases, StallCause cause, long tickNs, long nowNs) {
        this.phases = phases;
        this.cause = cause;
        this.log = log;
        this.tickNs = tickNs;
        fsyncLines = new RateLimit(5, nowNs);
        hungLines = new RateLimit(10, nowNs);
        pauseLines = new RateLimit(5, nowNs);
    }

    /** Time that the node's thread spent on an apply or an inline fsync, which have log lines of their own. */
    void onBusy(long ns) {
        explainedNs += ns;
    }

    /** Returns whether the cycle is so late that the silence of peers says nothing about them. */
    boolean onCycle(long awakeGapNs, long nowNs) {
        long pauseNs = awakeGapNs - explainedNs;
        explainedNs = 0;
        if (awakeGapNs < SLOW_NS) {
            return false;
        }
        if (pauseNs >= SLOW_NS) {
            pauseCount++;
            if (pauseLines.allows(nowNs)) {
                LOG.warn(
                        "process pause: the node thread was stalled for {} ms {}: {}{}",
                        TimeUnit.NANOSECONDS.toMillis(pauseNs),
                        phases.longestPart(nowNs),
                        cause.describe(nowNs),
                        pauseLines.suppressed());
            }
        }
        return true;
    }

    void onTick(long fsyncWaitNs, long nowNs) {
        cause.onTick(nowNs);
        long slowestNs = log.takeSlowestFsyncNs();
        if (slowestNs >= SLOW_NS) {
            slowFsyncCount++;
            if (fsyncLines.allows(nowNs)) {
                LOG.warn(
                        "slow fdatasync: a WAL fsync took {} ms; check the disk of the data directory{}",
                        TimeUnit.NANOSECONDS.toMillis(slowestNs),
                        fsyncLines.suppressed());
            }
        }
        if (fsyncWaitNs >= HUNG_NS + tickNs && hungLines.allows(nowNs)) {
            LOG.warn(
                    "slow fdatasync: a WAL fsync has not returned for {} ms; check the disk of the data directory",
                    TimeUnit.NANOSECONDS.toMillis(fsyncWaitNs));
        }
    }

    void write(MetricsWriter page) {
        page.counter("stele_process_pauses_total", "Stalls of the node thread of 500 ms or more.", pauseCount);
        ThreadUsage usage = cause.current();
        page.counter(
                "stele_node_thread_major_faults_total",
                "Page faults of the node thread that waited for a disk.",
                usage.majorFaults());
        page.counter(
                "stele_node_thread_disk_read_bytes_total",
                "Bytes that the node thread has read from a disk.",
                usage.diskReadBytes());
        page.family(
                        "stele_node_thread_run_queue_seconds_total",
                        "Time in which the node thread waited for a CPU.",
                        MetricType.COUNTER)
                .seconds(usage.runQueueNs());
        page.counter("stele_slow_fsyncs_total", "WAL fsyncs of 500 ms or more.", slowFsyncCount);
    }
}
