package io.stele.transport.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

class MetricsWriterTest {
    private final MetricsWriter out = new MetricsWriter();

    @Test
    void shouldEscapeLabelsAndUseThemOnce() {
        out.family("a", "A.", MetricType.GAUGE)
                .label("file", "x\"\\\n")
                .hexLabel("id", -2)
                .value(1);
        out.hexLabel("id", 0).seconds(-1_500);
        assertEquals(
                List.of(
                        "# HELP a A.",
                        "# TYPE a gauge",
                        "a{file=\"x\\\"\\\\\\n\",id=\"fffffffffffffffe\"} 1",
                        "a{id=\"0\"} -0.000001500"),
                out.text().lines().toList());
    }

    @Test
    void shouldMergeFamiliesOfTheSameName() {
        out.family("a", "A.", MetricType.COUNTER).label("p", "native").value(1);
        out.gauge("b", "B.", 2);
        String first = out.text();
        out.clear();
        out.family("a", "Other.", MetricType.COUNTER).label("p", "grpc").value(3);
        assertEquals(first.replace("} 1\n", "} 1\na{p=\"grpc\"} 3\n"), MetricsWriter.merge(first, out.text()));
    }
}
