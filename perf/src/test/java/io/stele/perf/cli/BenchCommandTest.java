package io.stele.perf.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.perf.load.BenchException;
import io.stele.perf.load.FakeStore;
import io.stele.perf.load.TargetFactory;
import io.stele.perf.report.Summary;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(60)
@Tag("slow")
class BenchCommandTest {
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();
    private TargetFactory targets =
            (name, endpoints, access, connections, ioThreads) -> new FakeStore(FakeStore.Replies.FROM_ANOTHER_THREAD);

    @TempDir
    private Path directory;

    private int run(String... arguments) {
        Console console = new Console(targets, new PrintWriter(out, true), new PrintWriter(err, true), false);
        return BenchCommand.commandLine(console).execute(arguments);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "                              | a command is missing",
                "put --nonsense                | Unknown option: '--nonsense'",
                "push                          | Unmatched argument at index 0: 'push'",
                "put --clients=x               | Invalid value for option '--clients': 'x' is not an int",
                "put --clients=-1              | --clients must be between 0 and 65536, not -1",
                "put --target=redis            | --target must be auto, stele, stele-buffer or etcd, not 'redis'",
                "put --endpoints=here          | Invalid value for option '--endpoints'",
                "put --endpoints=a:70000       | 'a:70000' has no port from 1 to 65535",
                "put --duration=soon           | 'soon' is not a duration such as 500ms, 10s, 2m or 1h",
                "put --duration=0              | --duration must be above 0",
                "put --value-size=big          | 'big' is not a length such as 256, 3kB, 3KiB or 1MiB",
                "put --value-size=999MiB       | --value-size must be between 0 and 67108864",
                "put --key-size=8              | --key-size 8 is too small",
                "put --read-ratio=0.5          | --read-ratio applies only to mixed",
                "mixed --read-ratio=1.5        | --read-ratio must be between 0 and 1, not 1.5",
                "put --cert=c | --cert and --key must be given together",
                "put --user=u | --user needs NAME:PASSWORD",
                "versus --rounds=0 | must be positive",
                "versus --keys=0 | must be positive",
                "versus --retention=500ms | --retention must be whole seconds",
                "versus --rounds=1 large | options belong after the workload",
                "versus latency --duration=soon | 'soon' is not a duration",
                "versus everyday --only=puts | --only accepts first-request, first-puts",
                "versus everyday --window=0 | must be positive",
                "versus large --servers=redis | --servers accepts stele, etcd, not 'redis'",
                "versus operations --keys=0    | must be positive",
                "versus large --members=0 | --members must be between 1 and 7",
                "put --limit=5                 | --limit applies only to list",
                "put --serializable            | --serializable applies only to reads",
                "put --connections=2           | --connections must be between 1 and 1, not 2",
                "put --clients=600 --in-flight=600 | --clients times --in-flight must be between 1 and 65536",
                "put --progress=maybe          | --progress must be auto, always or never, not 'maybe'",
                "versus --plaintext=all | --plaintext must be none, baseline or both",
                "versus --only=put-7 | --only accepts start, gets",
                "watch --endpoints=a:1,b      | 'b' is not HOST:PORT",
                "lists --endpoints=localhost  | 'localhost' is not HOST:PORT",
                "kubernetes --endpoints=localhost | 'localhost' is not HOST:PORT",
                "space                         | Missing required option: '--data-dir=DIR'",
                "space --data-dir=/no/such     | --data-dir is not a directory: /no/such",
                "watch --members=3 --endpoints=a:1 | give --endpoints or a number of --members",
                "lists --target=stele | --target must be etcd, not 'stele'",
                "space --data-dir=/ --keys=15   | --keys must be a multiple of 10, not 15",
                "space --data-dir=/ --target=x | --target must be stele or etcd, not 'x'",
                "space --data-dir=/ --endpoints=x | 'x' is not HOST:PORT",
                "space --data-dir=/ --put-max=soon | 'soon' is not a duration",
                "run nothing | the examples are",
                "run locks --rate=x | --rate: 'x' is not a whole number",
                "run locks --start-at=5 | is in the past",
                "search locks --p99=5 | is not a threshold",
                "compare locks | give two reports",
                "put --context=/no/such | cannot use the context",
                "disk --size=some              | 'some' is not a length",
                "compare locks --baseline-endpoints=a:1 --baseline-target=x | --baseline-target must be",
            })
    void shouldRefuseWrongArgumentsWithOneLineAndExitCodeTwo(String arguments, String complaint) {
        int exitCode = run(arguments == null ? new String[0] : arguments.split(" "));
        assertEquals(2, exitCode);
        assertTrue(err.toString().startsWith("stele-bench"), err.toString());
        assertTrue(err.toString().contains(complaint), err.toString());
        assertEquals(1, err.toString().lines().count(), err.toString());
        assertEquals("", out.toString());
    }

    @Test
    void shouldReportAnUnreachableServerInOneLine() {
        targets = (name, endpoints, access, connections, ioThreads) -> {
            throw new BenchException("no etcd answers at " + endpoints.get(0));
        };
        assertEquals(1, run("put", "--target=etcd", "--endpoints=127.0.0.1:1"));
        assertEquals("stele-bench put: no etcd answers at 127.0.0.1:1\n", err.toString());
    }

    @Test
    void shouldRunReportAndCompare() throws Exception {
        Path a = directory.resolve("a");
        Path b = directory.resolve("b");
        Path page = directory.resolve("page");
        assertEquals(0, run("put", "--total=2000", "--warm-up=0", "--clients=4", "--report=" + a), err.toString());
        assertTrue(out.toString().contains("put fake 1.0: 4 clients × 1 in flight, 4 connections"), out.toString());
        assertTrue(out.toString().contains("2,000 operations"), out.toString());
        assertEquals(0, run("get", "--total=1000", "--warm-up=10ms", "--key-space=100", "--report=" + b));
        for (String file : new String[] {"latency.hlog", "summary.json", "index.html"}) {
            assertTrue(Files.size(a.resolve(file)) > 0 && Files.size(b.resolve(file)) > 0, file);
        }
        Summary summary = Summary.read(b);
        assertEquals("range", summary.scenario());
        assertEquals(1000, summary.operations());
        assertEquals(0, summary.empty(), "the key space was loaded first");
        assertEquals("100", summary.options().get("key-space"));
        assertFalse(summary.machine().get("kernel").isEmpty());

        assertEquals(3, run("compare", a.toString(), b.toString(), "--details", "--report=" + page));
        assertTrue(out.toString().contains("the runs had different loads"), out.toString());
        assertTrue(Files.readString(page.resolve("index.html")).contains("plot({"));
        assertEquals("", err.toString());
    }

    @Test
    void shouldShowHelpForTheWorkloads() {
        for (String workload : List.of("everyday", "latency", "large")) {
            assertEquals(0, run("versus", workload, "--help"), err.toString());
        }
    }

    @Test
    void shouldListEveryCommandInASectionOfTheHelp() {
        assertEquals(0, run("--help"));
        BenchCommand.commandLine(new Console(targets, new PrintWriter(out), new PrintWriter(err), false))
                .getHelp()
                .subcommands()
                .keySet()
                .forEach(name -> assertTrue(out.toString().contains("\n  " + name + " "), name));
        assertTrue(out.toString().indexOf("guarantees:") < out.toString().indexOf("\n  crash "));
    }

    @Test
    void shouldGiveEachClusterOnlyItsOwnCredentials() throws Exception {
        Path context = Files.writeString(
                directory.resolve("context"), "endpoints: https://127.0.0.1:2\ncacert: ca\ncert: c\nkey: k\n");
        List<String> opened = new ArrayList<>();
        targets = (name, endpoints, access, connections, ioThreads) -> {
            opened.add(endpoints + " " + access + " " + access.caFile());
            return new FakeStore(FakeStore.Replies.WITHIN_THE_CALL);
        };
        run(
                "compare",
                "ycsb-c",
                "--warm-up=0",
                "--duration=1ms",
                "--rounds=3",
                "--context=" + context,
                "--user=u:p",
                "--baseline-endpoints=127.0.0.1:1",
                "--baseline-cacert=old");
        assertEquals(
                List.of("[127.0.0.1:1] TLS old", "[127.0.0.1:2] mutual TLS, user u " + directory.resolve("ca")),
                opened.stream().distinct().toList(),
                err.toString());
    }

    /** Port 1 is etcd, and any other is Stele. */
    @ParameterizedTest
    @CsvSource({
        "1, --seed=1, etcd, etcd",
        "3, --seed=1, stele, stele",
        "3, --target=etcd, etcd, etcd",
        "1, --baseline-target=etcd, etcd, stele"
    })
    void shouldUseOneProtocolOnBothSidesUnlessAsked(int port, String flag, String baseline, String candidate) {
        targets = (name, endpoints, access, connections, ioThreads) -> new FakeStore(FakeStore.Replies.WITHIN_THE_CALL)
                .speaking(!name.equals("auto") ? name : endpoints.contains("127.0.0.1:1") ? "etcd" : "stele");
        run(("compare ycsb-c --warm-up=0 --duration=1ms --rounds=3 --context=none --endpoints=127.0.0.1:2 " + flag
                        + " --baseline-endpoints=127.0.0.1:" + port + " --report=" + directory)
                .split(" "));
        assertEquals(
                baseline, Summary.read(directory.resolve("baseline")).options().get("target"));
        assertEquals(
                candidate,
                Summary.read(directory.resolve("candidate")).options().get("target"));
        assertTrue(out.toString().startsWith("fake 1.0 "), out.toString());
    }

    @Test
    void shouldDeleteEachKeyOnce() throws Exception {
        assertEquals(0, run("delete", "--warm-up=0", "--key-space=500", "--clients=4", "--report=" + directory));
        Summary summary = Summary.read(directory);
        assertEquals(500, summary.operations());
        assertEquals(0, summary.empty(), "no key was asked for that was gone");
    }

    @Test
    void shouldNotTakeKeysOfAnotherSizeForItsOwn() throws Exception {
        FakeStore store = new FakeStore(FakeStore.Replies.WITHIN_THE_CALL);
        targets = (name, endpoints, access, connections, ioThreads) -> store;
        for (String keySize : new String[] {"32", "64", "16"}) {
            String[] gets = {"get", "--total=10", "--warm-up=0", "--key-space=100", "--keep", "--key-size=" + keySize};
            assertEquals(0, run(gets), err.toString());
        }
        assertEquals(303, store.keyCount(), "each prefix has its marker");
        assertFalse(out.toString().contains("held no key"), out.toString());
    }

    @Test
    void shouldSayWhichReportIsMissing() {
        assertEquals(1, run("compare", directory.resolve("x").toString(), directory.toString()));
        assertTrue(err.toString().contains("no report in " + directory.resolve("x")), err.toString());
        assertEquals(1, err.toString().lines().count());
    }

    @Test
    void shouldShowHelpForEveryCommand() {
        for (String command :
                new String[] {"put", "range", "get", "txn", "delete", "mixed", "list", "versus", "disk", "space"}) {
            assertEquals(0, run(command, "--help"));
        }
        assertTrue(out.toString().contains("--rate"));
        assertEquals("", err.toString());
    }

    private String space(int expectedExitCode, String... more) throws Exception {
        Files.write(directory.resolve("pages"), new byte[1500]);
        Files.write(directory.resolve("wal-1.log"), new byte[9000]);
        List<String> arguments =
                new ArrayList<>(List.of("space", "--keys=100", "--value-size=68", "--data-dir=" + directory));
        arguments.addAll(List.of(more));
        assertEquals(expectedExitCode, run(arguments.toArray(new String[0])), err.toString());
        assertEquals("", err.toString());
        return out.toString();
    }

    @Test
    void shouldReportDirectorySizePerLiveByte() throws Exception {
        FakeStore store = new FakeStore(FakeStore.Replies.FROM_ANOTHER_THREAD);
        targets = (name, endpoints, access, connections, ioThreads) -> store;
        String text = space(1, "--overwrites=2", "--within=0");
        assertTrue(
                text.contains("directory 10.5 kB = 10.50 ×; without fixed WAL files and reserve 1.50 kB = 1.50"), text);
        assertTrue(
                text.matches("(?s).*1\\.50 × live bytes still after [0-9.]+ s \\(wanted: 1\\.3 within 0 s\\).*"), text);
        assertEquals(0, store.keyCount());
        assertEquals(3, store.compactionCount());
    }

    @Test
    void shouldEndAsSoonAsTheSpaceIsGivenBack() throws Exception {
        String text = space(0, "--ratio=1.6", "--within=1h");
        assertTrue(text.matches("(?s).*1\\.50 × live bytes after [0-9.]+ s.*"), text);
    }

    @Test
    void shouldSayInOneLineThatTheDirectoryOfADiskBaselineIsMissing() {
        assertEquals(1, run("disk", "--dir=/no/such"));
        assertEquals("stele-bench disk: no such directory to measure the disk in: /no/such\n", err.toString());
    }

    @Test
    void shouldMeasureABareDisk() {
        assertEquals(0, run("disk", "--dir=" + directory, "--size=256", "--duration=10ms"), err.toString());
        assertTrue(out.toString().contains("write + fdatasync of 256 B"), out.toString());
    }

    @ParameterizedTest
    @CsvSource({
        "run locks, false",
        "run nothing, false",
        "put --clients=x, false",
        "search locks, false",
        "merge a b, false",
        "run locks --dry-run, true",
        "run --help, true",
        "compare a b, true"
    })
    void shouldLeaveNoOldReportIfARunCannotStart(String command, boolean stays) throws Exception {
        targets = (name, endpoints, access, connections, ioThreads) -> {
            throw new BenchException("no answer");
        };
        Path old = Files.writeString(directory.resolve("summary.json"), "{}");
        run((command + " --report " + directory).split(" "));
        assertEquals(stays, Files.exists(old));
        assertEquals(!stays, Files.exists(directory.resolve("summary.json.old")));
    }

    @Test
    void shouldDrawThresholdsAndEachOperation() throws Exception {
        run(
                "mixed",
                "--total=500",
                "--key-space=9",
                "--warm-up=0",
                "--threshold=put p99 < 2s",
                "--report=" + directory);
        String page = Files.readString(directory.resolve("index.html"));
        assertTrue(page.contains("{\"name\":\"get\",") && page.contains("{\"name\":\"put\","));
        assertTrue(page.contains("2s\",\"y\":2.0E9"));
    }

    @Test
    void shouldDrawAStepThatPassedEvenIfItsRepetitionWasInvalid() throws Exception {
        Files.writeString(directory.resolve("search.json"), """
                {"steps": [
                  {"offered": 100, "achieved": 90, "p50Ns": 1000, "p99Ns": 5000,
                    "verdict": {"status": "PASS", "checks": []}},
                  {"offered": 100, "achieved": 100, "verdict": {"status": "INVALID", "checks": []}}]}""");
        Path image = directory.resolve("a.svg");
        assertEquals(0, run("chart", "a=" + directory, "--output=" + image), err.toString());
        assertEquals(2, Files.readString(image).split("<circle", -1).length - 1);
    }

    @Test
    void shouldDrawTheLatencyOfEachIntervalAgainstTime() throws Exception {
        Files.writeString(directory.resolve("timeline.json"), """
                {"retention": "10s", "timeline": [{"atSeconds": 75, "p50Ns": 1000000, "p99Ns": 10000000},
                  {"atSeconds": 150, "p50Ns": 1000000, "p99Ns": 100000000},
                  {"atSeconds": 300, "p50Ns": 10000000, "p99Ns": 10000000}]}""");
        Path image = directory.resolve("a.svg");
        assertEquals(
                0,
                run("chart", "--over-time", "a=" + directory, "b=" + directory, "--output=" + image),
                err.toString());

        String svg = Files.readString(image);
        String p99 = "'><polyline points='145.0,150.0 290.0,0.0 580.0,150.0 '";
        String p50 = "' stroke-dasharray='5 4'><polyline points='145.0,300.0 290.0,300.0 580.0,150.0 '";
        for (String part : List.of("#2f7bea" + p99, "#2f7bea" + p50, "#e0620c" + p99, ">b p50<", ">250<")) {
            assertTrue(svg.contains(part), part + " in " + svg);
        }
        assertEquals(2, run("chart", "--over-time", "a=" + directory, "a=" + directory, "--output=" + image));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{}                                  | is not a report",
                "{'timeline': [{'p50Ns': 1}]}        | is not a report",
                "{'timeline': [{'atSeconds': 5}]}    | a has no interval with a p50 and a p99"
            })
    void shouldRefuseATimelineWithoutTimesOrLatencies(String json, String message) throws Exception {
        Files.writeString(directory.resolve("timeline.json"), json.replace('\'', '"'));
        assertEquals(1, run("chart", "--over-time", "a=" + directory, "--output=" + directory.resolve("a.svg")));
        assertTrue(err.toString().contains(message), err.toString());
    }

    @Test
    void shouldDrawSeveralStoresAtTheRatesThatTheyCarried() throws Exception {
        Files.writeString(directory.resolve("search.json"), """
                {"steps": [{"offered": 100, "achieved": 100, "p50Ns": 1000, "p99Ns": 5000},
                  {"offered": 200, "achieved": 120, "p50Ns": 8000, "p99Ns": 9000}]}""");
        Path image = directory.resolve("a.svg");
        assertEquals(0, run("chart", "a=" + directory, "<b>=" + directory, "--output=" + image), err.toString());
        assertEquals(4, Files.readString(image).split("<circle", -1).length - 1);
        assertTrue(Files.readString(image).contains("&lt;b&gt; p99"));
    }
}
