package io.stele.server.node.request;

import io.stele.machine.kv.SlicedRead;
import io.stele.server.node.envelope.Envelope;
import io.stele.storage.page.Fetch;
import java.util.ArrayDeque;

/** The unfinished reads of one connection: those not started, and scans with more slices to send. */
final class ConnectionReads {
    final long connectionId;

    /** When the connection last had capacity. */
    long servedNs;

    /** Whether the connection is in the queue of those with deferred reads. */
    boolean isDeferring;

    private final ArrayDeque<Envelope> waiting = new ArrayDeque<>();

    /** In the order of their turns. */
    private final ArrayDeque<Scan> scans = new ArrayDeque<>();

    ConnectionReads(long connectionId) {
        this.connectionId = connectionId;
    }

    boolean isEmpty() {
        return waiting.isEmpty() && scans.isEmpty();
    }

    boolean hasScans() {
        return !scans.isEmpty();
    }

    boolean hasWaiting() {
        return !waiting.isEmpty();
    }

    void defer(Envelope request) {
        waiting.add(request.retain());
    }

    /** The request that has waited longest. */
    Envelope pollWaiting() {
        return waiting.poll();
    }

    void open(Envelope request, SlicedRead read) {
        scans.add(new Scan(
                request.keepHead(), read, Fetch.ofClient(request.caller().address(), () -> {})));
    }

    /** The scan whose turn it is; null for none. */
    Scan nextScan() {
        Scan turn = scans.poll();
        if (turn != null) {
            scans.add(turn);
        }
        return turn;
    }

    /** Passes over the scans that wait for the disk; false if all do. */
    boolean turnToReadyScan() {
        for (int i = scans.size(); i > 0; i--) {
            if (!scans.peek().fetch.isWaiting()) {
                return true;
            }
            nextScan();
        }
        return false;
    }

    /** The request of the scan that {@link #nextScan} returns next. */
    Envelope nextRequest() {
        return scans.peek().request;
    }

    void close(Scan scan) {
        scans.removeLastOccurrence(scan);
        scan.fetch.cancel();
        scan.read.close();
    }

    /** The scan with this correlation id; null for none. */
    Scan find(long correlationId) {
        for (Scan scan : scans) {
            if (scan.request.correlationId() == correlationId) {
                return scan;
            }
        }
        return null;
    }

    /** Removes the waiting request with this correlation ID; null if there is none. */
    Envelope removeWaiting(long correlationId) {
        return Envelopes.remove(waiting, connectionId, correlationId);
    }

    /** A read whose first slice has been sent. */
    record Scan(Envelope request, SlicedRead read, Fetch fetch) {}
}
