package io.stele.perf.report;

import io.stele.perf.load.FleetResult;
import io.stele.perf.load.Overload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** {@code index.html} of one run. */
public final class RunPage {

    private RunPage() {}

    /** Writes the page and {@code summary.json}. */
    public static void write(Path directory, Summary summary) throws IOException {
        summary.write(directory);
        Files.writeString(directory.resolve("index.html"), html(summary));
    }

    static String html(Summary summary) {
        return Html.page(summary.title(), summary.verdict().html() + details(summary));
    }

    /** The members, and their own times. */
    static String server(String title, Summary summary) {
        return Html.heading(2, title + ": " + summary.server())
                + Html.dim("Members: "
                        + (summary.members().isEmpty() ? "not recorded" : String.join("; ", summary.members())))
                + (summary.stages().isEmpty()
                        ? Html.dim("The endpoints gave no stage times for this run.")
                        : Html.dim("The endpoints' own metrics, which include other clients' requests:")
                                + Html.table(
                                        Stage.COLUMNS,
                                        summary.stages().stream()
                                                .map(Stage::row)
                                                .toList()));
    }

    static String details(Summary summary) {
        StringBuilder body = new StringBuilder();
        body.append(Html.heading(2, summary.scenario() + " on " + summary.server()));
        body.append(Html.dim(summary.load() + "; " + summary.startedAt()));
        body.append(Html.table(
                List.of("throughput", "operations", "seconds", "value bytes per second", "errors"),
                List.of(totals(summary))));
        if (!outcomes(summary).isEmpty()) {
            body.append(Html.facts("Outcome", outcomes(summary)));
        }
        body.append(Html.heading(2, "Latency"));
        body.append(Html.table(Latency.COLUMNS, latencies(summary)));
        if (!troubles(summary).isEmpty()) {
            body.append(Html.heading(2, "Errors and anomalies"));
            body.append(Html.table(null, troubles(summary)));
        }
        body.append(Curves.all(List.of(new Curves.Named("all", summary))));
        body.append(server("Inside the server", summary));
        body.append(Html.facts("The generator's machine", summary.machine()))
                .append(Html.facts("Options", summary.options()));
        return body.toString();
    }

    public static List<List<String>> latencies(Summary summary) {
        List<List<String>> rows = new ArrayList<>();
        rows.add(summary.latency().row(summary.service() == null ? "latency" : "latency from when due"));
        if (summary.lanes().size() > 1) {
            summary.lanes().forEach((lane, latency) -> rows.add(latency.row("  " + lane)));
        }
        if (summary.service() != null) {
            rows.add(summary.service().row("  from send to reply"));
        }
        summary.beside().forEach((lane, latency) -> rows.add(latency.row(lane)));

        return rows;
    }

    /** The figures of an overload and of a fleet, by their names. */
    public static Map<String, String> outcomes(Summary summary) {
        Map<String, String> facts = new LinkedHashMap<>();
        Overload overload = summary.overload();
        if (overload != null) {
            facts.put(
                    "useful rate",
                    Figures.count(overload.useful() / Math.max(1e-9, summary.seconds())) + "/s succeeded within "
                            + Figures.time(overload.timeoutNs()));
            facts.put(
                    "recovery",
                    (overload.hasRecovered() ? "within " : "not within ") + Figures.time(overload.recoveryNs())
                            + " after the load");
        }
        FleetResult fleet = summary.fleet();
        if (fleet != null) {
            facts.put("joined", Figures.count(fleet.joined()) + " of " + Figures.count(fleet.clients()) + " clients");
            longest(summary, "join").ifPresent(time -> facts.merge("joined", " in " + time, String::concat));
            if (fleet.isJoinLimited()) {
                facts.merge("joined", ", limited by the generator's CPU", String::concat);
            }
            longest(summary, "rejoin")
                    .ifPresent(time -> facts.put("recovery", "the longest that a client was away is " + time));
            facts.put("lost leases", Figures.count(fleet.lostLeases()));
            longest(summary, "watch").ifPresent(time -> facts.put("a change", "took up to " + time + " to reach all"));
            facts.put("memory", memory(fleet));
        }
        return facts;
    }

    private static Optional<String> longest(Summary summary, String lane) {
        return Optional.ofNullable(summary.beside().get(lane))
                .filter(times -> times.count() > 0)
                .map(times -> Figures.time(times.max()));
    }

    private static String memory(FleetResult fleet) {
        if (fleet.memoryBefore() == 0 || fleet.memoryAfter() == 0) {
            return "not measured";
        }
        double each = Math.max(0, fleet.memoryAfter() - fleet.memoryBefore()) / (double) fleet.clients();
        return (fleet.isPart() ? "" : Figures.bytes(each) + " for each client; ")
                + "the members' resident memory went from " + Figures.bytes(fleet.memoryBefore()) + " to "
                + Figures.bytes(fleet.memoryAfter());
    }

    public static List<List<String>> troubles(Summary summary) {
        List<List<String>> rows = new ArrayList<>();
        summary.errors().forEach((reason, count) -> rows.add(List.of(Figures.count(count), "errors: " + reason)));
        if (summary.fleet() != null) {
            summary.fleet()
                    .retries()
                    .forEach((reason, count) -> rows.add(List.of(Figures.count(count), "retries: " + reason)));
        }
        if (summary.conflicts() > 0) {
            rows.add(List.of(Figures.count(summary.conflicts()), "conflicts, after which a cas was sent again"));
        }
        if (summary.unsent() > 0) {
            rows.add(List.of(Figures.count(summary.unsent()), "operations were due but never sent"));
        }
        if (summary.empty() > 0) {
            rows.add(List.of(Figures.count(summary.empty()), "replies held no key, or found a lock taken"));
        }
        return rows;
    }

    /** The throughput, operations, seconds, value bytes per second and errors. */
    public static List<String> totals(Summary summary) {
        return List.of(
                Figures.count(summary.throughput()) + "/s",
                Figures.count(summary.operations()),
                Figures.count(summary.seconds()),
                Figures.bytes(summary.bytes() / Math.max(1e-9, summary.seconds())) + "/s",
                Figures.count(summary.errorCount()));
    }
}
