package io.stele.simulator.cli;

import io.stele.simulator.Sometimes;
import io.stele.simulator.Verdict;
import java.util.function.LongFunction;

/**
 * Runs that differ only in a number, such as a seed.
 *
 * @param what the meaning of the number
 * @param options the options of the runs, for the ledger
 * @param replay the command that repeats one run
 */
record Series(
        String what, String options, Sometimes.Scope scope, LongFunction<Verdict> run, LongFunction<String> replay) {}
