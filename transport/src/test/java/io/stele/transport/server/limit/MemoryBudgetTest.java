package io.stele.transport.server.limit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.harness.Program;
import io.stele.transport.server.limit.MemoryBudget.Use;
import java.io.BufferedReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class MemoryBudgetTest {
    private static final long MIB = 1024 * 1024;

    /** The ingress ring, and the node's event log and reply encoders. */
    private static final long NODE_BUFFER_BYTES = 32 * MIB;

    /** The JVM's own memory, the threads' stacks and the key index. */
    private static final long OTHER_BYTES = 100 * MIB;

    @Test
    void shouldFitAllLimitsIntoTheMemoryAtAnyNumberOfCores() throws Exception {
        List<Long> sizes = LongStream.concat(
                        LongStream.range(512, 3072),
                        LongStream.rangeClosed(3, 64).map(gib -> gib << 10))
                .boxed()
                .toList();
        List<Long> limits = limitsOfLauncher("direct", sizes);
        List<Long> heaps = limitsOfLauncher("heap", sizes);
        for (int i = 0; i < sizes.size(); i++) {
            long memory = sizes.get(i) * MIB;
            long direct = limits.get(i) * MIB;
            MemoryBudget budget = new MemoryBudget(direct);
            assertTrue(direct + heaps.get(i) * MIB + OTHER_BYTES <= memory, sizes.get(i) + " MiB");
            assertTrue(heaps.get(i) >= sizes.get(i) / 4, sizes.get(i) + " MiB");
            assertTrue(budget.shareBytes() >= 8 * MIB, sizes.get(i) + " MiB");
            for (int cores = 1; cores <= 256; cores++) {
                long fixed = NODE_BUFFER_BYTES + budget.gatewayThreadCount(cores) * MemoryBudget.THREAD_BYTES;
                assertTrue(fixed + budget.limitsBytes() <= direct, sizes.get(i) + " MiB, " + cores + " cores");
            }
        }
    }

    /** Runs the lines of the launcher that compute the limit. Sizes are in MiB. */
    private static List<Long> limitsOfLauncher(String name, List<Long> sizes) throws Exception {
        String formula = Files.readAllLines(Path.of("../bin/stele")).stream()
                .map(String::strip)
                .filter(line -> line.startsWith("heap=") || line.startsWith("direct="))
                .collect(Collectors.joining("\n"));
        List<String> command =
                new ArrayList<>(List.of("-c", "for memory; do\n" + formula + "\necho $" + name + "; done", "-"));
        sizes.forEach(size -> command.add(size.toString()));
        try (BufferedReader output = Program.of("bash").builder(command).start().inputReader()) {
            return output.lines().map(Long::valueOf).toList();
        }
    }

    /** However the uses grow in turn, they stop before their sum exceeds the budget. */
    @Test
    void shouldOverdrawOnlyUsesBeyondTheirShare() {
        List<Use> uses = List.of(Use.values());
        for (int seed = 0; seed < 200; seed++) {
            Random random = new Random(seed);
            MemoryBudget budget = new MemoryBudget((200 + random.nextInt(2000)) * MIB);
            long total = 0;
            for (int step = 0; step < 3000; step++) {
                MemoryAccount account = budget.account(uses.get(random.nextInt(uses.size())));
                long length =
                        random.nextInt(4) == 0 ? -random.nextLong(account.bytes() / 50 + 1) : random.nextLong(8 * MIB);
                account.add(length);
                if (account.isOverdrawn()) {
                    assertTrue(account.bytes() > account.shareBytes(), "seed " + seed);
                    account.add(-length);
                } else {
                    total += length;
                }
                assertTrue(total + 2 * budget.shareBytes() <= budget.limitsBytes(), "seed " + seed);
            }
        }
    }

    /** The sizes are those that the manual promises. */
    @ParameterizedTest
    @CsvSource({"204, 48", "563, 192", "1126, 192", "2048, 192"})
    void shouldHoldTheLongestRevisionBesideFullShares(long mib, long revisionMib) {
        MemoryBudget budget = new MemoryBudget(mib * MIB);
        for (Use use : Use.values()) {
            budget.account(use).add(budget.shareBytes());
        }
        budget.account(Use.WATCH_REVISIONS).add(budget.revisionBytesMax());
        assertFalse(budget.account(Use.WATCH_REVISIONS).isOverdrawn());
        assertEquals(revisionMib * MIB, budget.revisionBytesMax());
    }
}
