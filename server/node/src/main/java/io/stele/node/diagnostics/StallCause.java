package io.stele.node.diagnostics;

import io.stele.node.platform.ThreadUsage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Tells from the kernel's counters what the node thread did during a stall. Only that thread calls it. */
final class StallCause {
    /** Half of the shortest stall that is logged, so that the time before a stall cannot decide its cause. */
    private static final long SAMPLE_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(250);

    private final Supplier<ThreadUsage> source;
    private ThreadUsage sample = ThreadUsage.UNKNOWN;
    private long sampledNs;

    StallCause(Supplier<ThreadUsage> source, long nowNs) {
        this.source = source;
        sampledNs = nowNs - SAMPLE_INTERVAL_NS;
    }

    void onTick(long nowNs) {
        if (nowNs - sampledNs >= SAMPLE_INTERVAL_NS) {
            sample = source.get();
            sampledNs = nowNs;
        }
    }

    /** The cause of a stall that has just ended, and the operator's action. */
    String describe(long nowNs) {
        ThreadUsage now = source.get();
        if (now.cpuNs() == 0 || sample.cpuNs() == 0) {
            return "check CPU limits, swap, disk latency and garbage collection";
        }
        long workedNs = now.cpuNs() - sample.cpuNs();
        long queuedNs = now.runQueueNs() - sample.runQueueNs();
        long blockedNs = nowNs - sampledNs - workedNs - queuedNs;
        long faults = now.majorFaults() - sample.majorFaults();
        long readBytes = now.diskReadBytes() - sample.diskReadBytes();
        if (workedNs >= Math.max(queuedNs, blockedNs)) {
            return "it was working; look for very large requests";
        }
        if (queuedNs >= blockedNs) {
            return "it was waiting for a CPU; check CPU limits and other processes";
        }
        if (faults > 0 || readBytes > 0) {
            return "it was reading from disk (" + faults + " major page faults, " + readBytes
                    + " bytes); check memory, swap and disk latency";
        }
        return "it was stopped or blocked; check garbage collection, CPU throttling, disk writes and the hypervisor";
    }

    ThreadUsage current() {
        return source.get();
    }
}
