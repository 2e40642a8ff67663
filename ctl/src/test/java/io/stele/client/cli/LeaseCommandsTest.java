package io.stele.client.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class LeaseCommandsTest {
    private final FakeStore store = new FakeStore();
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    private int keepAlive(long leaseId, CliContext.Pause pause) {
        Console console = new Console(new ByteArrayInputStream(new byte[0]), out, err);
        List<String> words = List.of("lease", "keep-alive", GoNumber.hex16(leaseId));
        return Cli.run(
                words,
                new CliContext(Map.of(), console, (endpoints, security, dial, command, isNumbered) -> store, pause));
    }

    @Test
    void shouldKeepRenewingAfterAnOutage() {
        long leaseId = store.leaseGrant(100).id();
        Iterator<Runnable> meanwhile = List.<Runnable>of(
                        () -> store.absentCount = 2, () -> {}, () -> {}, () -> store.leaseRevoke(leaseId))
                .iterator();
        assertEquals(0, keepAlive(leaseId, ns -> meanwhile.next().run()));
        String name = "lease " + GoNumber.hex16(leaseId);
        String renewed = name + " keepalived with TTL(100)\n";
        assertEquals(renewed + renewed + name + " expired or revoked.\n", Octets.of(out.toByteArray()));
        assertEquals("", Octets.of(err.toByteArray()));
    }

    @Test
    void shouldFailIfTheFirstRenewalFindsNoServer() {
        long leaseId = store.leaseGrant(100).id();
        store.absentCount = 1;
        assertEquals(CliException.BAD_CONNECTION, keepAlive(leaseId, ns -> {}));
        assertEquals("Error: connection lost\n", Octets.of(err.toByteArray()));
    }
}
