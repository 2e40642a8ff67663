package io.stele.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.stele.client.internal.dial.Connector;
import io.stele.transport.dial.DialerContext;
import java.lang.reflect.Field;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class SpinLimitTest {
    @Test
    void shouldPassTheLimitToTheNetworkThreads() throws ReflectiveOperationException {
        Field replyWaitNs = DialerContext.class.getDeclaredField("replyWaitNs");
        replyWaitNs.setAccessible(true);
        for (long limitNs : new long[] {0, 250_000}) {
            DialerContext sockets = new DialerContext().replyWaitNs(1);
            Connector.create(
                            new ClientContext().spinLimit(Duration.ofNanos(limitNs)).settings,
                            sockets,
                            null,
                            error -> {})
                    .close();
            assertEquals(limitNs, replyWaitNs.getLong(sockets));
        }
    }

    @Test
    void shouldRefuseANegativeLimit() {
        assertThrows(IllegalArgumentException.class, () -> new ClientContext().spinLimit(Duration.ofNanos(-1)));
    }
}
