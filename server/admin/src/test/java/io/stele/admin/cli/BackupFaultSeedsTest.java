package io.stele.admin.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.admin.cli.BackedUpMember.Outcome;
import io.stele.admin.cli.FaultyStore.Fault;
import io.stele.backup.restore.Times;
import io.stele.harness.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import org.agrona.IoUtil;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs a member's backup and every {@code stele backup} command against a destination that fails in every way short of
 * changing a byte. A passing fault never yields a shorter restore, a false "healthy" or unbounded writes.
 */
final class BackupFaultSeedsTest {
    private static final long MINUTE_MS = TimeUnit.MINUTES.toMillis(1);
    private static final List<Fault> FAULTS = List.of(Fault.values()).subList(1, Fault.values().length);

    /** Words with which a command blames the backup, or suggests settling for less. */
    private static final Pattern BLAME =
            Pattern.compile("--to-index|(?<!backup) is damaged|truncated|missing|gap|no snapshot"
                    + "|no backup|ignoring|failed verification");

    @TempDir
    private Path root;

    @AutoClose
    private BackedUpMember member;

    private int outputCount;

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void shouldOutlastFaults(long seed) throws IOException {
        member = new BackedUpMember(root, seed);
        member.isEncrypted = member.random.nextBoolean();
        member.isCompressed = member.random.nextBoolean();
        member.snapshotIntervalMs = member.random.nextBoolean() ? 2 * MINUTE_MS : member.snapshotIntervalMs;
        member.retentionMs = member.random.nextBoolean() ? 6 * MINUTE_MS : 0;
        member.fault = FAULTS.get((int) (seed % FAULTS.size())); // from the first request on
        member.start();
        runAgent();
        runCommands();
    }

    static LongStream seeds() {
        return LongStream.range(
                Long.getLong("stele.backup.firstSeed", 0), Long.getLong("stele.backup.seeds", Tier.count(1, 14)));
    }

    private void runAgent() throws IOException {
        List<Fault> order = new ArrayList<>(FAULTS);
        Collections.shuffle(order, member.random);
        order.add(0, member.fault);
        member.write(40, 2000);
        for (Fault fault : order.subList(0, 5)) {
            member.fault = fault;
            endure(fault);
            if (member.random.nextInt(4) == 0) {
                member.restart();
            }
        }
        member.fault = Fault.NONE;
        assertTrue(member.runUntilHealthy(30 * MINUTE_MS), () -> "it does not recover: " + member.status());
        assertEquals(member.revision(), member.restorableRevision());
    }

    private void endure(Fault fault) throws IOException {
        long beginMs = member.nowMs();
        int snapshotCount = member.link.snapshotCount;
        long errorCount = member.status().errorCount();
        for (int step = 2 + member.random.nextInt(6); step > 0; step--) {
            member.write(member.random.nextInt(4), 300);
            member.run(20_000);
            assertEquals(0, member.status().damagedCount(), () -> fault + " is taken for damage");
            assertEquals(0, member.status().gapCount(), () -> fault + " leaves a gap");
            if (member.isHealthy()) {
                assertEquals(member.revision(), member.restorableRevision(), () -> "healthy under " + fault);
            }
        }
        long routineCount = (member.nowMs() - beginMs)
                / Math.min(member.snapshotIntervalMs, member.retentionMs == 0 ? Long.MAX_VALUE : member.retentionMs);
        assertTrue(member.link.snapshotCount - snapshotCount <= routineCount + 2, () -> "snapshots under " + fault);
        assertTrue(member.files(".partial").size() <= 16, () -> "partial files under " + fault);
        switch (fault) {
            case DOWN, APPEND_ONLY -> assertFalse(member.isHealthy(), () -> "healthy under " + fault);
            case ARCHIVING ->
                assertTrue(member.status().verifiedTimeMs() > 0 || !member.isHealthy(), "never read back");
            case SLOW -> {
                assertTrue(member.runUntilHealthy(30 * MINUTE_MS), () -> "too slow: " + member.status());
                assertTrue(member.status().errorCount() - errorCount <= 1, "a slow link is taken for a failing one");
            }
            default -> {}
        }
    }

    private void runCommands() throws IOException {
        String workDirectory = "--work-dir=" + root;
        String bump = "--bump-revision=1000000000"; // the default depends on the clock
        String time = "--to-time=" + Times.format(member.nowMs());
        List<List<String>> commands = new ArrayList<>(List.of(
                List.of("list"),
                List.of("verify", workDirectory),
                List.of("deletions", workDirectory),
                List.of("extract", "OUTPUT"),
                List.of("restore", bump, "--data-dir", "OUTPUT")));
        if (member.isEncrypted) {
            commands.add(List.of("key", "status", member.keyFile.toString()));
        }
        member.run(30_000);
        commands.add(List.of("restore", time, bump, "--data-dir", "OUTPUT"));
        for (List<String> command : commands) {
            compare(command);
        }
        pruneAnOldTimeline();
    }

    /** Under faults a command prints what it prints without them, or fails and says to run it again. */
    private void compare(List<String> command) throws IOException {
        Outcome expected = run(elapsedMs -> Fault.NONE, command);
        assertEquals(0, expected.exitCode(), expected::toString);
        for (int i = 0; i < 3; i++) {
            Fault fault = FAULTS.get(member.random.nextInt(FAULTS.size()));
            long fromMs = member.random.nextInt(1 << member.random.nextInt(11));
            long lastsMs =
                    member.random.nextBoolean() ? member.random.nextInt(4 * (int) MINUTE_MS) : Long.MAX_VALUE / 2;
            Outcome outcome = run(ms -> ms >= fromMs && ms < fromMs + lastsMs ? fault : Fault.NONE, command);
            String what = command + " under " + fault + " from " + fromMs + " for " + lastsMs + " ms: " + outcome;
            assertFalse(BLAME.matcher(outcome.err()).find(), what);
            if (outcome.exitCode() == 0) {
                assertEquals(expected.out(), outcome.out(), what);
            } else {
                assertTrue(outcome.err().contains("run the command again"), what);
                assertTrue(fault == Fault.ARCHIVING || fault == Fault.DENYING || lastsMs > 5 * MINUTE_MS, what);
            }
        }
    }

    private Outcome run(LongFunction<Fault> faults, List<String> command) throws IOException {
        Path output = root.resolve("output-" + outputCount++);
        Outcome outcome = member.command(
                faults,
                command.stream()
                        .map(word -> word.replace("OUTPUT", output.toString()))
                        .toList());
        assertTrue(outcome.exitCode() == 0 || !Files.exists(output), "a failed command leaves nothing");
        IoUtil.delete(output.toFile(), false);
        // The IDs of a restored single member are random.
        String out =
                outcome.out().replace(output.toString(), "OUTPUT").replaceAll("member \\w+ of cluster \\w+", "IDS");
        return new Outcome(outcome.exitCode(), out, outcome.err());
    }

    /** However often a prune fails, it deletes the old timeline in the end, and nothing of the newest. */
    private void pruneAnOldTimeline() throws IOException {
        List<Path> old = member.files("");
        member.dataDirectory = Files.move(member.dataDirectory, root.resolve("moved"));
        member.restart();
        assertTrue(member.runUntilHealthy(MINUTE_MS));
        List<Path> kept = new ArrayList<>(member.files(""));
        kept.removeAll(old);
        List<String> prune = List.of("prune", "--older-than=1h", "--yes");
        for (Fault fault : FAULTS) {
            Outcome outcome = member.command(ms -> ms > 20 ? fault : Fault.NONE, prune);
            assertTrue(outcome.exitCode() == 0 || outcome.err().contains("run the command again"), outcome::toString);
            assertTrue(member.files("").containsAll(kept), fault::toString);
        }
        assertEquals(0, member.command(ms -> Fault.NONE, prune).exitCode());
        assertEquals(kept, member.files(""));
        assertEquals(member.revision(), member.restorableRevision());
    }
}
