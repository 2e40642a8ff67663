package io.stele.transport.peer;

import io.aeron.protocol.StatusMessageFlyweight;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;

/**
 * Collects the packets that are due to one peer in one datagram. Used by the driver's thread only.
 *
 * <p>Every 100 ms, Aeron repeats the heartbeat of each idle stream and the status message of each incoming one. Such a
 * repeat only keeps the stream alive, so it waits to share a datagram with other packets. Any other packet leaves at
 * once.
 *
 * <p>A follower learns that its leader's process has ended when the leader's host refuses a datagram. So the wait is
 * also counted from the last datagram with new content. A repeat then leaves soon after the two members have stopped
 * exchanging messages.
 */
final class DatagramBundle {
    /** Longer than the interval of Raft's heartbeats, and shorter than that of the repeats. */
    static final long WAIT_NS_MAX = TimeUnit.MILLISECONDS.toNanos(75);

    /** A later repeat does not wait: the driver is running too rarely, and the stream is close to its timeout. */
    static final long REPEAT_INTERVAL_NS_MAX = TimeUnit.MILLISECONDS.toNanos(200);

    /** Sends a datagram's payload; false if it is to be offered again. */
    @FunctionalInterface
    interface Outlet {
        boolean send(ByteBuffer payload, int at, int length);
    }

    private final Outlet outlet;
    private final ByteBuffer payload;
    private final byte[] scratch = new byte[StatusMessageFlyweight.HEADER_LENGTH];

    /** For each stream kind, a heartbeat and a status message. */
    private final Latest[] latest = new Latest[2 * StreamKind.values().length];

    private int length;

    /** Whether the last datagram held a packet that was no repeat, and when it left. */
    private boolean hasSentNews;

    private long newsNs;

    DatagramBundle(int payloadLengthMax, Outlet outlet) {
        this.outlet = outlet;
        payload = ByteBuffer.allocate(payloadLengthMax);
        Arrays.setAll(latest, i -> new Latest());
    }

    /** Adds a packet that leaves with the next {@link #flush} at the latest; false if it is to be offered again. */
    boolean add(DirectBuffer packet) {
        if (length + packet.capacity() > payload.capacity() && !send()) {
            return false;
        }
        packet.getBytes(0, payload.array(), length, packet.capacity());
        length += packet.capacity();
        return true;
    }

    /** Takes a heartbeat or a status message if it is a repeat that can wait. Otherwise the caller must send it. */
    boolean defer(StreamKind streamKind, DirectBuffer packet, long nowNs) {
        int packetLength = packet.capacity();
        Latest slot = latest[2 * streamKind.code() + (AeronFrames.isHeartbeat(packet) ? 0 : 1)];
        packet.getBytes(0, scratch, 0, packetLength);
        boolean isRepeat = nowNs - slot.seenNs < REPEAT_INTERVAL_NS_MAX
                && Arrays.equals(scratch, 0, packetLength, slot.bytes, 0, slot.length);
        if (!slot.isWaiting) {
            slot.deferredNs = nowNs;
        }
        System.arraycopy(scratch, 0, slot.bytes, 0, packetLength);
        slot.length = packetLength;
        slot.seenNs = nowNs;
        slot.isWaiting = isRepeat;
        return isRepeat;
    }

    /** Sends the added packets, and the repeats that fit in or have waited long enough. */
    void flush(long nowNs) {
        boolean isTaken = true;
        if (length > 0) {
            hasSentNews = true;
            newsNs = nowNs;
            isTaken = send();
        }
        for (int i = 0; isTaken && i < latest.length; i++) {
            if (latest[i].isWaiting && isDue(latest[i], nowNs)) {
                hasSentNews = false;
                isTaken = send();
            }
        }
    }

    private boolean isDue(Latest slot, long nowNs) {
        return nowNs - slot.deferredNs >= WAIT_NS_MAX || (hasSentNews && nowNs - newsNs >= WAIT_NS_MAX);
    }

    private boolean send() {
        for (Latest slot : latest) {
            if (slot.isWaiting && length + slot.length <= payload.capacity()) {
                System.arraycopy(slot.bytes, 0, payload.array(), length, slot.length);
                length += slot.length;
                slot.isWaiting = false;
            }
        }
        if (outlet.send(payload, 0, length)) {
            length = 0;
        }
        return length == 0;
    }

    private static final class Latest {
        private final byte[] bytes = new byte[StatusMessageFlyweight.HEADER_LENGTH];
        private int length;
        private long seenNs;
        private long deferredNs;
        private boolean isWaiting;
    }
}
