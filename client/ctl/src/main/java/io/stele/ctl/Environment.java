package io.stele.ctl;

import io.stele.ctl.command.CommandLine;
import io.stele.ctl.command.Flag;
import io.stele.ctl.command.Invocation;
import io.stele.ctl.keys.WatchCommand;
import io.stele.ctl.text.CliException;
import io.stele.ctl.text.Console;
import io.stele.ctl.text.GoQuote;
import io.stele.ctl.text.Octets;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/*
 * Global flags from the environment: --dial-timeout is STELECTL_DIAL_TIMEOUT. As in etcdctl, a flag and its variable
 * must not both be set, and an unknown STELECTL_ variable is reported and ignored. Unlike in etcdctl, a bad value is an
 * error.
 */
final class Environment {
    private static final String PREFIX = "STELECTL_";

    private static final String ETCDCTL_PREFIX = "ETCDCTL_";
    /** They say nothing about a cluster. */
    private static final List<String> GENERAL_FLAGS =
            List.of(Invocation.WRITE_OUT, Invocation.HEX, Invocation.DIAL_TIMEOUT, Invocation.COMMAND_TIMEOUT);

    private static final List<String> LOGIN_FLAGS = List.of("user", "password", "auth-jwt-token");

    private Environment() {}

    static Map<String, String> values(Map<String, String> environment, CommandLine line, Console console) {
        Map<String, String> values = new HashMap<>();
        Map<String, String> ours = new TreeMap<>();
        environment.forEach((name, value) -> {
            if (name.startsWith(PREFIX)) {
                ours.put(name, Octets.utf8(value));
            }
        });
        for (Flag flag : CommandTable.ROOT.flags()) {
            String name = variable(PREFIX, flag.name());
            String value = ours.remove(name);
            if (value == null || value.isEmpty()) {
                continue;
            }
            if (line.given(flag.name()) != null) {
                throw new CliException(
                        CliException.ERROR,
                        "conflicting environment variable " + GoQuote.quote(name)
                                + " is shadowed by corresponding command-line flag"
                                + " (either unset environment variable or disable flag)");
            }
            values.put(flag.name(), checked(flag, name, value));
        }
        ours.remove(ContextFile.VARIABLE);
        WatchCommand.VARIABLES.forEach(ours::remove);
        ours.forEach((name, value) -> console.complain("Warning: unrecognized environment variable " + Octets.utf8(name)
                + (name.matches(".*(USER|PASS|PW|TOKEN|JWT|SECRET|KEY|CRED|AUTH).*") ? "" : "=" + value)));
        for (Flag flag : CommandTable.ROOT.flags()) {
            if (line.given(flag.name()) != null) {
                values.put(flag.name(), line.given(flag.name()));
            }
        }
        addEtcdctlValues(environment, values);
        ContextFile.addTo(values, environment);
        return values;
    }

    /**
     * etcdctl's variables fill in the flags that are not set otherwise. If their endpoints or their domain are
     * overridden they describe another cluster, whose credentials must not be sent to this one.
     */
    private static void addEtcdctlValues(Map<String, String> environment, Map<String, String> values) {
        boolean isNamed = false;
        boolean differs = false;
        for (String flag : List.of(Invocation.ENDPOINTS, Invocation.DISCOVERY_SRV)) {
            String theirs = environment.getOrDefault(variable(ETCDCTL_PREFIX, flag), "");
            isNamed |= !theirs.isEmpty();
            differs |= !values.getOrDefault(flag, theirs).equals(theirs);
        }
        boolean isOtherCluster = isNamed && differs;
        boolean isOtherUser = values.containsKey("auth-jwt-token")
                || (values.containsKey("user")
                        && (environment.containsKey(ETCDCTL_PREFIX + "USER")
                                || environment.containsKey(ETCDCTL_PREFIX + "AUTH_JWT_TOKEN")));
        for (Flag flag : CommandTable.ROOT.flags()) {
            String name = variable(ETCDCTL_PREFIX, flag.name());
            String value = environment.getOrDefault(name, "");
            boolean isSkipped = flag.name().equals(CommandLine.HELP)
                    || (isOtherCluster && !GENERAL_FLAGS.contains(flag.name()))
                    || (isOtherUser && LOGIN_FLAGS.contains(flag.name()));
            if (!value.isEmpty() && !isSkipped && !values.containsKey(flag.name())) {
                values.put(flag.name(), checked(flag, name, Octets.utf8(value)));
            }
        }
    }

    private static String variable(String prefix, String flag) {
        return prefix + flag.toUpperCase(Locale.ROOT).replace('-', '_');
    }

    private static String checked(Flag flag, String name, String value) {
        try {
            flag.check(value);
            return value;
        } catch (IllegalArgumentException e) {
            throw new CliException(
                    CliException.ERROR,
                    "invalid value " + GoQuote.quote(value) + " for " + name + ": " + e.getMessage());
        }
    }
}
