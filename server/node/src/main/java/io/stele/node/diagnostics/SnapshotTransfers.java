package io.stele.node.diagnostics;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The snapshots that this member is sending or receiving, for the log, the metrics and the status page. */
public final class SnapshotTransfers {
    private static final long REPORT_INTERVAL_NS = TimeUnit.SECONDS.toNanos(5);

    /** One transfer. */
    public final class Transfer {
        private final long peerId;
        private final boolean isOutgoing;
        private final long bytesMax;
        private final long beganNs;
        private long bytes;
        private long reportedNs;

        private Transfer(long peerId, boolean isOutgoing, long bytesMax, long nowNs) {
            this.peerId = peerId;
            this.isOutgoing = isOutgoing;
            this.bytesMax = bytesMax;
            beganNs = nowNs;
            reportedNs = nowNs;
        }

        public long peerId() {
            return peerId;
        }

        public boolean isOutgoing() {
            return isOutgoing;
        }

        /** The size of the database in use, of which a snapshot omits the free space in pages; 0 on the receiver. */
        public long bytesMax() {
            return bytesMax;
        }

        /** Bytes that the receiver has taken. */
        public long bytes() {
            return bytes;
        }

        public long elapsedMs(long nowNs) {
            return TimeUnit.NANOSECONDS.toMillis(nowNs - beganNs);
        }

        public long bytesPerSecond(long nowNs) {
            return bytes * TimeUnit.SECONDS.toMillis(1) / Math.max(1, elapsedMs(nowNs));
        }

        public void add(long count) {
            bytes += count;
            sentBytes += isOutgoing ? count : 0;
            receivedBytes += isOutgoing ? 0 : count;
        }

        /** True once in every few seconds. */
        public boolean takeReport(long nowNs) {
            boolean isDue = nowNs - reportedNs >= REPORT_INTERVAL_NS;
            reportedNs = isDue ? nowNs : reportedNs;
            return isDue;
        }

        /** For log lines: "812 MiB in 4100 ms (198 MiB/s)". */
        public String describe(long nowNs) {
            return (bytes >> 20) + " MiB in " + elapsedMs(nowNs) + " ms (" + (bytesPerSecond(nowNs) >> 20) + " MiB/s)";
        }

        public void end(boolean isComplete) {
            active.remove(this);
            completedCount += isComplete ? 1 : 0;
            abortedCount += isComplete ? 0 : 1;
        }
    }

    private final List<Transfer> active = new ArrayList<>();
    private long sentBytes;
    private long receivedBytes;
    private long completedCount;
    private long abortedCount;
    private long awaitedBytes;
    private boolean isThrottled;

    public Transfer beginSending(long peerId, long bytesMax, long nowNs) {
        return add(new Transfer(peerId, true, bytesMax, nowNs));
    }

    public Transfer beginReceiving(long peerId, long nowNs) {
        return add(new Transfer(peerId, false, 0, nowNs));
    }

    private Transfer add(Transfer transfer) {
        active.add(transfer);
        return transfer;
    }

    public List<Transfer> active() {
        return active;
    }

    public long sentBytes() {
        return sentBytes;
    }

    public long receivedBytes() {
        return receivedBytes;
    }

    public long completedCount() {
        return completedCount;
    }

    public long abortedCount() {
        return abortedCount;
    }

    /** The size of a snapshot that this member still needs, and has refused for lack of space; else 0. */
    public long awaitedBytes() {
        return awaitedBytes;
    }

    public void awaitedBytes(long value) {
        awaitedBytes = value;
    }

    /** Whether the leader limits the rate because its writes are slow. */
    public boolean isThrottled() {
        return isThrottled;
    }

    public void throttled(boolean value) {
        isThrottled = value;
    }
}
