package io.stele.transport.peer.sim;

import io.stele.transport.peer.StreamKind;

/** The faults that a simulated network applies to frames. The simulator derives them from its seed. */
public interface SimPeerFaults {
    /** No faults: every frame arrives immediately, once and intact. */
    SimPeerFaults FAIR = new SimPeerFaults() {};

    /** A frame's transit time in nanoseconds; negative if it is lost. */
    default long delayNs(long from, long to, StreamKind streamKind, int length) {
        return 0;
    }

    /** Whether a frame is duplicated. The copy gets its own {@link #delayNs}. */
    default boolean repeats(long from, long to, StreamKind streamKind, int length) {
        return false;
    }

    /** The bit of the frame, header included, to flip; negative for none. */
    default int flippedBit(long from, long to, int bits) {
        return -1;
    }

    /** Whether the sender sees a running receiver as connected. */
    default boolean isConnected(long from, long to) {
        return true;
    }

    /**
     * Whether the receiver's host reports, rightly or not, that the port is closed: see
     * {@code PeerHandler.onPeerStopped}.
     */
    default boolean reportsPortUnreachable(long from, long to, boolean isThere) {
        return false;
    }

    /** Whether the sender's queue is full. */
    default boolean isBackPressured(long from, long to, StreamKind streamKind) {
        return false;
    }
}
