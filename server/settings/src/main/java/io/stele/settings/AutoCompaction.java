package io.stele.settings;

import io.stele.protocol.GoDuration;
import java.util.concurrent.TimeUnit;

/**
 * The settings of automatic compaction: a retention as in etcd, or a budget of bytes.
 *
 * @param retention nanoseconds (PERIODIC) or revisions (REVISION) of history to keep; 0 for none
 */
public record AutoCompaction(Mode mode, long retention) {
    public static final AutoCompaction OFF = new AutoCompaction(Mode.PERIODIC, 0);
    public static final AutoCompaction BUDGET = new AutoCompaction(Mode.BUDGET, 0);
    public static final AutoCompaction UNSET = new AutoCompaction(Mode.UNSET, 0);

    /** The value of {@code --auto-compaction-retention} that asks for {@link #BUDGET}. */
    public static final String BUDGET_VALUE = "auto";

    /** How the history is measured. */
    public enum Mode {
        /** Keeps the revisions of a time window. */
        PERIODIC,
        /** Keeps a number of revisions. */
        REVISION,
        /** Keeps what fits the members' disks. */
        BUDGET,
        /** A new cluster has the budget. One that was upgraded or restored keeps everything. */
        UNSET
    }

    /** A bare number is hours or revisions; a time is written as in {@code 1h30m}. */
    public static AutoCompaction parse(String mode, String retention) {
        Mode parsed = switch (mode) {
            case "periodic" -> Mode.PERIODIC;
            case "revision" -> Mode.REVISION;
            default ->
                throw new ConfigException("--auto-compaction-mode must be periodic or revision, got '" + mode + "'");
        };
        if (retention.isEmpty()) {
            return UNSET;
        }
        if (retention.equals(BUDGET_VALUE)) {
            return BUDGET;
        }
        if (retention.matches("\\+?[0-9]{1,18}")) {
            long number = Long.parseLong(retention);
            return new AutoCompaction(parsed, parsed == Mode.PERIODIC ? TimeUnit.HOURS.toNanos(number) : number);
        }
        // As in etcd, a duration counts as that many nanoseconds of revisions, which in effect keeps them all.
        long periodNs = GoDuration.parseNsOrZero(retention);
        if (periodNs < 0) {
            throw new ConfigException(
                    "--auto-compaction-retention must be hours, revisions, a time like 30m or 1h30m, or auto, got '"
                            + retention + "'");
        }
        return new AutoCompaction(parsed, periodNs);
    }

    public boolean hasRetention() {
        return retention > 0;
    }

    public boolean hasBudget(boolean isNewCluster) {
        return mode == Mode.BUDGET || (mode == Mode.UNSET && isNewCluster);
    }
}
