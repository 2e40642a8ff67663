package io.stele.client.cli.keys;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.client.Bytes;
import io.stele.client.PutOptions;
import io.stele.client.cli.Ctl;
import io.stele.client.cli.text.CliException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

final class UndeleteCommandTest {
    @RegisterExtension
    static final Ctl CTL = new Ctl();

    @Test
    void shouldPutBackOnlyWhatIsMissingAndStillLeased() {
        long kept = CTL.client().grant(1000).leaseId();
        long ended = CTL.client().grant(1000).leaseId();
        for (int i = 0; i < 600; i++) {
            put("a/" + i, "old", i == 1 ? kept : i == 2 ? ended : 0);
        }
        long revision = put("b", "outside", 0);
        CTL.run(0, "del --range a c");
        CTL.client().revoke(ended);
        put("a/3", "new", 0);

        assertEquals(
                "put back 598 keys from revision " + revision
                        + "; left 1 that exist; skipped 1 whose lease has ended\n",
                CTL.run(0, "undelete a/ --rev=" + revision));
        assertEquals("old\n", CTL.run(0, "get a/599 --print-value-only"));
        assertEquals("new\n", CTL.run(0, "get a/3 --print-value-only"));
        assertEquals("", CTL.run(0, "get b") + CTL.run(0, "get a/2"));
        assertEquals(
                List.of(Bytes.of("a/1")), CTL.client().timeToLive(kept, true).keys());
    }

    @Test
    void shouldChangeNothingInADryRun() {
        put("a/1", "old", 0);
        long revision = put("a/2", "old", 0);
        CTL.client().delete("a/2");

        assertTrue(CTL.run(0, "undelete a/ --dry-run --rev=" + revision).startsWith("a/2\nwould put back 1 keys"));
        assertEquals("", CTL.run(0, "get a/2"));
    }

    @Test
    void shouldAskForARevision() {
        assertTrue(CTL.run(CliException.BAD_ARGUMENTS, "undelete a/").contains("needs --rev"));
    }

    private static long put(String key, String value, long lease) {
        return CTL.client()
                .put(Bytes.of(key), Bytes.of(value), PutOptions.DEFAULT.withLease(lease))
                .header()
                .revision();
    }
}
