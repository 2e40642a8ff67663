package io.stele.transport.peer;

import io.aeron.driver.RetransmitSender;
import java.nio.ByteBuffer;
import java.util.function.Predicate;
import org.agrona.DirectBuffer;

/**
 * Decides when the data of one BULK stream leaves for one {@link BulkReceiver}. In each duty cycle the {@link Resender}
 * goes first, then new data, then the {@link Pinger}. The {@link Pacer} admits each packet of data. Used by the
 * driver's thread only, which supplies the time.
 */
final class BulkSender {
    static final long NO_DEADLINE = Long.MAX_VALUE;

    private final Predicate<ByteBuffer> socket;
    private final Pacer pacer;
    private final Pinger pinger;
    private final Resender resender;

    /**
     * @param publication offers the packets of a range to {@link #send}, until one is refused
     * @param socket sends a packet; false if it is to be offered again
     */
    BulkSender(
            int sessionId, int datagramLength, RetransmitSender publication, Predicate<ByteBuffer> socket, long nowNs) {
        this.socket = socket;
        QueueDelay queueDelay = new QueueDelay();
        CongestionWindow window = new CongestionWindow(datagramLength, queueDelay);
        pacer = new Pacer(window, queueDelay, nowNs);
        pinger = new Pinger(sessionId, window, queueDelay, socket);
        resender = new Resender(publication, window);
    }

    /** Sends the waiting retransmissions that the pacer admits. New data may follow. */
    void resend() {
        resender.resend();
    }

    /** Sends a packet of data; false if it is to be offered again. */
    boolean send(ByteBuffer packet, int termOffset, long nowNs) {
        int length = packet.remaining();
        if (!resender.blocksPacket() && pacer.admits(nowNs) && socket.test(packet)) {
            pacer.onSent(length);
            return true;
        }
        resender.onRefused(termOffset);
        return false;
    }

    /**
     * Call after the data of a duty cycle. Sends a ping if one is due, and returns the time until the next deadline.
     */
    long endCycle(long nowNs) {
        long pingDelayNs = pinger.pingIfDue(pacer.awaitsCredit(), resender.bytesAtResend(), nowNs);
        return Math.min(pingDelayNs, pacer.endCycle(nowNs));
    }

    void onNak(int termId, int termOffset, int length) {
        resender.onNak(termId, termOffset, length);
    }

    /** @param emptyNs when the socket was last found empty */
    void onEcho(DirectBuffer echo, long emptyNs, long nowNs) {
        if (pinger.onEcho(echo, emptyNs, nowNs)) {
            resender.onEcho();
        }
    }
}
