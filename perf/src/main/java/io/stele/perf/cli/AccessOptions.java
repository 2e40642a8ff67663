package io.stele.perf.cli;

import io.stele.ctl.ConnectionFlags;
import io.stele.ctl.text.CliException;
import io.stele.perf.load.Access;
import io.stele.perf.option.Usage;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/** The endpoints, TLS and authentication options, with etcdctl's names, and what stelectl's context adds to them. */
@SuppressWarnings("UnusedVariable") // they are read by name, which also serves a second cluster's options
final class AccessOptions {

    private static final String SKIP = "insecure-skip-tls-verify";
    private static final List<String> FLAGS = List.of("endpoints", "cacert", "cert", "key", SKIP, "user", "password");

    /** Where a cluster is, and how to get in. */
    record Connection(List<String> endpoints, Access access) {}

    @Option(
            names = "--endpoints",
            order = 98,
            split = ",",
            paramLabel = "HOST:PORT",
            converter = EndpointConverter.class,
            description =
                    "Members, separated by commas. Default: as for stelectl, from its context or else 127.0.0.1:2379")
    List<String> endpoints;

    @Option(
            names = "--context",
            order = 99,
            paramLabel = "FILE",
            description = "A context of stelectl, or none. Default: the one that stelectl uses")
    private String context;

    @Option(
            names = "--cacert",
            order = 100,
            paramLabel = "FILE",
            description = "Use TLS and verify servers with this CA bundle.")
    private Path caFile;

    @Option(
            names = "--cert",
            order = 101,
            paramLabel = "FILE",
            description = "Use TLS and present this client certificate.")
    private Path certFile;

    @Option(names = "--key", order = 102, paramLabel = "FILE", description = "Private key of --cert.")
    private Path keyFile;

    @Option(names = "--" + SKIP, order = 103, description = "Use TLS and accept any server certificate.")
    private boolean skipsVerification;

    @Option(names = "--user", order = 104, paramLabel = "NAME[:PASSWORD]", description = "Log in as this user.")
    private String user;

    @Option(
            names = "--password",
            order = 105,
            paramLabel = "TEXT",
            description = "Password of --user. Default: the variable STELE_BENCH_PASSWORD")
    private String password;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command;

    /** From the flags alone, for commands that must not use a context. */
    Access toAccess() {
        return access("--", given("--"));
    }

    Connection connection() {
        return resolve("--", context == null ? System.getenv() : ConnectionFlags.onlyContext(context));
    }

    /** Uses a context only if a flag names it. */
    Connection explicit() {
        return other("--", context);
    }

    /** A second cluster, whose flags have this prefix. It gets none of the first one's credentials. */
    Connection other(String prefix, String otherContext) {
        return resolve(prefix, ConnectionFlags.onlyContext(otherContext == null ? "none" : otherContext));
    }

    private Connection resolve(String prefix, Map<String, String> environment) {
        try {
            Map<String, String> given = given(prefix);
            Map<String, String> flags = ConnectionFlags.complete(given, environment);
            String endpoints = flags.getOrDefault("endpoints", "127.0.0.1:2379");
            if (endpoints.startsWith("http://")) { // the scheme overrides a context's certificates
                flags.keySet()
                        .removeIf(name ->
                                List.of("cacert", "cert", "key", SKIP).contains(name) && !given.containsKey(name));
            }
            return new Connection(
                    Stream.of(endpoints.split(","))
                            .map(String::strip)
                            .map(EndpointConverter::endpoint)
                            .toList(),
                    access(prefix, flags));
        } catch (CliException | IllegalArgumentException e) {
            throw new ParameterException(command.commandLine(), e.getMessage(), e);
        }
    }

    private Map<String, String> given(String prefix) {
        Map<String, String> flags = new HashMap<>();
        for (String name : FLAGS) {
            var option = command.commandLine().getParseResult().matchedOption(prefix + name);
            if (option != null) {
                Object value = option.getValue();
                flags.put(
                        name,
                        name.equals("endpoints") ? String.join(",", option.originalStringValues()) : value.toString());
            }
        }
        String secret = System.getenv(
                "STELE_BENCH" + prefix.substring(1).replace('-', '_').toUpperCase(Locale.ROOT) + "PASSWORD");
        if (secret != null && flags.containsKey("user")) {
            flags.putIfAbsent("password", secret);
        }
        return flags;
    }

    private Access access(String prefix, Map<String, String> flags) {
        if (flags.containsKey("cert") != flags.containsKey("key")) {
            throw new ParameterException(
                    command.commandLine(), prefix + "cert and " + prefix + "key must be given together");
        }
        Function<String, Path> file = name -> flags.containsKey(name) ? Path.of(flags.get(name)) : null;
        boolean skips = flags.getOrDefault(SKIP, "").matches("(?i)1|t|true");
        boolean usesTls = skips
                || flags.containsKey("cacert")
                || flags.containsKey("cert")
                || flags.getOrDefault("endpoints", "").contains("https://");
        String name = flags.get("user");
        Access access = new Access(
                usesTls,
                file.apply("cacert"),
                file.apply("cert"),
                file.apply("key"),
                skips,
                name,
                flags.get("password"));
        if (name == null || access.password() != null) {
            return access;
        }
        int colon = name.indexOf(':');
        if (colon <= 0) {
            throw new ParameterException(
                    command.commandLine(), prefix + "user needs NAME:PASSWORD, or " + prefix + "password");
        }
        return access.as(name.substring(0, colon), name.substring(colon + 1));
    }

    /** {@code HOST:PORT}; a scheme before it is left out. */
    static final class EndpointConverter implements ITypeConverter<String> {
        private static final Pattern ENDPOINT = Pattern.compile("(?:https?://)?([^/\\s,]+:\\d{1,5})/?");

        static String endpoint(String text) {
            var matcher = ENDPOINT.matcher(text);
            Usage.require(matcher.matches(), "'" + text + "' is not HOST:PORT");
            String endpoint = matcher.group(1);
            int port = Integer.parseInt(endpoint.substring(endpoint.lastIndexOf(':') + 1));
            Usage.require(port > 0 && port < 65_536, "'" + text + "' has no port from 1 to 65535");
            return endpoint;
        }

        @Override
        public String convert(String text) {
            try {
                return endpoint(text);
            } catch (IllegalArgumentException e) {
                throw new TypeConversionException(e.getMessage());
            }
        }
    }
}
