package io.stele.transport.peer;

/**
 * How many bytes of one stream may be on the path, retransmissions included. The caller supplies the time.
 *
 * <p>As in Aeron's {@code CubicCongestionControl}, congestion takes a fifth off the window. That class treats every gap
 * as congestion, and so nearly stops under random loss. Here loss is congestion if the path has a standing queue, or if
 * it exceeds {@link #RANDOM_LOSS_MAX}, as at a policer or a very short queue.
 *
 * <p>Where pings and data overtake each other, one echo counts too many bytes and another too few. The surplus is
 * carried forward, so that reordering does not count as loss again and again.
 *
 * <p>The window grows only while it limits the sender: by one datagram per round trip and, while the path has no queue,
 * also by {@link #GROWTH}. Until the first congestion it doubles instead.
 */
final class CongestionWindow {
    /** Aeron's default window. */
    static final int BYTES_INITIAL = 128 * 1024;

    /** A window larger than the receiver's puts no more bytes in flight, but lets the pacer send them faster. */
    static final int BYTES_MAX = 64 * PeerDriver.WINDOW_MAX;

    private static final int DATAGRAMS_MIN = 2;
    private static final double DECREASE = 0.2;
    private static final double DECREASE_MAX = 0.5;
    private static final double GROWTH = 1.0 / 16;
    private static final double RANDOM_LOSS_MAX = 1.0 / 16;

    /** Loss may exceed {@link #RANDOM_LOSS_MAX} by this many datagrams before it counts as congestion. */
    private static final int EXCESS_DATAGRAMS_MAX = 8;

    private final int datagramLength;
    private final QueueDelay queueDelay;
    private double bytes = BYTES_INITIAL;
    private double excessLoss;
    private long receivedBytes;

    /** Bytes that overtook a ping, and so were counted too early. They offset the shortfall of the next echoes. */
    private long surplus;

    // The count of bytes sent: now, at the last echoed ping, when data was last held back, and at the last decrease.
    private long sent;
    private long echoed;
    private long limitedAt = -1;
    private long decreasedAt;

    CongestionWindow(int datagramLength, QueueDelay queueDelay) {
        this.datagramLength = datagramLength;
        this.queueDelay = queueDelay;
    }

    int bytes() {
        return (int) bytes;
    }

    long sent() {
        return sent;
    }

    /** The bytes sent before the last echoed ping. They have arrived or are lost, and so are no longer in flight. */
    long echoed() {
        return echoed;
    }

    boolean isFull() {
        return sent - echoed >= bytes;
    }

    void onSent(int length) {
        sent += length;
    }

    /** The window or the pacer has delayed a packet. */
    void onLimited() {
        limitedAt = sent;
    }

    /**
     * Processes the counts of an echo. Returns false if the echo is out of order, or matches no ping of this stream.
     */
    boolean onEcho(long sentBefore, long receivedBefore, long roundTripNs, long heldNs, long nowNs) {
        if (sentBefore <= echoed || sentBefore > sent || roundTripNs < 0) {
            return false;
        }
        boolean wasLimited = limitedAt >= echoed;
        queueDelay.add(roundTripNs, heldNs, wasLimited, nowNs);
        if (echoed > 0) { // the receiver counts from the first ping on
            long offered = sentBefore - echoed;
            long counted = surplus + Math.max(0, receivedBefore - receivedBytes);
            long arrived = Math.min(offered, counted);
            surplus = Math.min(counted - arrived, PeerDriver.WINDOW_MAX); // duplicates must not hide loss for long
            if (echoed >= decreasedAt) { // bytes sent before a decrease say nothing about its effect
                adjust(offered, arrived, wasLimited, nowNs);
            }
        }
        echoed = sentBefore;
        receivedBytes = receivedBefore;
        return true;
    }

    private void adjust(long offered, long arrived, boolean wasLimited, long nowNs) {
        long lost = offered - arrived;
        excessLoss = Math.max(0, excessLoss + lost - offered * RANDOM_LOSS_MAX);
        if (excessLoss > EXCESS_DATAGRAMS_MAX * datagramLength || (lost > 0 && queueDelay.hasStandingQueue(nowNs))) {
            double kept = Math.max(1 - DECREASE_MAX, (1 - DECREASE) * arrived / offered);
            bytes = Math.max(DATAGRAMS_MIN * datagramLength, Math.min(bytes, PeerDriver.WINDOW_MAX) * kept);
            decreasedAt = sent;
            excessLoss = 0;
        } else if (wasLimited) {
            double growth = decreasedAt == 0 ? 1 : GROWTH;
            double perByte = datagramLength / bytes + (queueDelay.isLate() ? 0 : growth);
            bytes = Math.min(BYTES_MAX, bytes + arrived * perByte);
        }
    }
}
