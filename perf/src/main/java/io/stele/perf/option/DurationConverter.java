package io.stele.perf.option;

import io.stele.protocol.GoDuration;
import java.time.Duration;
import java.util.Locale;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** {@code 500ms}, {@code 1m30s}, {@code 5 min}, {@code 2 hours}; a bare number counts seconds. */
public final class DurationConverter implements ITypeConverter<Duration> {
    @Override
    public Duration convert(String text) {
        long ns = parseNs(text);
        if (ns < 0) {
            throw new TypeConversionException("'" + text + "' is not a duration such as 500ms, 10s, 2m or 1h");
        }
        return Duration.ofNanos(ns);
    }

    /** Negative if the text is no duration. */
    public static long parseNs(String text) {
        String compact = text.toLowerCase(Locale.ROOT)
                .replaceAll("\\h+(?=\\p{L})|(?<=\\p{L})\\h+|_", "")
                .replace("milli", "m")
                .replace("micro", "u")
                .replaceAll("sec(ond)?s?", "s")
                .replaceAll("min(ute)?s?", "m")
                .replaceAll("h(ou)?rs?", "h");
        return GoDuration.parseNs(compact.matches("\\d+(\\.\\d\\d?)?") ? compact + "s" : compact);
    }
}
