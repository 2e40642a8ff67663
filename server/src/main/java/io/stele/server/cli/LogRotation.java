package io.stele.server.cli;

import com.nimbusds.jose.util.JSONObjectUtils;
import io.stele.server.config.ConfigException;
import java.text.ParseException;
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
            values.putAll(JSONObjectUtils.parse(json));
        } catch (ParseException e) {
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
