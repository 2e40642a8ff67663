package io.stele.ctl.keys;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.client.Bytes;
import io.stele.client.GetOptions;
import io.stele.ctl.Ctl;
import io.stele.ctl.command.CliContext;
import io.stele.ctl.command.Connection;
import io.stele.ctl.text.Console;
import io.stele.ctl.text.Octets;
import io.stele.ctl.text.Words;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

final class MirrorCommandTest {
    @RegisterExtension
    static final Ctl SOURCE = new Ctl();

    @RegisterExtension
    static final Ctl DESTINATION = new Ctl("--max-request-bytes=8192");

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final Semaphore reports = new Semaphore(0);
    private final AtomicLong waitedNs = new AtomicLong();

    /** The progress thread sleeps until the test asks for a report. */
    private void pause(long ns) {
        if (ns < 1_000_000_000L) {
            waitedNs.addAndGet(ns);
        } else {
            reports.acquireUninterruptibly();
        }
    }

    private int run(String flags) {
        Console console = new Console(InputStream.nullInputStream(), out, out);
        List<String> words = Words.split("make-mirror " + DESTINATION.server().endpoint(0)
                + " --dial-timeout=1m --command-timeout=1m --endpoints="
                + SOURCE.server().endpoint(0) + " " + flags);
        return Ctl.run(words, new CliContext(Map.of(), console, Connection::new, this::pause));
    }

    /** Mirrors until the condition holds, and then ends the command with a value that the destination refuses. */
    private void mirror(String flags, BooleanSupplier condition) {
        CompletableFuture<Integer> exitCode =
                CompletableFuture.supplyAsync(() -> run(flags), task -> new Thread(task).start());
        while (!condition.getAsBoolean()) {
            assertFalse(exitCode.isDone(), this::output);
            LockSupport.parkNanos(1_000_000);
        }
        SOURCE.client().put("a/last", "v".repeat(10_000));
        assertEquals(1, exitCode.join());
        assertTrue(output().endsWith("Error: etcdserver: request is too large\n"), output());
        SOURCE.client().delete("a/last");
    }

    private String output() {
        return Octets.of(out.toByteArray());
    }

    private static String copy() {
        return DESTINATION.client().get(Bytes.EMPTY, GetOptions.DEFAULT.withPrefix()).pairs().stream()
                .map(pair -> pair.key() + "=" + pair.value())
                .collect(Collectors.joining(" "));
    }

    @Test
    void shouldCopyExistingKeys() {
        for (int i = 10; i < 40; i++) {
            SOURCE.client().put("a/" + i, "v" + i);
        }
        SOURCE.client().put("b", "other");
        long before = DESTINATION.revision();
        mirror("--prefix a/ --max-txn-ops 7", () -> copy().endsWith("a/39=v39"));
        assertEquals(30, copy().chars().filter(c -> c == '=').count());
        assertTrue(copy().startsWith("a/10=v10 a/11=v11 "));
        assertEquals(before + 5, DESTINATION.revision(), "in transactions of seven");
    }

    @Test
    void shouldApplyTheDestinationPrefix() {
        SOURCE.client().put("a/a/x", "1");
        mirror("--prefix a/ --dest-prefix b/", () -> !copy().isEmpty());
        assertEquals("b/a/x=1", copy());
        mirror("--prefix a/ --no-dest-prefix", () -> copy().contains(" "));
        assertEquals("a/x=1 b/a/x=1", copy());
    }

    @Test
    void shouldResumeFromARevision() {
        SOURCE.run(0, "shell", "put k 'not copied'\nput l 1\nput l 2\ndel l\nput m 3\n");
        long before = DESTINATION.revision();
        mirror("--rev " + (SOURCE.revision() - 3), () -> copy().contains("m="));
        assertEquals("m=3", copy());
        assertEquals(before + 4, DESTINATION.revision(), "each change is one there, too");
    }

    @Test
    void shouldReportACompactedRevision() {
        SOURCE.run(0, "shell", "put k 1\nput k 2\nput k 3\n");
        SOURCE.client().compact(SOURCE.revision(), false);
        assertEquals(1, run("--rev 2"));
        assertEquals("Error: etcdserver: mvcc: required revision has been compacted\n", output());
    }

    @Test
    @Tag("slow")
    void shouldWaitForAnUnreachableDestination() {
        SOURCE.client().put("k", "1");
        DESTINATION.server().stop(0);
        mirror("--dial-timeout=2s", () -> {
            if (waitedNs.get() == 0) {
                return false;
            }
            DESTINATION.server().restartStopped();
            return copy().equals("k=1");
        });
        assertEquals(0, waitedNs.get() % 500_000_000L);
    }

    @Test
    void shouldReportTheNumberOfCopiedKeys() {
        SOURCE.run(0, "shell", "put a 1\nput b 2\n");
        mirror("", () -> {
            if (!reports.hasQueuedThreads() || reports.availablePermits() > 0) {
                return false; // a report is under way
            }
            boolean isReported = output().endsWith("2\n");
            reports.release(isReported ? 0 : 1);
            return isReported;
        });
        assertEquals("a=1 b=2", copy());
    }

    @Test
    void shouldRefuseInvalidArguments() {
        assertEquals(128, run("there:2"));
        assertEquals(128, run("--dest-prefix x --no-dest-prefix"));
        assertEquals(128, run("--max-txn-ops 0"));
        assertEquals(
                3, output().lines().filter(line -> line.startsWith("Error: ")).count());
    }
}
