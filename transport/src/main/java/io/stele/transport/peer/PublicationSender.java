package io.stele.transport.peer;

import io.aeron.driver.NetworkPublication;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import org.agrona.LangUtil;

/**
 * Sends what a publication has ready, without a duty cycle of the whole driver for each datagram. Such a cycle also
 * runs the receiver and the conductor, and costs more than the datagram's share of a batched system call. Aeron has no
 * public method for this. Call it on the driver's thread, between its duty cycles.
 */
final class PublicationSender {
    /** Bounds how long the driver's other streams wait: a few batches. */
    private static final int DATAGRAMS_MAX = 4 * DatagramWriter.BATCH_COUNT_MAX;

    private static final MethodHandle SEND = findSend();

    private PublicationSender() {}

    private static MethodHandle findSend() {
        try {
            return MethodHandles.privateLookupIn(NetworkPublication.class, MethodHandles.lookup())
                    .findVirtual(NetworkPublication.class, "send", MethodType.methodType(int.class, long.class));
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("this version of Aeron has no NetworkPublication.send(long)", e);
        }
    }

    /** Returns false if more may be ready. Flow control applies as in the driver's own cycle. */
    static boolean drain(NetworkPublication publication, long nowNs) {
        try {
            for (int i = 0; i < DATAGRAMS_MAX; i++) {
                if ((int) SEND.invokeExact(publication, nowNs) == 0) {
                    return true;
                }
            }
        } catch (Throwable e) {
            LangUtil.rethrowUnchecked(e);
        }
        return false;
    }
}
