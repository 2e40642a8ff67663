package io.stele.node.diagnostics;

import com.google.gson.stream.JsonWriter;
import io.stele.node.diagnostics.SnapshotTransfers.Transfer;
import io.stele.node.peer.Peers;
import io.stele.transport.metrics.MetricType;
import io.stele.transport.metrics.MetricsWriter;
import java.io.IOException;
import java.util.function.ToLongFunction;

/** Writes the progress of snapshot transfers for the metrics and the status page. */
final class SnapshotReport {
    private SnapshotReport() {}

    static void write(MetricsWriter page, SnapshotTransfers transfers) {
        page.counter(
                "stele_snapshot_sent_bytes_total",
                "Snapshot bytes that followers have acknowledged.",
                transfers.sentBytes());
        page.counter("stele_snapshot_received_bytes_total", "Snapshot bytes received.", transfers.receivedBytes());
        page.family("stele_snapshot_transfers_total", "Snapshots sent or received.", MetricType.COUNTER);
        page.label("outcome", "completed").value(transfers.completedCount());
        page.label("outcome", "aborted").value(transfers.abortedCount());
        page.gauge(
                "stele_snapshot_transfers",
                "Snapshots being sent or received.",
                transfers.active().size());
        page.gauge(
                "stele_snapshot_throttled",
                "1 while snapshots are slowed down to protect writes.",
                transfers.isThrottled() ? 1 : 0);
        page.family("stele_snapshot_progress_bytes", "Acknowledged bytes of a snapshot being sent.", MetricType.GAUGE);
        writeOutgoing(page, transfers, Transfer::bytes);
        page.family(
                "stele_snapshot_size_bytes", "Upper estimate of the size of a snapshot being sent.", MetricType.GAUGE);
        writeOutgoing(page, transfers, Transfer::bytesMax);
    }

    private static void writeOutgoing(MetricsWriter page, SnapshotTransfers transfers, ToLongFunction<Transfer> value) {
        for (Transfer transfer : transfers.active()) {
            if (transfer.isOutgoing()) {
                page.hexLabel("To", transfer.peerId()).value(value.applyAsLong(transfer));
            }
        }
    }

    static void write(JsonWriter out, SnapshotTransfers transfers, Peers peers, long nowNs) throws IOException {
        out.name("snapshots").beginArray();
        for (Transfer transfer : transfers.active()) {
            out.beginObject();
            out.name("peer").value(peers.describe(transfer.peerId()));
            out.name("outgoing").value(transfer.isOutgoing());
            out.name("bytes").value(transfer.bytes());
            out.name("bytesMax").value(transfer.bytesMax());
            out.name("bytesPerSecond").value(transfer.bytesPerSecond(nowNs));
            out.name("ageMs").value(transfer.elapsedMs(nowNs));
            out.name("throttled").value(transfer.isOutgoing() && transfers.isThrottled());
            out.endObject();
        }
        out.endArray();
    }
}
