package io.stele.machine.index;

import io.stele.machine.model.Reply;
import io.stele.machine.model.Request;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Random writes of labelled values and random selectors, with an oracle that parses neither. */
public final class LabelWorkload {
    /** Neighbours in the key order, one that is a prefix's end, and one without an end. */
    public static final List<String> PREFIXES = List.of("a/", "a0", "\u00ff");

    private static final List<String> NAMES = List.of("app", "tier", "n", "id");
    private static final long LEASE = 7;

    /** A selector's text and its meaning. */
    public record Filter(String text, Predicate<Map<String, String>> test) {}

    private final Random random;
    private final Map<String, Map<String, String>> labelsByValue = new HashMap<>();

    public LabelWorkload(Random random) {
        this.random = random;
    }

    /** Whether a pair, which may be null, matches. */
    public boolean matches(Filter filter, Reply.Pair pair) {
        return pair != null && filter.test.test(labelsByValue.get(pair.value()));
    }

    public String prefix() {
        return PREFIXES.get(random.nextInt(PREFIXES.size()));
    }

    public static String endOf(String prefix) {
        int last = prefix.length() - 1;
        return prefix.equals("\u00ff") ? "\0" : prefix.substring(0, last) + (char) (prefix.charAt(last) + 1);
    }

    public String key(String prefix) {
        int number = random.nextInt(60);
        return prefix + (number == 0 ? "" : number < 4 ? "\0".repeat(number) : Integer.toString(number));
    }

    public Request write() {
        String prefix = random.nextInt(20) == 0 ? "b" : prefix();
        String key = key(prefix);
        return switch (random.nextInt(30)) {
            case 0, 1, 2, 3 -> Request.delete(key);
            case 4 -> Request.deleteRange(key, random.nextInt(20) == 0 ? "\0" : key + "9");
            case 5, 6 -> new Request.LeaseGrant(LEASE, 60);
            case 7 ->
                random.nextBoolean() ? new Request.LeaseRevoke(LEASE) : new Request.Put(key, "", 0, false, true, false);
            case 8, 9 -> Request.put(key, value(), LEASE);
            case 10, 11, 12 ->
                Request.txn(Request.put(key, value()), Request.delete(key(prefix)), Request.put(key(prefix), value()));
            // An unbounded deletion passes the check for duplicate keys, so one revision changes this key twice.
            case 13 -> new Request.Txn(List.of(), twice("\u00ff9"), List.of());
            default -> Request.put(key, value());
        };
    }

    private List<Request.Operation> twice(String key) {
        List<Request.Operation> both =
                new ArrayList<>(List.of(Request.put(key, value()), Request.deleteRange(key, "\0")));
        Collections.shuffle(both, random);
        return both;
    }

    private String value() {
        Map<String, String> labels = new LinkedHashMap<>();
        for (String name : NAMES) {
            if (random.nextInt(3) > 0) {
                labels.put(name, labelValue(name));
            }
        }
        int kind = random.nextInt(25);
        for (int i = 0; kind == 0 && i <= LabelRecord.POSTINGS_MAX; i++) {
            labels.put("x" + i, "");
        }
        String text = labels.entrySet().stream()
                .map(label -> '"' + label.getKey() + "\":\"" + label.getValue() + '"')
                .collect(
                        Collectors.joining(",", "{\"l\":{", "},\"v\":" + random.nextInt(100) + (kind == 1 ? "" : "}")));
        labelsByValue.put(text, kind == 1 ? Map.of() : labels);
        return text;
    }

    private String labelValue(String name) {
        int number = random.nextInt(name.equals("id") ? 100 : 3);
        return number == 0 ? "" : Integer.toString(number);
    }

    public Filter filter() {
        List<String> texts = new ArrayList<>();
        Predicate<Map<String, String>> all = labels -> true;
        for (int i = random.nextInt(10) == 0 ? 0 : 1 + random.nextInt(3); i > 0; i--) {
            Filter one = requirement(NAMES.get(random.nextInt(NAMES.size())));
            texts.add(one.text);
            all = all.and(one.test);
        }
        return new Filter(String.join(",", texts), all);
    }

    private Filter requirement(String name) {
        String value = labelValue(name);
        List<String> set = Stream.generate(() -> labelValue(name))
                .limit(name.equals("id") ? 40 : 2)
                .toList();
        String listed = " (" + String.join(",", set) + ")";
        return switch (random.nextInt(9)) {
            case 0, 1 -> new Filter(name + "=" + value, labels -> value.equals(labels.get(name)));
            case 2 -> new Filter(name + "!=" + value, labels -> !value.equals(labels.get(name)));
            case 3, 4 -> new Filter(name + " in" + listed, labels -> set.contains(labels.getOrDefault(name, "-")));
            case 5 -> new Filter(name + " notin" + listed, labels -> !set.contains(labels.getOrDefault(name, "-")));
            case 6 -> new Filter(name, labels -> labels.containsKey(name));
            case 7 -> new Filter("!" + name, labels -> !labels.containsKey(name));
            default -> new Filter(name + ">1", labels -> Integer.parseInt("0" + labels.getOrDefault(name, "")) > 1);
        };
    }
}
