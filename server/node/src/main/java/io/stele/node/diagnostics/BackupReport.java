package io.stele.node.diagnostics;

import com.google.gson.stream.JsonWriter;
import io.stele.transport.metrics.MetricType;
import io.stele.transport.metrics.MetricsWriter;
import java.io.IOException;
import java.util.concurrent.TimeUnit;

/** Writes the state of continuous backup for the metrics and the status page. */
final class BackupReport {
    private BackupReport() {}

    static void write(MetricsWriter page, BackupStatus backup) {
        page.gauge("stele_backup_enabled", "1 if this member has --backup-dir.", backup.isEnabled() ? 1 : 0);
        page.gauge(
                "stele_backup_failing",
                "1 while the backup directory is missing, full, failing, hanging or damaged.",
                backup.problem() == null ? 0 : 1);
        page.family("stele_backup_lag_seconds", "Age of the oldest write that cannot be restored.", MetricType.GAUGE)
                .seconds(TimeUnit.MILLISECONDS.toNanos(backup.lagMs()));
        page.gauge("stele_backup_revision", "Newest revision that can be restored.", backup.revision());
        page.gauge(
                "stele_backup_snapshot_timestamp_seconds",
                "Time of the state in the backup's newest snapshot.",
                TimeUnit.MILLISECONDS.toSeconds(backup.snapshotTimeMs()));
        page.gauge(
                "stele_backup_verified_timestamp_seconds",
                "Time at which the newest snapshot and the log after it were last read back whole.",
                TimeUnit.MILLISECONDS.toSeconds(backup.verifiedTimeMs()));
        page.counter("stele_backup_damaged_files_total", "Files that failed verification.", backup.damagedCount());
        page.counter("stele_backup_written_bytes_total", "Bytes written to the backup.", backup.writtenBytes());
        page.counter("stele_backup_errors_total", "Failed backup operations.", backup.errorCount());
        page.counter("stele_backup_gaps_total", "Gaps that this member had to leave.", backup.gapCount());
    }

    static void write(JsonWriter out, BackupStatus backup) throws IOException {
        if (!backup.isEnabled()) {
            return;
        }
        out.name("backup").beginObject();
        out.name("problem").value(backup.problem());
        out.name("lagMs").value(backup.lagMs());
        out.name("revision").value(backup.revision());
        out.endObject();
    }
}
