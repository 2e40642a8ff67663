package io.stele.node.leadership;

import org.agrona.concurrent.NanoClock;

/**
 * Distinguishes time in which the node's thread was paused from time in which it worked. A busy leader should keep its
 * role, because its successor would have the same work; a paused one should not.
 */
final class PauseDetector {
    /**
     * Reading the CPU time is a system call. A busy thread does so this often in the time of one pause, and an idle one
     * once, since its CPU time hardly moves.
     */
    private static final int SAMPLES_PER_PAUSE = 8;

    private final NanoClock cpuClock;
    private final long pauseNs;
    private long sampledNs;
    private long sampledActiveNs;
    private long sampledCpuNs;
    private long lastActiveNs;
    private boolean hasSample;

    /**
     * @param cpuClock CPU time of the calling thread
     * @param pauseNs the least time off the CPU that is a pause
     */
    PauseDetector(NanoClock cpuClock, long pauseNs) {
        this.cpuClock = cpuClock;
        this.pauseNs = pauseNs;
    }

    /**
     * Whether the thread was paused since the last call.
     *
     * @param gapNs the time since then, without the sleep that the node had planned
     * @param activeNs the time on a clock that stands still between duty cycles
     */
    boolean wasPaused(long gapNs, long nowNs, long activeNs) {
        long beforeGapNs = lastActiveNs - sampledActiveNs;
        lastActiveNs = activeNs;
        if (hasSample && nowNs - sampledNs < pauseNs && activeNs - sampledActiveNs < pauseNs / SAMPLES_PER_PAUSE) {
            return false;
        }
        long cpuNs = cpuClock.nanoTime();
        long workedNs = hasSample ? Math.max(0, cpuNs - sampledCpuNs - beforeGapNs) : gapNs;
        hasSample = true;
        sampledNs = nowNs;
        sampledActiveNs = activeNs;
        sampledCpuNs = cpuNs;
        return gapNs - workedNs >= pauseNs;
    }
}
