package io.stele.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.stele.gateway.etcdserverpb.StatusRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Keeps the manual, the alert rules and the dashboard in step with each other and the server. */
class ManualTest {
    private static final Path ROOT = Path.of("../..");

    @Test
    void shouldDocumentExactlyTheExportedMetrics(@TempDir Path directory) throws Exception {
        Set<String> exported;
        try (TestNode node = new TestNode(directory, "--metrics", "extensive")) {
            // Latency histograms appear with the first call.
            var unused = node.maintenance().status(StatusRequest.getDefaultInstance());
            exported = find("(?m)^# TYPE (.*)$", node.metrics());
        }
        String page = read("docs/metrics.md").replace("` | ", " ");
        Set<String> documented = find("(?m)^\\| `(\\w+ (?:gauge|counter|histogram|summary)) ", page);
        assertEquals(Set.of(), without(exported, documented), "missing from docs/metrics.md");
        assertEquals(Set.of(), without(documented, exported), "documented, but not exported");
    }

    @Test
    void shouldQueryOnlyDocumentedMetrics() throws IOException {
        Set<String> documented = find("(?m)^\\| `(\\w+)` ", read("docs/metrics.md"));
        for (String file : List.of("deploy/alerts.yaml", "deploy/dashboard.json")) {
            Set<String> used = find("([a-z]+_\\w+?)(?:_bucket|_sum|_count)?\\{", read(file));
            assertFalse(used.isEmpty(), file);
            assertEquals(Set.of(), without(used, documented), file);
        }
    }

    @Test
    void shouldHaveOneRunbookEntryForEachAlert() throws IOException {
        Set<String> alerts = find("- alert: (\\w+)", read("deploy/alerts.yaml"));
        String section = String.join("", find("(?ms)^## Alerts$(.*?)^## ", read("docs/recovery.md")));
        Set<String> entries = find("(?m)^### (.*)$", section);
        assertFalse(alerts.isEmpty());
        assertEquals(Set.of(), without(alerts, entries), "missing from docs/recovery.md");
        assertEquals(Set.of(), without(entries, alerts), "in the runbook, but not an alert");
    }

    @Test
    void shouldLinkEachAlertToItsRunbookEntry() throws IOException {
        for (String rule : find("(?s)- alert: (.*?)(?=- alert: |\\z)", read("deploy/alerts.yaml"))) {
            String name = rule.lines().findFirst().orElseThrow();
            assertEquals(
                    Set.of(name.toLowerCase(Locale.ROOT)),
                    find("runbook_url: \".*/docs/recovery\\.md#(.*)\"", rule),
                    name);
        }
    }

    @Test
    void shouldNameOnlyDocumentedMetricsInTheOperatorPages() throws IOException {
        Set<String> documented = find("(?m)^\\| `(\\w+)` ", read("docs/metrics.md"));
        for (String file : List.of("docs/monitoring.md", "docs/recovery.md", "docs/sizing.md")) {
            Set<String> used = find("\\b((?:stele|etcd|process)_\\w+?)(?:_bucket|_sum|_count)?\\b", read(file));
            assertFalse(used.isEmpty(), file);
            assertEquals(Set.of(), without(used, documented), file);
        }
    }

    private static String read(String file) throws IOException {
        return Files.readString(ROOT.resolve(file));
    }

    private static Set<String> find(String pattern, String text) {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .map(match -> match.group(1))
                .collect(Collectors.toSet());
    }

    private static Set<String> without(Set<String> all, Set<String> some) {
        Set<String> rest = new TreeSet<>(all);
        rest.removeAll(some);
        return rest;
    }
}
