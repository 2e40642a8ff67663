package io.stele.ctl;

import io.stele.ctl.command.CommandLine;
import io.stele.ctl.command.Invocation;
import io.stele.ctl.text.Console;
import io.stele.ctl.text.Octets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Lets {@code stele-bench} find a cluster as {@code stelectl} does. It is no API for applications. */
public final class ConnectionFlags {
    private ConnectionFlags() {}

    /** An environment that has nothing but this context. */
    public static Map<String, String> onlyContext(String file) {
        return Map.of(ContextFile.VARIABLE, file);
    }

    /**
     * Adds what the variables and the context give to the global flags, which are named without dashes. A flag
     * overrides its variable. Variables that go with other endpoints describe another cluster, and are ignored.
     */
    public static Map<String, String> complete(Map<String, String> given, Map<String, String> environment) {
        String theirs = environment.getOrDefault(variable(Invocation.ENDPOINTS), "");
        boolean isOther = !theirs.isEmpty()
                && !given.getOrDefault(Invocation.ENDPOINTS, theirs).equals(theirs);
        Map<String, String> variables = new HashMap<>(isOther ? onlyContext("none") : environment);
        variables.keySet().removeIf(name -> name.endsWith("CTL_DISCOVERY_SRV")); // stele-bench needs endpoints
        if (given.containsKey("user") && variables.containsKey(variable("user"))) {
            variables.remove(variable("password"));
        }
        List<String> words = new ArrayList<>(List.of("version"));
        given.forEach((name, value) -> {
            words.add("--" + name + "=" + Octets.utf8(value));
            variables.remove(variable(name));
        });
        Map<String, String> values =
                Environment.values(variables, CommandLine.parse(CommandTable.ROOT, words), Console.standard());
        values.replaceAll((name, value) -> Octets.text(value));
        return values;
    }

    private static String variable(String flag) {
        return "STELECTL_" + flag.toUpperCase(Locale.ROOT).replace('-', '_');
    }
}
