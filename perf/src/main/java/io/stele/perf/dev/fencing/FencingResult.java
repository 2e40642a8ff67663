package io.stele.perf.dev.fencing;

import java.util.List;
import org.HdrHistogram.Histogram;

/**
 * The outcome of a fencing run. A late write is one that the former holder makes after its pause.
 *
 * @param pauses of holder processes
 * @param believed late writes before which the holder's session still seemed alive
 * @param guarded late writes refused by a transaction that checks the lock
 * @param unguarded late writes accepted without that check
 * @param tokened late writes refused by an external resource that checks fencing tokens
 * @param untokened late writes accepted without that check
 * @param handovers times from the pause until the next client had the lock
 * @param violations late writes that were accepted despite a check, or refused without one
 */
public record FencingResult(
        int pauses,
        int believed,
        int guarded,
        int unguarded,
        int tokened,
        int untokened,
        Histogram handovers,
        List<String> violations) {}
