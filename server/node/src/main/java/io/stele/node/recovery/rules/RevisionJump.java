package io.stele.node.recovery.rules;

import io.stele.protocol.snapshot.SnapshotException;
import io.stele.settings.ClusterConfig;

/**
 * The one rule by which every restore and recovery raises the revision: <b>the jump counts from the highest revision
 * that is known to have been issued</b>, and not from that of the state which continues. So no fencing token is issued
 * twice, and every watch ends at the compaction. The bump is the margin for the writes of which nothing is known. A
 * bump of 0 is the operator's request to keep the revision and the history.
 *
 * <p>A whole timeline may be unknown, as on a new host after the loss of all others. So {@linkplain #ofClock the clock}
 * counts as a known revision too. It can only raise the result.
 */
public final class RevisionJump {
    /** Stands for a known revision where there is none. */
    public static final long UNKNOWN = 0;

    private static final long STEP = ClusterConfig.REVISION_BUMP_DEFAULT;

    /** More than a cluster can write, and little enough that a double holds the revision until the year 2255. */
    private static final long REVISIONS_PER_MS = 1_000;

    private RevisionJump() {}

    /** Rises faster than any cluster's revision, so a jump from here passes the timelines that began earlier. */
    public static long ofClock(long epochMs) {
        return Math.max(UNKNOWN, epochMs * REVISIONS_PER_MS);
    }

    /** What to add to the {@code revision} of the state that continues. */
    public static long amount(long revision, long known, long bump) {
        return bump == 0 ? 0 : Math.addExact(Math.max(0, known - revision), bump);
    }

    /**
     * A revision at least the default bump after this one. It is round, so that copies of a backup that end at slightly
     * different revisions yield the same.
     */
    public static long roundedAfter(long revision) {
        return Math.multiplyExact(revision / STEP + 2, STEP);
    }

    /**
     * The rule for a restore. Members that restore separately must reach the same revision, so what only one of them
     * knows never changes its result. That member refuses instead, and names the bump that all of them need.
     *
     * @param bump the operator's; null for the default, with which a snapshot that undoes no known write keeps its
     *     revision, as in a migration
     * @param ofBackup the highest revision in the continuous backup that is restored, which all members read
     * @param ofHost the highest revision that this member alone knows of, for example from its clock
     */
    public record Restore(Long bump, long ofBackup, long ofHost, boolean hasPeers) {
        /** What to add to the restored revision. */
        public long amount(long revision) {
            long known = Math.max(ofBackup, ofHost);
            long amount = hasPeers ? sharedAmount(revision) : soleAmount(revision, known);
            // A watcher that has seen the known revision resumes at the next one, which must be compacted too.
            if (known > revision && revision + amount <= known + 1 && (bump == null || bump > 0)) {
                throw new SnapshotException("revisions up to " + known + " may have been issued, and a restore at "
                        + (revision + amount) + " would issue them again; restore every member with --bump-revision "
                        + (roundedAfter(known) - revision) + " --mark-compacted");
            }
            return amount;
        }

        private long soleAmount(long revision, long known) {
            if (bump != null) {
                return RevisionJump.amount(revision, known, bump);
            }
            if (ofBackup == UNKNOWN && known <= revision) {
                return 0;
            }
            return Math.max(roundedAfter(ofBackup), ofHost + STEP) - revision; // rounding would stop the clock
        }

        private long sharedAmount(long revision) {
            if (bump != null) {
                return bump;
            }
            return ofBackup == UNKNOWN ? 0 : roundedAfter(ofBackup) - revision;
        }
    }
}
