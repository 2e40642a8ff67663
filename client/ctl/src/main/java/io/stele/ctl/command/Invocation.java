package io.stele.ctl.command;

import io.stele.client.SteleClient;
import io.stele.ctl.format.ListFormat;
import io.stele.ctl.format.OutputFormat;
import io.stele.ctl.text.CliException;
import io.stele.ctl.text.Console;
import io.stele.ctl.text.GoNumber;
import java.util.ArrayList;
import java.util.List;

/** One running command: its arguments, its flag values and its runner. */
public final class Invocation {
    public static final String ENDPOINTS = "endpoints";
    public static final String DISCOVERY_SRV = "discovery-srv";
    public static final String DISCOVERY_SRV_NAME = "discovery-srv-name";
    public static final String INSECURE_DISCOVERY = "insecure-discovery";
    public static final String WRITE_OUT = "write-out";
    public static final String HEX = "hex";
    public static final String DIAL_TIMEOUT = "dial-timeout";
    public static final String COMMAND_TIMEOUT = "command-timeout";

    private final CommandRunner runner;
    private final CommandLine line;
    private List<String> discovered;

    public Invocation(CommandRunner runner, CommandLine line) {
        this.runner = runner;
        this.line = line;
    }

    public CommandRunner runner() {
        return runner;
    }

    public Console console() {
        return runner.console();
    }

    public List<String> arguments() {
        return line.arguments();
    }

    /** The arguments, of which there must be exactly this many. */
    public List<String> requireArguments(int count, String complaint) {
        if (arguments().size() != count) {
            throw badArguments(complaint);
        }
        return arguments();
    }

    /** The only argument. */
    public String argument(String complaint) {
        return requireArguments(1, complaint).get(0);
    }

    public Command root() {
        return line.command().root();
    }

    public CommandLine line() {
        return line;
    }

    /** The value of a flag: from the command line, else from the environment or the shell, else its default. */
    public String text(String name) {
        String given = line.given(name);
        if (given != null) {
            return given;
        }
        Flag flag = line.command().flag(name);
        String global = runner.global(name);
        return global != null ? global : flag.defaultValue();
    }

    public boolean flag(String name) {
        return GoNumber.parseBoolean(text(name));
    }

    public long number(String name) {
        return GoNumber.parseLong(text(name), 0);
    }

    long durationNs(String name) {
        return GoNumber.parseDurationNs(text(name));
    }

    /** The format for key and lease replies. A table cannot show those, and is refused before anything is sent. */
    public OutputFormat format() {
        return format(false);
    }

    public OutputFormat format(boolean valuesOnly) {
        if (ListFormat.of(text(WRITE_OUT), console(), flag(HEX), valuesOnly) instanceof OutputFormat format) {
            return format;
        }
        throw new CliException(CliException.BAD_FEATURE, "table not supported as output format");
    }

    public ListFormat anyFormat() {
        return ListFormat.of(text(WRITE_OUT), console(), flag(HEX), false);
    }

    /** The domain in which to look the endpoints up, or empty. In a shell, a command's own endpoints override it. */
    String discoveryDomain() {
        return line.given(ENDPOINTS) != null && line.given(DISCOVERY_SRV) == null ? "" : text(DISCOVERY_SRV);
    }

    public List<String> endpoints() {
        if (!discoveryDomain().isEmpty()) {
            if (discovered == null) {
                discovered =
                        SrvDiscovery.endpoints(discoveryDomain(), text(DISCOVERY_SRV_NAME), flag(INSECURE_DISCOVERY));
            }
            return discovered;
        }
        List<String> endpoints = new ArrayList<>();
        // etcdctl reads the list as CSV, so an endpoint may be in quotes.
        for (String endpoint : text(ENDPOINTS).replace("\"", "").split(",", -1)) {
            if (!endpoint.isBlank()) {
                endpoints.add(endpoint.trim());
            }
        }
        if (endpoints.isEmpty()) {
            throw new CliException(CliException.ERROR, "no endpoint given; use --endpoints host:port");
        }
        return endpoints;
    }

    public SteleClient client() {
        return connection().client();
    }

    public Connection connection() {
        return connection(endpoints());
    }

    public Connection connection(List<String> endpoints) {
        return connection(endpoints, Security.of(this, ""), false);
    }

    /** The destination of make-mirror, with exactly-once writes. */
    public Connection destination(List<String> endpoints) {
        return connection(endpoints, Security.of(this, Security.DESTINATION), true);
    }

    private Connection connection(List<String> endpoints, Security security, boolean isNumbered) {
        long dialNs = durationNs(DIAL_TIMEOUT);
        long commandNs = durationNs(COMMAND_TIMEOUT);
        // As in etcdctl, a dial timeout of 0 leaves only the command's.
        return runner.connection(endpoints, security, dialNs == 0 ? commandNs : dialNs, commandNs, isNumbered);
    }

    public static CliException badArguments(String text) {
        return new CliException(CliException.BAD_ARGUMENTS, text);
    }
}
