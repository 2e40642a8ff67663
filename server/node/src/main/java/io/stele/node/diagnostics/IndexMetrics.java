package io.stele.node.diagnostics;

import io.stele.machine.index.Index;
import io.stele.machine.index.IndexCatalog;
import io.stele.machine.index.IndexesView;
import io.stele.node.watch.WatchHub;
import io.stele.transport.metrics.MetricType;
import io.stele.transport.metrics.MetricsWriter;
import java.util.List;
import java.util.function.ToLongFunction;

/** The metrics of label indexes. */
final class IndexMetrics {
    private final MetricsWriter page;
    private final IndexCatalog catalog;
    private final List<Index> all;

    private IndexMetrics(MetricsWriter page, IndexCatalog catalog) {
        this.page = page;
        this.catalog = catalog;
        all = catalog.all();
    }

    static void write(MetricsWriter page, IndexesView indexes, WatchHub watches) {
        new IndexMetrics(page, indexes.catalog()).perIndex();
        page.gauge(
                "stele_index_bytes",
                "Bytes of the entries of all label indexes.",
                indexes.catalog().byteCount());
        page.family("stele_index_queries_total", "Label queries served by this member.", MetricType.COUNTER);
        page.label("plan", "index").value(indexes.queries().indexedCount());
        page.label("plan", "scan").value(indexes.queries().scannedCount());
        page.gauge("stele_index_watchers", "Selector watches.", watches.selectorWatchCount());
    }

    private void perIndex() {
        gauge("stele_index_ready", "1 once the label index is built.", index -> index.isReady() ? 1 : 0);
        gauge("stele_index_keys", "Keys under the prefix.", catalog::keyCount);
        gauge("stele_index_indexed_keys", "Keys that are indexed.", catalog::indexedCount);
        gauge("stele_index_unparsable_keys", "Keys whose value cannot be parsed.", catalog::unparsableCount);
        gauge("stele_index_oversized_keys", "Keys that every query must parse.", catalog::oversizedCount);
    }

    private void gauge(String name, String help, ToLongFunction<Index> value) {
        page.family(name, help, MetricType.GAUGE);
        for (Index index : all) {
            page.label("index", index.name()).value(value.applyAsLong(index));
        }
    }
}
