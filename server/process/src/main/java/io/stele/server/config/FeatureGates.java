package io.stele.server.config;

import io.stele.protocol.GoLiteral;
import io.stele.settings.ConfigException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Reads etcd's {@code --feature-gates}: {@code Name=true,Other=false}. */
final class FeatureGates {
    static final String SET_MEMBER_LOCAL_ADDR = "SetMemberLocalAddr";

    /** Sets the gates that etcd calls alpha, as it does the one above, unless they are named. */
    private static final String ALL_ALPHA = "AllAlpha";

    private FeatureGates() {}

    static boolean isEnabled(String gates, String alphaGate) {
        Map<String, String> values = parse(gates);
        String name = values.containsKey(alphaGate) ? alphaGate : ALL_ALPHA;
        return GoLiteral.parseBoolean(values.getOrDefault(name, "false"))
                .orElseThrow(() -> new ConfigException(
                        "--feature-gates: " + name + " must be true or false, got '" + values.get(name) + "'"));
    }

    /** The names of the gates that have no effect. */
    static List<String> ignored(String gates) {
        return parse(gates).keySet().stream()
                .filter(name -> !name.equals(SET_MEMBER_LOCAL_ADDR) && !name.equals(ALL_ALPHA))
                .toList();
    }

    private static Map<String, String> parse(String gates) {
        Map<String, String> values = new LinkedHashMap<>();
        for (String gate : gates.split(",", -1)) {
            String[] parts = gate.split("=", 2);
            if (!gate.isBlank()) {
                values.put(parts[0].strip(), parts.length == 2 ? parts[1].strip() : "");
            }
        }
        return values;
    }
}
