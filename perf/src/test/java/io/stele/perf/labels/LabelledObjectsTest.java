package io.stele.perf.labels;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonObject;
import com.google.gson.Strictness;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class LabelledObjectsTest {
    @ParameterizedTest
    @ValueSource(ints = {LabelsPlan.VALUE_SIZE_MIN, 3000})
    void shouldGiveEachAppTenValidObjects(int length) {
        LabelledObjects objects = new LabelledObjects(length);
        Gson json = new GsonBuilder().setStrictness(Strictness.STRICT).create();
        Map<String, Integer> counts = new HashMap<>();
        for (int object = 0; object < 2000; object++) {
            byte[] value = objects.value(object);
            JsonObject labels = json.fromJson(new String(value, US_ASCII), JsonObject.class);
            for (String name : LabelledObjects.LABELS_POINTER.substring(1).split("/", -1)) {
                labels = labels.getAsJsonObject(name);
            }
            String app = labels.get("app").getAsString();
            assertEquals(length, value.length);
            assertTrue(new String(value, US_ASCII).startsWith(app, LabelledObjects.appOffset()));
            counts.merge(app, 1, Integer::sum);
        }
        assertEquals(
                IntStream.range(0, 200).boxed().collect(Collectors.toMap(LabelledObjects::appName, app -> 10)), counts);
    }
}
