package io.stele.perf.workload;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.harness.ParserFuzz;
import io.stele.harness.Tier;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WorkloadFileTest {
    private static Workload parse(byte[] bytes) {
        return new WorkloadFile("w.yaml", bytes).workload();
    }

    @Test
    void shouldReadEveryExampleHoweverItIsSaved() throws IOException {
        for (String name : WorkloadFile.EXAMPLES) {
            String text = new String(WorkloadFile.example(name), UTF_8);
            Map<String, String> expected = WorkloadFile.read(name).workload().options();
            String windows = "\uFEFF" + text.replace("\n", " \t\r\n");
            for (byte[] bytes : List.of(windows.getBytes(UTF_8), windows.getBytes(StandardCharsets.UTF_16LE))) {
                assertEquals(expected, parse(bytes).options(), name);
            }
            assertEquals(
                    "w.yaml: it is not UTF-8 text",
                    assertThrows(IllegalArgumentException.class, () -> parse(("# é\n" + text).getBytes(ISO_8859_1)))
                            .getMessage());
        }
    }

    @Test
    void shouldDeriveTheKeysAndTheRateFromTheNodes() throws IOException {
        WorkloadFile file = WorkloadFile.read("kubernetes-nodes");
        assertEquals(13_000, file.workload().pace().rate());
        file.scaleTo(500);
        assertEquals(5000, file.workload().data().keys());
        file.override("rate", "1");
        assertThrows(IllegalArgumentException.class, file::workload);
    }

    @Test
    void shouldDeriveTheKeysAndTheRateFromTheFleet() throws IOException {
        WorkloadFile file = WorkloadFile.read("fleet");
        assertEquals(100, file.workload().pace().rate());

        file.scaleTo(500);
        assertEquals(5000, file.workload().fleet().clients());
        assertEquals(5000, file.workload().data().keys());

        file.override("rate", "1");
        assertThrows(IllegalArgumentException.class, file::workload);
        assertThrows(
                IllegalArgumentException.class,
                () -> WorkloadFile.read("locks").overrideFleet("clients", "--fleet", "9"));
    }

    @Test
    void shouldReadUnitsAsPeopleWriteThem() {
        Workload workload = parse(
                "operations: {GET: 75 %, put: 25%}\nrate: 10_000/s\nvalues: {size: 2 KiB}\nthresholds: P99.9<=1.5 ms"
                        .getBytes(UTF_8));
        assertEquals("get 75.0 %, put 25.0 %", workload.mix().toString());
        assertEquals(10_000, workload.pace().rate());
        assertEquals(2048, workload.data().valueSize());
        assertEquals(1.5e6, workload.thresholds().get(0).bound());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            rat: 5                           | unknown setting 'rat'
            rate: 1,000                      | not a whole number
            rate: 1.000                      | not a whole number
            rate: 1.000k                     | not a whole number
            rate: 1 5                        | not a whole number
            rate: 600/min                    | not a whole number
            duration: 5 months               | not a duration
            duration: 1 5s                   | not a duration
            values: {size: 1.5}              | not a length
            updateproportion: 1              | set twice
            thresholds: [errors < 0.1]       | not a threshold
            rate: -1                         | must be between
            rate:                            | has no value
            rate: [1]                        | single value
            rate: a: b                       | not allowed here
            operations: {get: 1}             | set twice
            keys: 5                          | count, size, distribution
            keys: {distribution: normal}     | uniform, zipf
            values: {size: 9, size-max: 8}   | between 9 and
            duration: 0                      | at least
            timeout: 11s                     | at most 10s
            thresholds: [p99 < 20]           | not a threshold
            thresholds: [watch p99 < 1s]     | measures no 'watch'
            """)
    void shouldNameTheLineOfAMistake(String line, String complaint) {
        byte[] bytes = ("operations:\n  put: 1\n" + line + "\n").getBytes(UTF_8);
        String message =
                assertThrows(IllegalArgumentException.class, () -> parse(bytes)).getMessage();
        assertTrue(message.startsWith("w.yaml, line 3: ") && message.contains(complaint), message);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            keys: {distribution: Zipfian} | distribution | zipf
            requestdistribution: zipfian  | distribution | zipf
            recordcount: 1.1M             | key-space    | 1100000
            readproportion: 3             | operations   | get 75.0 %, put 25.0 %
            rate: 10k                     | rate         | 10000
            rate: 2.01K ops/sec           | rate         | 2010
            target: 10 000 rps            | rate         | 10000
            vus: 50                       | clients      | 50
            duration: 5 min               | duration     | 300000ms
            duration: 1 Hour 30 minutes   | duration     | 5400000ms
            warmUp: 250 milliseconds      | warm-up      | 250ms
            values: {size: 1.5 KiB}       | value-size   | 1536
            values: {size: 1k}            | value-size   | 1000
            values: {size: 100 bytes}     | value-size   | 100
            """)
    void shouldReadWhatUsersOfYcsbAndK6Write(String line, String option, String expected) {
        assertEquals(
                expected,
                parse(("operations: {write: 1}\n" + line).getBytes(UTF_8))
                        .options()
                        .get(option));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            p(95)<200                |     | 95   | 2e8
            {read: [p(99.9) < 1.5]}  | get | 99.9 | 1.5e6
            {all: med<5}             |     | 50   | 5e6
            get avg < 2 sec          | get | NaN  | 2e9
            p999 < 1s                |     | 99.9 | 1e9
            throughput > 10k/s       |     | 0    | 1e4
            {errors: [rate<0.07]}    |     | 0    | 7
            """)
    void shouldReadThresholdsAsK6WritesThem(String text, String lane, double percentile, double bound) {
        Threshold read = parse(("operations: {get: 1}\nthresholds: " + text).getBytes(UTF_8))
                .thresholds()
                .get(0);
        assertEquals(new Threshold(read.text(), read.kind(), lane, percentile, bound, false), read);
        assertEquals(read, Threshold.parse(read.text(), List.of("get")), "merge reads it from the report");
    }

    @Test
    @Timeout(120)
    void shouldReadOrRefuseAnyInputAtLinearCost() throws Exception {
        ParserFuzz fuzz = new ParserFuzz(IllegalArgumentException.class, input -> {
            try {
                parse(input);
            } catch (IllegalArgumentException e) {
                assertTrue(e.getMessage().startsWith("w.yaml"), e::toString);
                throw e;
            }
        });
        List<byte[]> valid = new ArrayList<>(
                ParserFuzz.utf8("operations: {get: 75 %}\nrate: 1.5k/s\nduration: 1 min 30s\nvalues: {size: 2 KiB}\n"
                        + "thresholds: {get: &a [p(95)<20], all: *a, errors: [rate<0.01]}"));
        valid.add(WorkloadFile.example("fleet"));
        valid.add(WorkloadFile.example("kubernetes-nodes"));
        fuzz.check(valid, Tier.count(128 << 10, 1 << 20));
        for (String shape : List.of("name:%sx", "operations: {get: 1}\nduration: 1%s1", "#%sx")) {
            fuzz.checkGrowth(length -> shape.replace("%s", " ".repeat(length)).getBytes(UTF_8), 1 << 20);
        }
    }
}
