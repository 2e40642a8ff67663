package io.stele.ctl.keys;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.client.Bytes;
import io.stele.client.PutOptions;
import io.stele.client.SteleException;
import io.stele.ctl.Ctl;
import io.stele.ctl.command.CliContext;
import io.stele.ctl.text.CliException;
import io.stele.ctl.text.Console;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

final class UndeleteCommandTest {
    @RegisterExtension
    static final Ctl CTL = new Ctl();

    @Test
    @Tag("slow")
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
                "skipped a/2: its lease " + Long.toHexString(ended) + " has ended\nput back 598 keys from revision "
                        + revision + "; left 1 that exist; skipped 1 whose lease has ended\n",
                CTL.run(0, "undelete a/ --rev=" + revision));
        assertEquals("old\n", CTL.run(0, "get a/599 --print-value-only"));
        assertEquals("new\n", CTL.run(0, "get a/3 --print-value-only"));
        assertEquals("", CTL.run(0, "get b") + CTL.run(0, "get a/2"));
        assertEquals(
                List.of(Bytes.of("a/1")), CTL.client().timeToLive(kept, true).keys());
    }

    @Test
    @Tag("slow")
    void shouldPutBackTheLongestValuesThatCanBePut() {
        int length = 1536 * 1024;
        while (!fits("a/0", length)) {
            length--;
        }
        String value = "v".repeat(length);
        long lease = CTL.client().grant(1000).leaseId();
        for (int i = 0; i < 8; i++) {
            put("a/" + i, value, 0);
        }
        CTL.client()
                .put(
                        Bytes.of("a/7"),
                        Bytes.EMPTY,
                        PutOptions.DEFAULT.withLease(lease).withIgnoreValue());
        long revision = put("a/short", "old", 0);
        CTL.run(0, "del --prefix a/");
        put("a/1", "new", 0);

        assertTrue(CTL.run(0, "undelete a/ --rev=" + revision).contains("put back 8 keys"));
        assertEquals(value + "\n", CTL.run(0, "get a/7 --print-value-only"));
        assertEquals("new\n", CTL.run(0, "get a/1 --print-value-only"));
        assertEquals(
                List.of(Bytes.of("a/7")), CTL.client().timeToLive(lease, true).keys());
    }

    @Test
    void shouldKeepWithinTheDestinationsLimitsAndNameAKeyThatExceedsThem() {
        for (int i = 0; i < 40; i++) {
            put("a/" + i, "v".repeat(i == 20 ? 70_000 : 10), 0);
        }
        Ctl strict = new Ctl("--max-txn-ops=4", "--max-request-bytes=65536");
        try {
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            CliContext context = new CliContext(
                    Map.of(),
                    new Console(InputStream.nullInputStream(), out, out),
                    (endpoints, security, dial, command, isNumbered) ->
                            (endpoints.contains("strict:1") ? strict : CTL).connection(),
                    ns -> {});

            assertEquals(CliException.ERROR, Ctl.run(List.of("undelete", "a/", "strict:1"), context));
            assertTrue(out.toString(UTF_8).contains("skipped a/20: its value of 70000 bytes"), out.toString(UTF_8));
            assertTrue(out.toString(UTF_8).contains("put back 39 keys"));
        } finally {
            strict.discard();
        }
    }

    private static boolean fits(String key, int length) {
        try {
            put(key, "v".repeat(length), 0);
            return true;
        } catch (SteleException e) {
            assertTrue(e.getMessage().contains("too large"), e.getMessage());
            return false;
        }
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
