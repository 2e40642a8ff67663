package io.stele.node.platform;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.util.Arrays;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(OS.LINUX)
final class ThreadSchedulingTest {
    private static final int SCHED_BATCH = 3;

    @Test
    void shouldFindTheCompilerThreads() throws Exception {
        assertFalse(ThreadScheduling.compilerThreads().isEmpty());
    }

    @Test
    void shouldPutACompilerBelowItsMemberAndNeverRaiseIt() throws Exception {
        int[] before = ThreadScheduling.read(0);
        assumeTrue(before != null, "this host does not allow the call");
        int nice = before[ThreadScheduling.NICE];
        FutureTask<List<Integer>> priorities = new FutureTask<>(() -> Stream.of(nice, nice, nice + 2, nice, 19)
                .map(memberNice -> {
                    ThreadScheduling.deferCompiler(0, memberNice);
                    return ThreadScheduling.read(0)[ThreadScheduling.NICE];
                })
                .toList());

        new Thread(priorities).start();

        assertEquals(
                Stream.of(nice + 5, nice + 5, nice + 7, nice + 7, 19)
                        .map(expected -> Math.min(expected, 19))
                        .toList(),
                priorities.get());
    }

    @Test
    void shouldLowerThePriorityOfTheCallingThreadOnly() throws Exception {
        int[] before = ThreadScheduling.read(0);
        assumeTrue(before != null, "this host does not allow the call");
        FutureTask<int[]> lowered = new FutureTask<>(() -> {
            ThreadScheduling.lowerPriority();
            return ThreadScheduling.read(0);
        });

        new Thread(lowered).start();

        int[] after = lowered.get();
        assertEquals(SCHED_BATCH, after[ThreadScheduling.POLICY]);
        assertTrue(after[ThreadScheduling.NICE] >= 10);
        boolean hasSlices = before[ThreadScheduling.SLICE] != 0; // since Linux 6.12
        assertEquals(hasSlices ? ThreadScheduling.LONG_SLICE_NS : 0, after[ThreadScheduling.SLICE]);
        assertEquals(Arrays.toString(before), Arrays.toString(ThreadScheduling.read(0)));
    }
}
