package io.stele.gateway.tracing;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class OtelVariablesTest {
    @Test
    void shouldPreferTheVariableForTracesAndSkipInvalidEntries() {
        OtelVariables variables = new OtelVariables(Map.of(
                "OTEL_EXPORTER_OTLP_HEADERS",
                "all=1",
                "OTEL_EXPORTER_OTLP_TRACES_HEADERS",
                " a = Basic%20x+y== ,,broken,=1,b=%zz,c="));
        Map<String, String> headers = new HashMap<>();
        variables.applyPairs(variables.exporter("HEADERS"), headers::put);
        assertEquals(Map.of("a", "Basic x+y==", "c", ""), headers);
    }
}
