package io.stele.perf.option;

import io.stele.transport.GoDuration;
import java.time.Duration;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** {@code 500ms}, {@code 10s}, {@code 2m}, {@code 1h}; a bare number counts seconds. */
public final class DurationConverter implements ITypeConverter<Duration> {
    @Override
    public Duration convert(String text) {
        long ns = GoDuration.parseNs(text.matches("\\d+") ? text + "s" : text);
        if (ns < 0) {
            throw new TypeConversionException("'" + text + "' is not a duration such as 500ms, 10s, 2m or 1h");
        }
        return Duration.ofNanos(ns);
    }
}
