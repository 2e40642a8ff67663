package io.stele.perf.cli;

import io.stele.perf.load.TargetFactory;
import java.io.PrintWriter;

/**
 * The environment of a command.
 *
 * @param targets opens the stores to measure.
 * @param out receives results.
 * @param err receives progress and errors.
 * @param terminal whether {@code err} is a terminal.
 */
public record Console(TargetFactory targets, PrintWriter out, PrintWriter err, boolean terminal) {
    ProgressLine progress(String mode) {
        return new ProgressLine(err, mode.equals("always") || (mode.equals("auto") && terminal));
    }
}
