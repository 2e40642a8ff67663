package io.stele.simulator.message;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The labelled values and selectors of simulated clients, and their meaning without the server's parsers. */
public final class SimLabels {
    public static final String POINTER = "/l";

    private static final List<String> NAMES = List.of("a", "b", "c");
    private static final Pattern LABEL = Pattern.compile("\"(\\w)\":\"(\\d)\"");
    /** No requirement below contains it. */
    private static final String SEPARATOR = " , ";

    private static final Map<String, Predicate<Map<String, String>>> REQUIREMENTS = new TreeMap<>();

    static {
        for (String name : NAMES) {
            REQUIREMENTS.put(name + "=0", labels -> "0".equals(labels.get(name)));
            REQUIREMENTS.put(name + "==1", labels -> "1".equals(labels.get(name)));
            REQUIREMENTS.put(name + "!=1", labels -> !"1".equals(labels.get(name)));
            REQUIREMENTS.put(name + " in (1,2)", labels -> "12".contains(labels.getOrDefault(name, "-")));
            REQUIREMENTS.put(name + " notin (0,2)", labels -> !"02".contains(labels.getOrDefault(name, "-")));
            REQUIREMENTS.put(name + "<2", labels -> "01".contains(labels.getOrDefault(name, "-")));
            REQUIREMENTS.put(name, labels -> labels.containsKey(name));
            REQUIREMENTS.put("!" + name, labels -> !labels.containsKey(name));
        }
    }

    private SimLabels() {}

    /** A JSON object with labels and the given bytes of padding. One in ten lacks its last brace and has no labels. */
    public static byte[] value(SplittableRandom random, int paddingLength) {
        StringJoiner labels = new StringJoiner(",", "{\"l\":{", "}");
        for (String name : NAMES) {
            if (random.nextInt(4) > 0) {
                labels.add('"' + name + "\":\"" + random.nextInt(3) + '"');
            }
        }
        String rest = ",\"id\":" + random.nextLong() + ",\"padding\":\"" + "x".repeat(paddingLength) + '"';
        return (labels + rest + (random.nextInt(10) == 0 ? "" : "}")).getBytes(US_ASCII);
    }

    public static String selector(SplittableRandom random) {
        List<String> all = List.copyOf(REQUIREMENTS.keySet());
        String first = all.get(random.nextInt(all.size()));
        return random.nextBoolean() ? first : first + SEPARATOR + all.get(random.nextInt(all.size()));
    }

    /** For a selector made here. Values that were not made here have no labels. */
    public static boolean matches(String selector, byte[] value) {
        Map<String, String> labels = new TreeMap<>();
        String text = new String(value, US_ASCII);
        if (text.startsWith("{\"l\":{") && text.endsWith("}")) {
            Matcher label = LABEL.matcher(text).region(0, text.indexOf('}'));
            while (label.find()) {
                labels.put(label.group(1), label.group(2));
            }
        }
        return Arrays.stream(selector.split(SEPARATOR, -1))
                .allMatch(one -> REQUIREMENTS.get(one).test(labels));
    }
}
