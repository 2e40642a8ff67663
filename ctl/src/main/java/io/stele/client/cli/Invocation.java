package io.stele.client.cli;

import java.util.ArrayList;
import java.util.List;

/** One running command: its arguments, its flag values and its session. */
final class Invocation {
    private final Session session;
    private final CommandLine line;

    Invocation(Session session, CommandLine line) {
        this.session = session;
        this.line = line;
    }

    Session session() {
        return session;
    }

    Console console() {
        return session.console();
    }

    List<String> arguments() {
        return line.arguments();
    }

    CommandLine line() {
        return line;
    }

    /** The value of a flag: from the command line, else from the environment or the shell, else its default. */
    String text(String name) {
        String given = line.given(name);
        if (given != null) {
            return given;
        }
        Flag flag = line.command().flag(name);
        String global = session.global(name);
        return global != null ? global : flag.defaultValue();
    }

    boolean flag(String name) {
        return GoNumber.parseBoolean(text(name));
    }

    long number(String name) {
        return GoNumber.parseLong(text(name), 0);
    }

    long durationNs(String name) {
        return GoNumber.parseDurationNs(text(name));
    }

    /** The format for key and lease replies. A table cannot show those, and is refused before anything is sent. */
    OutputFormat format() {
        OutputFormat format = anyFormat(false);
        if (format instanceof TableFormat) {
            throw TableFormat.unsupported();
        }
        return format;
    }

    OutputFormat anyFormat(boolean valuesOnly) {
        return OutputFormat.of(text(CommandTable.WRITE_OUT), console(), flag(CommandTable.HEX), valuesOnly);
    }

    List<String> endpoints() {
        List<String> endpoints = new ArrayList<>();
        for (String endpoint : text(CommandTable.ENDPOINTS).split(",", -1)) {
            if (!endpoint.isBlank()) {
                endpoints.add(endpoint.trim());
            }
        }
        if (endpoints.isEmpty()) {
            throw new CliException(CliException.ERROR, "no endpoint given; use --endpoints host:port");
        }
        return endpoints;
    }

    Store store() {
        return store(endpoints());
    }

    Store store(List<String> endpoints) {
        return store(endpoints, Security.of(this, ""), false);
    }

    /** The destination of make-mirror, with exactly-once writes. */
    Store destinationStore(List<String> endpoints) {
        return store(endpoints, Security.of(this, Security.DESTINATION), true);
    }

    private Store store(List<String> endpoints, Security security, boolean isNumbered) {
        return session.store(
                endpoints,
                security,
                durationNs(CommandTable.DIAL_TIMEOUT),
                durationNs(CommandTable.COMMAND_TIMEOUT),
                isNumbered);
    }

    static CliException badArguments(String text) {
        return new CliException(CliException.BAD_ARGUMENTS, text);
    }
}
