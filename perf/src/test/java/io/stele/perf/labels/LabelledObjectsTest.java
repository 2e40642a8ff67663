package io.stele.perf.labels;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class LabelledObjectsTest {
    @ParameterizedTest
    @ValueSource(ints = {LabelsPlan.VALUE_SIZE_MIN, 3000})
    void shouldGiveEachAppTenValidObjects(int length) throws IOException {
        LabelledObjects objects = new LabelledObjects(length);
        ObjectMapper json = new ObjectMapper();
        Map<String, Integer> counts = new HashMap<>();
        for (int object = 0; object < 2000; object++) {
            byte[] value = objects.value(object);
            String app = json.readTree(value)
                    .at(LabelledObjects.LABELS_POINTER + "/app")
                    .asText();
            assertEquals(length, value.length);
            assertTrue(new String(value, US_ASCII).startsWith(app, LabelledObjects.appOffset()));
            counts.merge(app, 1, Integer::sum);
        }
        assertEquals(
                IntStream.range(0, 200).boxed().collect(Collectors.toMap(LabelledObjects::appName, app -> 10)), counts);
    }
}
