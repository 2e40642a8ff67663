package io.stele.server.logging;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonParseException;
import com.google.gson.ToNumberPolicy;
import com.google.gson.reflect.TypeToken;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import io.stele.settings.ConfigException;
import java.io.IOException;
import java.io.StringReader;
import java.time.Duration;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Map;
import java.util.TreeMap;

/**
 * The settings of {@code --log-rotation-config-json}.
 *
 * @param ageMax zero for no limit
 * @param backupsMax 0 for no limit
 * @param zone of the time in a backup's name
 */
record LogRotation(long bytesMax, Duration ageMax, int backupsMax, ZoneId zone, boolean compresses) {
    private static final String FLAG = "--log-rotation-config-json";
    private static final int MEBIBYTES_DEFAULT = 100;

    /** As in etcd, the case of a key does not matter, and an unknown key is ignored. */
    static LogRotation parse(String json) {
        Map<String, Object> values = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        try {
            values.putAll(object(json));
        } catch (IOException | JsonParseException e) {
            throw new ConfigException(FLAG + " must be a JSON object, such as {\"maxsize\": 100}, got '" + json + "'");
        }
        int mebibytes = number(values, "maxsize");
        return new LogRotation(
                (long) (mebibytes == 0 ? MEBIBYTES_DEFAULT : mebibytes) << 20,
                Duration.ofDays(number(values, "maxage")),
                number(values, "maxbackups"),
                isOn(values, "localtime") ? ZoneId.systemDefault() : ZoneOffset.UTC,
                isOn(values, "compress"));
    }

    private static Map<String, Object> object(String json) throws IOException {
        Gson gson = new GsonBuilder()
                .setObjectToNumberStrategy(ToNumberPolicy.LONG_OR_DOUBLE)
                .create();
        JsonReader in = new JsonReader(new StringReader(json));
        if (in.peek() == JsonToken.BEGIN_OBJECT) {
            // Unlike Gson.fromJson, an adapter leaves the reader strict.
            Map<String, Object> object =
                    gson.getAdapter(new TypeToken<Map<String, Object>>() {}).read(in);
            if (in.peek() == JsonToken.END_DOCUMENT) {
                return object;
            }
        }
        throw new JsonParseException("not one object");
    }

    private static int number(Map<String, Object> values, String key) {
        Object value = values.get(key);
        if (value != null && !(value instanceof Long)) {
            throw new ConfigException(FLAG + ": " + key + " must be an integer, got '" + value + "'");
        }
        return value == null ? 0 : (int) Math.max(0, Math.min((Long) value, Integer.MAX_VALUE));
    }

    private static boolean isOn(Map<String, Object> values, String key) {
        Object value = values.get(key);
        if (value != null && !(value instanceof Boolean)) {
            throw new ConfigException(FLAG + ": " + key + " must be true or false, got '" + value + "'");
        }
        return Boolean.TRUE.equals(value);
    }
}
