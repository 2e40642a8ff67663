package io.stele.transport.platform;

import io.aeron.driver.NetworkPublication;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import org.agrona.LangUtil;

/** Aeron's package-private {@code NetworkPublication.send}, for which it has no public equivalent. */
public record AeronSend(MethodHandle method) {
    public static final AeronSend INSTANCE = find("send");

    static AeronSend find(String name) {
        try {
            return new AeronSend(MethodHandles.privateLookupIn(NetworkPublication.class, MethodHandles.lookup())
                    .findVirtual(NetworkPublication.class, name, MethodType.methodType(int.class, long.class)));
        } catch (ReflectiveOperationException | SecurityException e) {
            System.getLogger(AeronSend.class.getName())
                    .log(
                            System.Logger.Level.WARNING,
                            "sending one peer datagram per cycle of Aeron's driver, which is slower: " + e);
            return new AeronSend(null);
        }
    }

    /**
     * Sends up to {@code datagramsMax} datagrams that the publication has ready. Returns false if more may be ready,
     * and always without the method, so that the caller runs the driver's public duty cycle again.
     */
    public boolean drain(NetworkPublication publication, int datagramsMax, long nowNs) {
        try {
            for (int i = 0; method != null && i < datagramsMax; i++) {
                if ((int) method.invokeExact(publication, nowNs) == 0) {
                    return true;
                }
            }
        } catch (Throwable e) {
            LangUtil.rethrowUnchecked(e);
        }
        return false;
    }
}
