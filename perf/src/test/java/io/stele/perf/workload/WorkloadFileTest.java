package io.stele.perf.workload;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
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
            for (byte[] bytes : List.of(
                    windows.getBytes(UTF_8),
                    windows.getBytes(StandardCharsets.UTF_16LE),
                    ("# é\n" + text).getBytes(ISO_8859_1))) {
                assertEquals(expected, parse(bytes).options(), name);
            }
        }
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
            rate: -1                         | must be between
            rate:                            | has no value
            rate: [1]                        | single value
            rate: a: b                       | not allowed here
            operations: {get: 1}             | set twice
            keys: 5                          | count, size, distribution
            keys: {distribution: normal}     | uniform, zipf
            values: {size: 9, size-max: 8}   | between 9 and
            duration: 0                      | at least
            thresholds: [p99 < 20]           | not a threshold
            thresholds: [watch p99 < 1s]     | measures no 'watch'
            """)
    void shouldNameTheLineOfAMistake(String line, String complaint) {
        byte[] bytes = ("operations:\n  put: 1\n" + line + "\n").getBytes(UTF_8);
        String message =
                assertThrows(IllegalArgumentException.class, () -> parse(bytes)).getMessage();
        assertTrue(message.startsWith("w.yaml, line 3: ") && message.contains(complaint), message);
    }
}
