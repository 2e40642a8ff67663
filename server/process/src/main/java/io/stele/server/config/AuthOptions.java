package io.stele.server.config;

import io.stele.protocol.GoDuration;
import io.stele.settings.AuthConfig;
import io.stele.settings.ConfigException;
import io.stele.settings.UserLimits;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** The flags for authentication tokens, the audit log and limits per user. */
final class AuthOptions {
    private static final List<String> JWT_OPTIONS = List.of("sign-method", "pub-key", "priv-key", "ttl");

    @Flag(topic = HelpTopic.AUTHENTICATION, scope = FlagClass.CLUSTER)
    @Option(
            names = "--auth-token",
            defaultValue = "simple",
            paramLabel = "TYPE",
            description = "Token type, the same on all members: simple, or"
                    + " jwt,sign-method=RS256,priv-key=FILE[,pub-key=FILE][,ttl=5m]. Key files are reloaded"
                    + " when they change (default: ${DEFAULT-VALUE}).")
    private String token;

    @Flag(topic = HelpTopic.AUTHENTICATION, scope = FlagClass.CLUSTER)
    @Option(
            names = "--auth-token-ttl",
            defaultValue = "300",
            paramLabel = "SECONDS",
            description = "Seconds after its last use until a simple token expires (default: ${DEFAULT-VALUE}).")
    private long tokenTtlSeconds;

    @Flag(topic = HelpTopic.AUTHENTICATION, scope = FlagClass.CLUSTER)
    @Option(
            names = "--audit-log-file",
            paramLabel = "FILE",
            description = "Append logins, denials and administrative calls to this file as JSON lines.")
    private String auditLog;

    @Flag(topic = HelpTopic.AUTHENTICATION, scope = FlagClass.CLUSTER)
    @Option(
            names = "--audit-log-max-bytes",
            defaultValue = "104857600",
            paramLabel = "BYTES",
            description =
                    "Size at which the audit log is rotated; five old files are kept" + " (default: ${DEFAULT-VALUE}).")
    private long auditLogBytesMax;

    @Flag(topic = HelpTopic.AUTHENTICATION, scope = FlagClass.CLUSTER)
    @Option(
            names = "--user-limits-file",
            paramLabel = "FILE",
            description = "YAML file with limits per user on requests, bytes read and watches."
                    + " It is reloaded when it changes.")
    private String userLimits;

    AuthConfig toConfig() {
        if (tokenTtlSeconds < 0) {
            throw new ConfigException("--auth-token-ttl must not be negative, got " + tokenTtlSeconds);
        }
        if (auditLogBytesMax <= 0) {
            throw new ConfigException("--audit-log-max-bytes must be positive, got " + auditLogBytesMax);
        }
        if (path(userLimits) != null) {
            UserLimits.read(path(userLimits)); // a mistake is reported before the data directory is touched
        }
        // As in etcd, 0 selects the default. The cap of 68 years keeps sums of nanoseconds from overflowing.
        long ttlNs = tokenTtlSeconds == 0
                ? AuthConfig.DEFAULT.tokenTtlNs()
                : TimeUnit.SECONDS.toNanos(Math.min(tokenTtlSeconds, Integer.MAX_VALUE));
        return new AuthConfig(jwt(), ttlNs, path(auditLog), auditLogBytesMax, path(userLimits));
    }

    List<String> warnings() {
        return Stream.of(token.split(",", -1))
                .skip(1)
                .map(part -> part.replaceFirst("=.*", ""))
                .filter(name -> !JWT_OPTIONS.contains(name))
                .map(name -> "--auth-token: ignoring the unknown option '" + (isWord(name) ? name : "[redacted]") + "'")
                .toList();
    }

    private AuthConfig.Jwt jwt() {
        List<String> parts = List.of(token.split(",", -1));
        if (token.isEmpty() || parts.get(0).equals("simple")) {
            return null;
        }
        if (!parts.get(0).equals("jwt")) {
            throw new ConfigException("--auth-token must begin with simple or jwt" + got(parts.get(0)));
        }
        Map<String, String> options = new HashMap<>();
        for (String part : parts.subList(1, parts.size())) {
            String[] pair = part.split("=", 2);
            if (pair.length != 2) {
                throw new ConfigException(
                        "--auth-token: expected NAME=VALUE with one of " + String.join(", ", JWT_OPTIONS) + got(part));
            }
            if (options.put(pair[0], pair[1]) != null) {
                throw new ConfigException("--auth-token: " + pair[0] + " is given twice");
            }
        }
        return new AuthConfig.Jwt(
                options.getOrDefault("sign-method", ""),
                path(options.get("pub-key")),
                path(options.get("priv-key")),
                GoDuration.parseNs(options.getOrDefault("ttl", "5m")));
    }

    /** Because of the flag's name, users may pass a token or a secret as its value, which an error must not quote. */
    private static String got(String text) {
        return isWord(text) ? ", got '" + text + "'" : "; it takes the type of tokens, not a token or a secret";
    }

    private static boolean isWord(String text) {
        return text.matches("[A-Za-z-]{0,12}");
    }

    private static Path path(String text) {
        return text == null || text.isEmpty() ? null : Path.of(text);
    }
}
