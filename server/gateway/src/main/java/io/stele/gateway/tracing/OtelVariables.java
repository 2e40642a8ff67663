package io.stele.gateway.tracing;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** OpenTelemetry's environment variables. Their values may be secrets, and reach no message. */
final class OtelVariables {
    private static final System.Logger LOG = System.getLogger(OtelVariables.class.getName());

    private final Map<String, String> environment;
    private final Set<String> readNames = new HashSet<>();

    OtelVariables(Map<String, String> environment) {
        this.environment = environment;
    }

    /** The name of the variable for a setting of the exporter. That for traces goes before that for all signals. */
    String exporter(String setting) {
        String forTraces = "OTEL_EXPORTER_OTLP_TRACES_" + setting;
        return value(forTraces).isEmpty() ? "OTEL_EXPORTER_OTLP_" + setting : forTraces;
    }

    /** Empty if it is not set. */
    String value(String name) {
        readNames.add(name);
        return environment.getOrDefault(name, "").strip();
    }

    /** Passes the value on, if there is one. A value that {@code to} rejects is logged and skipped. */
    void apply(String name, Consumer<String> to) {
        apply(name, value(name), to);
    }

    private static void apply(String name, String text, Consumer<String> to) {
        try {
            if (!text.isBlank()) {
                to.accept(text);
            }
        } catch (IllegalArgumentException e) {
            LOG.log(System.Logger.Level.WARNING, "tracing ignores an invalid value in " + name);
        }
    }

    /** Likewise for each entry of a list such as {@code a=1,b=two%20words}. */
    void applyPairs(String name, BiConsumer<String, String> to) {
        for (String entry : value(name).split(",", -1)) {
            apply(name, entry, pair -> {
                String[] parts = pair.split("=", 2);
                if (parts.length < 2 || parts[0].isBlank()) {
                    throw new IllegalArgumentException("not a pair");
                }
                to.accept(
                        parts[0].strip(),
                        URLDecoder.decode(parts[1].strip().replace("+", "%2B"), StandardCharsets.UTF_8));
            });
        }
    }

    void logUnread() {
        List<String> names = environment.keySet().stream()
                .filter(name -> name.startsWith("OTEL_") && !readNames.contains(name))
                .sorted()
                .toList();
        if (!names.isEmpty()) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "tracing ignores " + String.join(", ", names)
                            + "; flags set the collector, the service name and the sampling rate");
        }
    }
}
