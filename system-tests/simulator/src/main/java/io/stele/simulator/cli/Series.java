package io.stele.simulator.cli;

import io.stele.simulator.Goals;
import io.stele.simulator.Verdict;
import java.util.function.LongFunction;

/**
 * Runs that differ only in a number, such as a seed.
 *
 * @param what the meaning of the number
 * @param isRandom whether the runs are unfiltered seeds, so that a long series must reach the goals
 * @param replay the command that repeats one run
 */
record Series(String what, Goals goals, boolean isRandom, LongFunction<Verdict> run, LongFunction<String> replay) {}
