package io.stele.client.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class UndeleteCommandTest {
    private final FakeStore store = new FakeStore();
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();

    @Test
    void shouldPutBackOnlyWhatIsMissingAndStillLeased() {
        long kept = store.leaseGrant(100).id();
        long ended = store.leaseGrant(100).id();
        for (int i = 0; i < 600; i++) {
            put("a/" + i, "old", i == 1 ? kept : i == 2 ? ended : 0);
        }
        long revision = put("b", "outside", 0);
        store.delete(new Operation.Delete("a", "c", false));
        store.leaseRevoke(ended);
        put("a/3", "new", 0);

        assertEquals(
                "put back 598 keys from revision " + revision
                        + "; left 1 that exist; skipped 1 whose lease has ended\n",
                run(0, "undelete", "a/", "--rev=" + revision));
        assertEquals("old\n", run(0, "get", "a/599", "--print-value-only"));
        assertEquals("new\n", run(0, "get", "a/3", "--print-value-only"));
        assertEquals("", run(0, "get", "b") + run(0, "get", "a/2"));
        assertEquals(List.of("a/1"), store.leaseTimeToLive(kept, true).keys());
    }

    @Test
    void shouldChangeNothingInADryRun() {
        put("a/1", "old", 0);
        long revision = put("a/2", "old", 0);
        store.delete(new Operation.Delete("a/2", "", false));

        assertTrue(run(0, "undelete", "a/", "--rev=" + revision, "--dry-run").startsWith("a/2\nwould put back 1 keys"));
        assertEquals("", run(0, "get", "a/2"));
    }

    @Test
    void shouldAskForARevision() {
        assertTrue(run(CliException.BAD_ARGUMENTS, "undelete", "a/").contains("needs --rev"));
    }

    private long put(String key, String value, long lease) {
        return store.put(new Operation.Put(key, value, lease, false, false, false))
                .header()
                .revision();
    }

    private String run(int exitCode, String... words) {
        out.reset();
        Console console = new Console(new ByteArrayInputStream(new byte[0]), out, out);
        Store.Connector stores = (endpoints, security, dial, command, isNumbered) -> store;
        int found = Cli.run(List.of(words), new CliContext(Map.of(), console, stores, ns -> {}));
        assertEquals(exitCode, found, () -> out.toString(UTF_8));
        return out.toString(UTF_8);
    }
}
