package io.stele.node.diagnostics;

import io.stele.node.platform.BackgroundBudget;
import io.stele.node.state.StorageFigures;
import io.stele.storage.file.DiskWrites;
import io.stele.transport.metrics.MetricType;
import io.stele.transport.metrics.MetricsWriter;
import java.util.Locale;

/** The metrics of disk writes, of space that can be reclaimed, and of the background budget. */
final class StorageMetrics {
    private StorageMetrics() {}

    static void write(MetricsWriter page, StorageFigures storage) {
        page.family("stele_disk_written_bytes_total", "Bytes written to the disk, by cause.", MetricType.COUNTER);
        for (DiskWrites.Cause cause : DiskWrites.Cause.values()) {
            page.label("cause", labelOf(cause)).value(storage.writes().bytes(cause));
        }
        page.family("stele_store_reclaimable_bytes", "Bytes of the page file that hold no data.", MetricType.GAUGE);
        page.label("state", "compacted").value(storage.compactedBytes());
        page.label("state", "awaiting_checkpoint").value(storage.awaitingBytes());
        page.label("state", "free").value(storage.freeBytes());
        page.family("stele_store_reclaimed_bytes_total", "Bytes of the page file reclaimed.", MetricType.COUNTER);
        page.label("for", "reuse").value(storage.releasedBytes());
        page.label("for", "file_system").value(storage.cutBytes());
        page.gauge(
                "stele_store_converting",
                "1 while values of an older format wait to be converted.",
                storage.isConverting() ? 1 : 0);
        page.gauge(
                "stele_page_cache_cold",
                "1 while the member reads its data from the disk.",
                storage.isPageCacheCold() ? 1 : 0);

        page.gauge(
                "stele_diverged_state_kept",
                "1 while a state that a repair has replaced waits for the operator.",
                storage.hasDivergedState() ? 1 : 0);
        page.gauge(
                "stele_data_files_lost",
                "1 from the deletion or replacement of a data file until the restart.",
                storage.areFilesLost() ? 1 : 0);
        page.gauge(
                "stele_data_files_unsaved",
                "1 while such a file exists only as an open file of the process.",
                storage.areFilesUnsaved() ? 1 : 0);
        BackgroundBudget budget = storage.budget();
        page.family("stele_background_budget_percent", "Share of the time that a task may take.", MetricType.GAUGE);
        for (BackgroundBudget.Task task : BackgroundBudget.Task.values()) {
            page.label("task", labelOf(task)).value(budget.percent(task, storage.nowNs()));
        }
        page.label("task", "checkpoint").value(storage.checkpointPace().percent());
        page.family("stele_background_seconds_total", "Time that a task has taken.", MetricType.COUNTER);
        for (BackgroundBudget.Task task : BackgroundBudget.Task.values()) {
            page.label("task", labelOf(task)).seconds(budget.usedNs(task));
        }
        page.label("task", "checkpoint").seconds(storage.checkpointPace().usedNs());
    }

    private static String labelOf(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }
}
