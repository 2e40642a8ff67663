package io.stele.perf.cli;

import io.stele.perf.load.Target;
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
    Target open(String protocol, AccessOptions.Connection cluster) {
        return targets.open(protocol, cluster.endpoints(), cluster.access(), 1, 1);
    }

    ProgressLine progress(String mode) {
        return new ProgressLine(err, mode.equals("always") || (mode.equals("auto") && terminal));
    }
}
