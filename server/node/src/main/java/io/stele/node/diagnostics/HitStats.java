package io.stele.node.diagnostics;

import io.stele.machine.request.RequestType;
import io.stele.node.platform.Durations;
import io.stele.node.queue.Envelope;
import io.stele.node.queue.Origin;
import io.stele.node.queue.PeerConnections;
import io.stele.node.queue.Stage;
import io.stele.protocol.RequestFrame;
import io.stele.protocol.codec.TxnRequestDecoder;
import io.stele.transport.server.port.Caller;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.HdrHistogram.Histogram;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The counts and histograms of one I/O thread's hits, until {@link Diagnostics#takeHits} empties it. Only slow and
 * traced reads are kept singly. One thread uses it at a time.
 */
public final class HitStats {
    /** Heap bytes of the single reads. */
    static final int SINGLE_BYTES_MAX = 256 * 1024;

    private static final int SINGLE_FOOTPRINT_BYTES = 192;

    /** The hits of one request type. */
    static final class OfType {
        final RequestType type;
        final Durations durations = Durations.ofRequests();
        long count;
        long nativeCount;

        OfType(RequestType type) {
            this.type = type;
        }
    }

    /** The times of the hits in one stage. */
    static final class OfStage {
        final Stage stage;
        final Durations durations = Durations.ofRequests();

        /** Null unless a status page is open. */
        Histogram window;

        OfStage(Stage stage) {
            this.stage = stage;
        }

        void record(long ns) {
            if (ns > 0) {
                durations.record(ns);
                StageWindow.record(window, ns);
            }
        }
    }

    /** A slow or traced read. */
    record Single(
            Caller caller,
            DirectBuffer frame,
            long receivedNs,
            long queueNs,
            long replicationNs,
            long applyNs,
            boolean isSampled) {
        /** The envelope as it would be if the node had sent the reply. */
        Envelope open() {
            Envelope request = new Envelope()
                    .open(Origin.CLIENT, PeerConnections.INTERNAL, frame, 0, frame.capacity(), receivedNs)
                    .from(caller, receivedNs);
            request.reassign(Stage.QUEUE, queueNs);
            request.reassign(Stage.REPLICATION, replicationNs);
            request.reassign(Stage.APPLY, applyNs);
            return request;
        }
    }

    final OfType ranges = new OfType(RequestType.RANGE);
    final OfType txns = new OfType(RequestType.TXN);
    private final OfStage queue = new OfStage(Stage.QUEUE);
    private final OfStage replication = new OfStage(Stage.REPLICATION);
    private final OfStage apply = new OfStage(Stage.APPLY);
    final List<OfStage> stages = List.of(queue, replication, apply);
    final List<Single> singles = new ArrayList<>();
    long slowReadIndexCount;

    private final SlowRequestLog.Thresholds thresholds;
    private final Predicate<Caller> sampler;
    private int singleBytes;

    HitStats(SlowRequestLog.Thresholds thresholds, Predicate<Caller> sampler) {
        this.thresholds = thresholds;
        this.sampler = sampler;
    }

    /** Returns false, and records nothing, if the memory for single reads is used up. */
    public boolean record(Hit hit, boolean isNative) {
        if (singleBytes >= SINGLE_BYTES_MAX) {
            return false;
        }
        long replicationNs = hit.replicationNs();
        long applyNs = hit.applyNs();
        long queueNs = Math.max(0, hit.repliedNs() - hit.receivedNs() - replicationNs - applyNs);
        long totalNs = queueNs + replicationNs + applyNs;

        OfType type = RequestFrame.templateId(hit.frame(), 0) == TxnRequestDecoder.TEMPLATE_ID ? txns : ranges;
        type.count++;
        type.nativeCount += isNative ? 1 : 0;
        type.durations.record(totalNs);
        queue.record(queueNs);
        replication.record(replicationNs);
        apply.record(applyNs);
        slowReadIndexCount += replicationNs > RequestStats.SLOW_READ_INDEX_NS ? 1 : 0;

        boolean isSampled = sampler.test(hit.caller());
        if (isSampled || thresholds.areExceededBy(totalNs, applyNs)) {
            UnsafeBuffer frame = new UnsafeBuffer(new byte[hit.length()]);
            frame.putBytes(0, hit.frame(), 0, hit.length());
            singles.add(new Single(hit.caller(), frame, hit.receivedNs(), queueNs, replicationNs, applyNs, isSampled));
            singleBytes += SINGLE_FOOTPRINT_BYTES + frame.capacity();
        }
        return true;
    }

    /** Whether the node should not wait for its next tick. */
    public boolean isHalfFull() {
        return singleBytes >= SINGLE_BYTES_MAX / 2;
    }

    /** The histograms are emptied as they are moved. */
    void clear() {
        ranges.count = 0;
        ranges.nativeCount = 0;
        txns.count = 0;
        txns.nativeCount = 0;
        slowReadIndexCount = 0;
        singles.clear();
        singleBytes = 0;
    }
}
