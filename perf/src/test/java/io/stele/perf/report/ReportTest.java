package io.stele.perf.report;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.stele.perf.load.BenchException;
import io.stele.perf.load.LoadKeys;
import io.stele.perf.load.Mix;
import io.stele.perf.load.Operation;
import io.stele.perf.load.Phase;
import io.stele.perf.load.PhaseResult;
import io.stele.perf.load.Sample;
import io.stele.perf.load.ScrapedMetrics;
import io.stele.perf.workload.Threshold;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.xml.parsers.DocumentBuilderFactory;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.HistogramLogReader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.w3c.dom.Document;
import org.xml.sax.InputSource;

class ReportTest {
    private static final long MS = 1_000_000;
    private static final Verdict VERDICT = new Verdict(Verdict.Status.FAIL, "too <slow>", List.of(), List.of());

    @TempDir
    private Path directory;

    /** 1,000 latencies of scale, 2 × scale, … 1,000 × scale. */
    private static Histogram histogram(long scaleNs) {
        Histogram histogram = new Histogram(1, 3_600_000_000_000L, 3);
        for (int i = 1; i <= 1000; i++) {
            histogram.recordValue(i * scaleNs);
        }
        return histogram;
    }

    private static Summary summary(String server, long scaleNs, double seconds, Map<String, Long> errors) {
        Map<String, Histogram> lanes = new LinkedHashMap<>();
        lanes.put("put", histogram(scaleNs));
        List<Sample> timeline = List.of(
                new Sample(1, 480, scaleNs, 9 * scaleNs, 10 * scaleNs, 0),
                new Sample(2, 520, scaleNs, 9 * scaleNs, 10 * scaleNs, 3));
        PhaseResult result = new PhaseResult(
                1_700_000_000_000L,
                seconds,
                0,
                lanes,
                new Histogram(3),
                Map.of(),
                timeline,
                errors,
                new PhaseResult.Counts(1000, 1000, 256_000, 0, 0, 0),
                List.of(),
                null,
                null,
                null);
        var subject =
                new Summary.Subject("put", server, List.of(), "some load", Map.of("clients", "1", "in-flight", "1"));
        return Summary.of(
                subject, Map.of("cpu", "<fast & loud>"), result, VERDICT, List.of(new Stage("WAL fsync", 1, 2, 3)));
    }

    @Test
    void shouldReadBackTheSummaryThatItWrote() throws IOException {
        Summary written = summary("stele 1", MS, 2, Map.of("refused", 3L));
        written.write(directory);
        Summary read = Summary.read(directory);
        assertEquals(written, read);
        assertEquals(written, Summary.read(directory.resolve("summary.json")));
        assertEquals(1000, read.operations());
        assertEquals(500.0, read.throughput());
        assertEquals(3, read.errorCount());
        assertEquals(500.0, read.latency().p50() / (double) MS, 1);
        assertEquals(990.0, read.latency().p99() / (double) MS, 1);
        assertEquals(1000.0, read.latency().max() / (double) MS, 1);
    }

    @Test
    void shouldKeepNumbersThatJsonLacksAsStrings() throws IOException {
        Path file = directory.resolve("stage.json");
        Stage stage = new Stage("<a>", 1, 0.5, Double.POSITIVE_INFINITY);
        ReportJson.write(file, stage);
        assertEquals("{\"name\":\"<a>\",\"count\":1,\"meanNs\":0.5,\"p99Ns\":\"Infinity\"}", ReportJson.line(stage));
        assertEquals(stage, ReportJson.read(file, Stage.class, any -> true));
    }

    @Test
    void shouldSayWhatIsWrongWithAReportThatCannotBeRead() throws IOException {
        assertTrue(assertThrows(BenchException.class, () -> Summary.read(directory))
                .getMessage()
                .contains("no report in"));
        Files.writeString(directory.resolve("summary.json"), "{ not json");
        assertTrue(assertThrows(BenchException.class, () -> Summary.read(directory))
                .getMessage()
                .contains("is not a report"));
        Files.writeString(directory.resolve("summary.json"), "{\"version\": 99}");
        assertTrue(assertThrows(BenchException.class, () -> Summary.read(directory))
                .getMessage()
                .contains("is not a report of this version"));
    }

    @Test
    void shouldWriteAnIntervalLogThatHdrHistogramReads() throws IOException {
        Phase phase = new Phase(
                new Mix(Map.of(Operation.GET, 1.0, Operation.PUT, 1.0)),
                new LoadKeys("k/", 8, 10, 1, 1),
                1,
                0,
                MS,
                0,
                false,
                false,
                0,
                1);
        Histogram gets = histogram(MS);
        Histogram puts = histogram(2 * MS);
        for (Histogram lane : List.of(gets, puts)) {
            lane.setStartTimeStamp(1_000_000);
            lane.setEndTimeStamp(1_001_000);
        }
        try (IntervalLog log = new IntervalLog(directory, "a comment", 1_000_000)) {
            log.onSecond(phase, new Sample(1, 0, 0, 0, 0, 0), 0, List.of(gets, puts));
            log.onSecond(phase, new Sample(2, 0, 0, 0, 0, 0), 0, List.of(gets, puts));
        }
        Map<String, Long> counts = new LinkedHashMap<>();
        try (HistogramLogReader reader =
                new HistogramLogReader(directory.resolve("latency.hlog").toFile())) {
            while (reader.hasNext()) {
                Histogram read = (Histogram) reader.nextIntervalHistogram();
                counts.merge(Objects.toString(read.getTag(), "untagged"), read.getTotalCount(), Long::sum);
                assertTrue(read.getMaxValue() >= 1000 * MS);
            }
        }
        assertEquals(Map.of("untagged", 4000L, "get", 2000L, "put", 2000L), counts);
    }

    @Test
    void shouldDrawAPageThatNeedsNothingElse() throws Exception {
        String html = RunPage.html(summary("stele 1", MS, 2, Map.of("a <reason>", 3L)));
        assertFalse(html.matches("(?s).*(href=|url\\(|fetch\\().*"), "the page must not reach for the network");
        assertFalse(html.contains("src="), "the page must be one file");
        assertTrue(html.contains("<body>\n" + VERDICT.html()) && html.contains("too &lt;slow&gt;"));
        assertTrue(html.contains("prefers-color-scheme: dark"));
        assertTrue(html.contains("&lt;fast &amp; loud&gt;") && html.contains("a &lt;reason&gt;"));
        assertEquals(4, charts(html));
    }

    @Test
    void shouldTakeStageTimesFromTheGrowthOfTheMetrics() {
        String page = """
                #_bucket{stage="apply",le="0.001"} 5
                #_bucket{stage="apply",le="0.004"} N
                #_bucket{stage="apply",le="+Inf"} N
                #_sum{stage="apply"} Ne-3
                #_count{stage="apply"} N
                """.replace("#", "stele_request_stage_duration_seconds");
        ScrapedMetrics before = ScrapedMetrics.parse(page.replace("N", "1000"));
        ScrapedMetrics after = ScrapedMetrics.parse(page.replace("N", "3000"));
        assertEquals(
                List.of(new Stage("request: apply", 2000, 1e6, 4e6)),
                Stage.between(Map.of("a", before), Map.of("a", after, "b", after)));
    }

    /** Every chart has a curve, and its places are numbers. */
    private static int charts(String html) throws Exception {
        Matcher chart = Pattern.compile("<script>plot\\((.*)\\)</script>").matcher(html);
        int count = 0;
        for (; chart.find(); count++) {
            assertTrue(html.contains("var uPlot="), "the page carries the library");
            assertFalse(chart.group(1).contains("NaN") || chart.group(1).contains("Infinity"), chart.group(1));
            JsonObject plot = JsonParser.parseString(chart.group(1)).getAsJsonObject();
            JsonObject line = plot.getAsJsonArray("lines").get(0).getAsJsonObject();
            assertTrue(line.getAsJsonArray("ys").get(0).getAsJsonPrimitive().isNumber(), chart.group(1));
        }
        return count;
    }

    @Test
    void shouldDrawARunWithoutASingleSuccess() throws Exception {
        PhaseResult nothing = new PhaseResult(
                0,
                0,
                0,
                Map.of("put", new Histogram(3)),
                new Histogram(3),
                Map.of(),
                List.of(),
                Map.of("refused", 9L),
                new PhaseResult.Counts(0, 0, 0, 0, 5, 0),
                List.of(),
                null,
                null,
                null);
        Summary summary = Summary.of(
                new Summary.Subject("put", "stele 1", List.of(), "", Map.of()), Map.of(), nothing, VERDICT, List.of());
        String html = RunPage.html(summary);
        assertTrue(html.contains("refused") && html.contains("never sent"));
        assertEquals(0, charts(html));
        assertEquals("put – – – – – 0", String.join(" ", summary.latency().row("put")));
    }

    /** Gets and puts, with a threshold on the puts. */
    private static Summary mix(String server, String target, long scaleNs) {
        PhaseResult result = new PhaseResult(
                0,
                2,
                0,
                new TreeMap<>(Map.of("get", histogram(scaleNs), "put", histogram(2 * scaleNs))),
                new Histogram(3),
                Map.of(),
                List.of(),
                Map.of(),
                new PhaseResult.Counts(2000, 2000, 0, 0, 0, 0),
                List.of(),
                null,
                null,
                null);
        Verdict.Check check =
                Threshold.parse("write p99 < 3s", List.of("get", "put")).check(result);
        return Summary.of(
                new Summary.Subject("<i>mine", server, List.of("<i>m1"), "a load", Map.of("target", target)),
                Map.of(),
                result,
                new Verdict(check.status(), "", List.of(check), List.of()),
                List.of());
    }

    @Test
    void shouldOpenAComparisonWithTheAnswerTheThresholdsAndEachOperation() throws Exception {
        Comparison comparison =
                new Comparison(List.of(mix("etcd 3", "etcd", 4 * MS)), List.of(mix("stele 1", "etcd", MS)));
        var gain = new Verdict.Difference("put p99", 0.25, 0.2, 0.3, true);
        Verdict verdict = new Verdict(
                Verdict.Status.PASS, "", List.of(new Verdict.Check("", "", true, false, null, gain)), List.of());
        String answer = "stele 1 is better than etcd 3, both over gRPC: put p99 4.00 × better.";

        String text = comparison.text(verdict);
        assertTrue(text.startsWith(answer + "\n"), text);
        assertEquals("thresholds etcd 3 stele 1", row(text, "thresholds"));
        assertEquals("write p99 < 3s 7.92 s: MISSED 1.98 s: met", row(text, "write"));
        assertEquals(
                "stele 1 1.98 s ██████ -75 % (-80 % to -70 %), better",
                row(text.substring(text.indexOf("7.92 s  █")), "stele 1"));
        assertEquals("put p90 7.20 s 1.80 s", row(comparison.details(), "put p90"));

        String html = comparison.html(verdict);
        String open = html.substring(0, html.indexOf("<details>"));
        assertTrue(open.contains("<h1>" + answer + "</h1>") && open.contains("7.92 s: <b class=\"FAIL\">MISSED"));
        assertEquals(3, charts(open), "get, put and both together");
        assertEquals(1, open.split("\"y\":3.0E9", -1).length - 1, "only the chart of the puts has their threshold");
    }

    private static Verdict.Check change(String figure, double ratio, boolean isUndecided) {
        var difference = new Verdict.Difference(figure, ratio, ratio, ratio, ratio < 0.9);
        return new Verdict.Check("", "", !isUndecided, isUndecided, null, difference);
    }

    @Test
    void shouldNotCallACandidateBetterWhileAFigureMayBeWorse() {
        Comparison comparison = new Comparison(List.of(mix("etcd 3", "", 4 * MS)), List.of(mix("stele 1", "", 2 * MS)));
        List<Verdict.Check> checks =
                List.of(change("put p50", 0.5, false), change("get p99", 1.75, true), change("rate", 1, false));

        String text = comparison.text(new Verdict(Verdict.Status.INVALID, "", checks, List.of()));

        assertEquals(
                "stele 1 is not clearly better or worse than etcd 3: put p50 2.00 × better; without a longer run the"
                        + " data cannot decide on get p99; both miss 1 of 1 thresholds.",
                text.lines().findFirst().orElseThrow());
        assertEquals(
                List.of(
                        "too few samples to judge",
                        "+75 % (+75 % to +75 %), UNCLEAR",
                        "-50 % (-50 % to -50 %), better",
                        "too few samples to judge",
                        "+0 % (+0 % to +0 %), not worse",
                        "judged for each operation",
                        "too few samples to judge"),
                text.lines()
                        .filter(line -> line.contains("█") && line.contains("stele 1"))
                        .map(line -> line.replaceAll(".*█ +", ""))
                        .toList());
    }

    @Test
    void shouldNameTheThreeLargestChanges() {
        List<Verdict.Check> checks = List.of(
                change("p50", 0.8, false),
                change("p99", 0.25, false),
                change("put p50", 0.5, false),
                change("put p99", 0.2, false));
        assertEquals(
                "b is better than a: put p99 5.00 × better, p99 4.00 × better, put p50 2.00 × better and 1 more",
                Answer.of("b", "a", new Verdict(Verdict.Status.PASS, "", checks, List.of()), true));
    }

    @Test
    void shouldNameEachProtocolIfTheyDiffer() {
        Comparison comparison =
                new Comparison(List.of(mix("stele 1", "etcd", MS)), List.of(mix("stele 1", "stele", MS)));
        assertEquals("stele 1 over gRPC", comparison.baselineName());
        assertEquals("stele 1 over the native protocol", comparison.candidateName());
        assertEquals("target etcd stele", row(comparison.details(), "target"));
    }

    @Test
    void shouldShowAThresholdAsMissedIfOneOfTheRunsMissedIt() {
        Summary fast = mix("stele 1", "stele", MS);
        Comparison comparison = new Comparison(List.of(fast), List.of(fast, fast, mix("stele 1", "stele", 4 * MS)));
        assertEquals("write p99 < 3s 1.98 s: met 7.92 s: MISSED", row(comparison.text(VERDICT), "write"));
    }

    @Test
    void shouldKeepTheTextOfAComparedReportAsText() {
        Summary run = mix("</script><i>", "<i>", MS);
        Verdict verdict = new Verdict(Verdict.Status.INVALID, "<i>", List.of(), List.of("<i>"));
        String html = new Comparison(List.of(run), List.of(summary("<i>", MS, 2, Map.of()))).html(verdict);
        assertFalse(html.contains("<i>"));
        assertTrue(html.contains("write p99 &lt; 3s") && html.contains("&lt;/script&gt;&lt;i&gt;"));
    }

    private static String row(String text, String name) {
        return text.lines()
                .map(line -> line.strip().replaceAll(" {2,}", " "))
                .filter(line -> line.startsWith(name + " "))
                .findFirst()
                .orElse("no row " + name + " in\n" + text);
    }

    @Test
    void shouldWriteAWellFormedImageWithALegend() throws Exception {
        var step = new SearchReport.Step(1_000, 1_000, MS, 2 * MS, 3 * MS, null, Map.of());
        String svg = SearchReport.svg(Map.of("<etcd>", List.of(step)));

        Document image =
                DocumentBuilderFactory.newInstance().newDocumentBuilder().parse(new InputSource(new StringReader(svg)));
        assertEquals(2, image.getElementsByTagName("polyline").getLength());
        assertTrue(image.getDocumentElement().getTextContent().contains("<etcd> p99"));
    }
}
