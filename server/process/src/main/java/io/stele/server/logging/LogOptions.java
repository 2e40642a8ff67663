package io.stele.server.logging;

import io.stele.server.config.Flag;
import io.stele.server.config.FlagClass;
import io.stele.server.config.HelpTopic;
import io.stele.settings.ConfigException;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** The flags for the log's destination and format. */
public final class LogOptions {
    @Flag(topic = HelpTopic.LOGS, scope = FlagClass.HOST)
    @Option(
            names = "--log-format",
            defaultValue = "console",
            paramLabel = "FORMAT",
            description = "console, or json for one object per line as etcd writes them (default: ${DEFAULT-VALUE}).")
    private String format;

    @Flag(topic = HelpTopic.LOGS, scope = FlagClass.HOST)
    @Option(
            names = "--log-outputs",
            defaultValue = "default",
            paramLabel = "TARGETS",
            description = "Where to log: stderr, stdout or file paths (default: stderr).")
    private String outputs;

    @Flag(topic = HelpTopic.LOGS, scope = FlagClass.HOST)
    @Option(
            names = "--enable-log-rotation",
            arity = "0..1",
            defaultValue = "false",
            fallbackValue = "true",
            paramLabel = "BOOL",
            description = "Rotate the files of --log-outputs (default: ${DEFAULT-VALUE}).")
    private boolean rotates;

    @Flag(topic = HelpTopic.LOGS, scope = FlagClass.HOST)
    @Option(
            names = "--log-rotation-config-json",
            defaultValue = "{}",
            paramLabel = "JSON",
            description = "Object with maxsize (MiB, default 100), maxage (days), maxbackups, localtime and compress."
                    + " By default all old files are kept.")
    private String rotation;

    /** Throws {@link ConfigException} if a value is invalid. Returns the rotation, or null. */
    public LogRotation check() {
        if (!format.matches("console|json")) {
            throw new ConfigException("--log-format must be console or json, got '" + format + "'");
        }
        return rotates ? LogRotation.parse(rotation) : null;
    }

    /** Also throws if a file cannot be written. */
    public void apply() {
        List<String> targets = Stream.of(outputs.split(",", -1))
                .map(target -> target.trim().replaceFirst("^file://(localhost)?", ""))
                .distinct()
                .toList();
        LogSetup.to(targets, format.equals("json"), check());
    }
}
