package io.stele.ctl.keys;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.ctl.Ctl;
import io.stele.ctl.command.CliContext;
import io.stele.ctl.command.Connection;
import io.stele.ctl.text.CliException;
import io.stele.ctl.text.Console;
import io.stele.ctl.text.GoNumber;
import io.stele.ctl.text.Octets;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("slow")
final class LeaseCommandsTest {
    @RegisterExtension
    static final Ctl CTL = new Ctl();

    private static final long TIMEOUT_NS = 2_000_000_000L;

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    private int keepAlive(long leaseId, CliContext.Pause pause) {
        Console console = new Console(new ByteArrayInputStream(new byte[0]), out, err);
        List<String> words = List.of("lease", "keep-alive", GoNumber.hex16(leaseId));
        return Ctl.run(
                words,
                new CliContext(
                        Map.of(),
                        console,
                        (endpoints, security, dial, command, isNumbered) -> new Connection(
                                List.of(CTL.server().endpoint(0)), security, TIMEOUT_NS, TIMEOUT_NS, false),
                        pause));
    }

    @Test
    void shouldKeepRenewingAfterAnOutage() {
        long leaseId = CTL.client().grant(100).leaseId();
        Iterator<Runnable> meanwhile = List.<Runnable>of(
                        () -> CTL.server().stop(0),
                        CTL.server()::restartStopped,
                        () -> CTL.client().revoke(leaseId))
                .iterator();
        assertEquals(0, keepAlive(leaseId, ns -> meanwhile.next().run()));
        String name = "lease " + GoNumber.hex16(leaseId);
        String renewed = name + " keepalived with TTL(100)\n";
        assertEquals(renewed + renewed + name + " expired or revoked.\n", Octets.of(out.toByteArray()));
        assertEquals("", Octets.of(err.toByteArray()));
    }

    @Test
    void shouldFailIfTheFirstRenewalFindsNoServer() {
        long leaseId = CTL.client().grant(100).leaseId();
        CTL.server().stop(0);
        assertEquals(CliException.BAD_CONNECTION, keepAlive(leaseId, ns -> {}));
        CTL.discard();
        assertTrue(Octets.of(err.toByteArray()).startsWith("Error: cannot connect to "));
    }
}
