package io.stele.node.diagnostics;

import io.stele.node.peer.RoundTrips;
import io.stele.node.platform.Durations;
import org.HdrHistogram.Histogram;

/**
 * The node's counters, written by its thread only. Histograms are of fixed size and record without allocating.
 *
 * <p>Latencies are in nanoseconds.
 */
public final class NodeCounters {
    private static final long LATENCY_NS_MAX = 60_000_000_000L;
    private static final int DIGITS = 2;

    private final Histogram cycles = new Histogram(1_000, LATENCY_NS_MAX, DIGITS);
    private final Histogram proposals = new Histogram(1_000, LATENCY_NS_MAX, DIGITS);
    private final Durations checkpoints = Durations.ofDisk();
    private final RoundTrips roundTrips = new RoundTrips();
    private final SnapshotTransfers snapshots = new SnapshotTransfers();
    private long connectionCount;
    private long rangeCount;
    private long ioThreadReadCount;
    private long ioThreadTxnCount;
    private long leaderChangeCount;
    private long failedProposalCount;
    private long failedReadIndexCount;
    private long leaseRenewalCount;

    public NodeCounters() {}

    public void onCycle(long gapNs) {
        cycles.recordValue(Math.min(Math.max(gapNs, 0), LATENCY_NS_MAX));
    }

    public void onApplied(long sinceProposedNs) {
        proposals.recordValue(Math.min(Math.max(sinceProposedNs, 0), LATENCY_NS_MAX));
    }

    public void onConnected() {
        connectionCount++;
    }

    public void onDisconnected() {
        connectionCount--;
    }

    public void onRange() {
        rangeCount++;
    }

    public void onReadsOnIoThread(long ranges, long txns) {
        ioThreadTxnCount += txns;
        rangeCount += ranges + txns;
        ioThreadReadCount += ranges + txns;
    }

    /** The reads that I/O threads have answered from the key index. */
    public long ioThreadReadCount() {
        return ioThreadReadCount;
    }

    /** The transactions among those, which the state machine does not count. */
    public long ioThreadTxnCount() {
        return ioThreadTxnCount;
    }

    public void onLeaderChange() {
        leaderChangeCount++;
    }

    public void onProposalFailed() {
        failedProposalCount++;
    }

    public void onReadIndexFailed() {
        failedReadIndexCount++;
    }

    public void onLeaseRenewed() {
        leaseRenewalCount++;
    }

    public void onCheckpoint(long ns) {
        checkpoints.record(ns);
    }

    public Durations checkpoints() {
        return checkpoints;
    }

    public RoundTrips roundTrips() {
        return roundTrips;
    }

    public SnapshotTransfers snapshots() {
        return snapshots;
    }

    public long rangeCount() {
        return rangeCount;
    }

    public long leaderChangeCount() {
        return leaderChangeCount;
    }

    public long failedProposalCount() {
        return failedProposalCount;
    }

    public long failedReadIndexCount() {
        return failedReadIndexCount;
    }

    public long leaseRenewalCount() {
        return leaseRenewalCount;
    }

    public long connectionCount() {
        return connectionCount;
    }

    /** The time from admission to apply, for the writes of this node's clients. */
    public Histogram proposals() {
        return proposals;
    }

    /** The time from one duty cycle to the next, which every request waits for. */
    public Histogram cycles() {
        return cycles;
    }
}
