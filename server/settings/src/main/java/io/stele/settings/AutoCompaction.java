package io.stele.settings;

import io.stele.protocol.GoDuration;
import java.util.concurrent.TimeUnit;

/**
 * The settings of automatic compaction, as in etcd.
 *
 * @param retention nanoseconds (PERIODIC) or revisions (REVISION) of history to keep; 0 disables compaction
 */
public record AutoCompaction(Mode mode, long retention) {
    public static final AutoCompaction OFF = new AutoCompaction(Mode.PERIODIC, 0);

    /** How the retention is measured. */
    public enum Mode {
        /** Keeps the revisions of a time window. */
        PERIODIC,
        /** Keeps a number of revisions. */
        REVISION
    }

    /** A bare number is hours or revisions; a time is written as in {@code 1h30m}. */
    public static AutoCompaction parse(String mode, String retention) {
        Mode parsed = switch (mode) {
            case "periodic" -> Mode.PERIODIC;
            case "revision" -> Mode.REVISION;
            default ->
                throw new ConfigException("--auto-compaction-mode must be periodic or revision, got '" + mode + "'");
        };
        if (retention.matches("\\+?[0-9]{1,18}")) {
            long number = Long.parseLong(retention);
            return new AutoCompaction(parsed, parsed == Mode.PERIODIC ? TimeUnit.HOURS.toNanos(number) : number);
        }
        // As in etcd, a duration counts as that many nanoseconds of revisions, which in effect keeps them all.
        long periodNs = GoDuration.parseNsOrZero(retention);
        if (periodNs < 0) {
            throw new ConfigException(
                    "--auto-compaction-retention must be hours, revisions or a time like 30m or 1h30m, got '"
                            + retention + "'");
        }
        return new AutoCompaction(parsed, periodNs);
    }

    public boolean isOn() {
        return retention > 0;
    }
}
