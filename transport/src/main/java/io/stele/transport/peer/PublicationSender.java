package io.stele.transport.peer;

import io.aeron.driver.NetworkPublication;
import io.stele.transport.platform.AeronSend;

/**
 * Sends what a publication has ready, without a duty cycle of the whole driver for each datagram. Such a cycle also
 * runs the receiver and the conductor, and costs more than the datagram's share of a batched system call.
 * Call it on the driver's thread, between its duty cycles.
 */
final class PublicationSender {
    /** Bounds how long the driver's other streams wait: a few batches. */
    private static final int DATAGRAMS_MAX = 4 * DatagramWriter.BATCH_COUNT_MAX;

    private PublicationSender() {}

    /** Returns false if more may be ready. Flow control applies as in the driver's own cycle. */
    static boolean drain(NetworkPublication publication, long nowNs) {
        return AeronSend.INSTANCE.drain(publication, DATAGRAMS_MAX, nowNs);
    }
}
