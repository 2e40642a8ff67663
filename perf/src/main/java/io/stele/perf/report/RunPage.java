package io.stele.perf.report;

import java.util.ArrayList;
import java.util.List;

/** {@code index.html} of one run. */
public final class RunPage {

    private RunPage() {}

    public static String html(Summary summary) {
        StringBuilder body = new StringBuilder();
        body.append(Html.heading(1, summary.title()));
        body.append(Html.dim(summary.load() + "; " + summary.startedAt()));
        body.append(Html.table(
                List.of("throughput", "operations", "seconds", "value bytes per second", "errors"),
                List.of(List.of(
                        Figures.count(summary.throughput()) + "/s",
                        Figures.count(summary.operations()),
                        Figures.count(summary.seconds()),
                        Figures.bytes(summary.bytes() / Math.max(1e-9, summary.seconds())) + "/s",
                        Figures.count(summary.errorCount())))));
        body.append(Html.heading(2, "Latency"));
        body.append(Html.table(Latency.COLUMNS, latencies(summary)));
        if (!summary.errors().isEmpty() || summary.unsent() > 0 || summary.empty() > 0) {
            body.append(Html.heading(2, "Errors and anomalies"));
            body.append(Html.table(null, troubles(summary)));
        }
        body.append(Curves.all(2, List.of(new Curves.Named(summary.title(), summary))));
        body.append(Html.facts("Machine", summary.machine())).append(Html.facts("Options", summary.options()));
        return Html.page(summary.title(), body.toString());
    }

    private static List<List<String>> latencies(Summary summary) {
        List<List<String>> rows = new ArrayList<>();
        rows.add(summary.latency().row(summary.service() == null ? "all" : "all, from when due"));
        if (summary.lanes().size() > 1) {
            summary.lanes().forEach((lane, latency) -> rows.add(latency.row(lane)));
        }
        if (summary.service() != null) {
            rows.add(summary.service().row("from send to reply"));
        }
        if (summary.disk() != null) {
            rows.add(summary.disk().row("bare write + fdatasync"));
        }
        return rows;
    }

    private static List<List<String>> troubles(Summary summary) {
        List<List<String>> rows = new ArrayList<>();
        summary.errors().forEach((reason, count) -> rows.add(List.of(Figures.count(count), reason)));
        if (summary.unsent() > 0) {
            rows.add(List.of(Figures.count(summary.unsent()), "due but never sent: the server fell behind the rate"));
        }
        if (summary.empty() > 0) {
            rows.add(List.of(Figures.count(summary.empty()), "replies without a key"));
        }
        return rows;
    }
}
