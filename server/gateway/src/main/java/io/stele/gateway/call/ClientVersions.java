package io.stele.gateway.call;

import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.regex.Pattern;

/** Counts calls by the API version that their clients announce. Clients choose the text, so it is bounded. */
public final class ClientVersions {
    private static final int VERSIONS_MAX = 32;
    private static final Pattern VERSION = Pattern.compile("[0-9A-Za-z.+-]{1,32}");

    /** The calls of one version. */
    public record Counts(LongAdder unary, LongAdder stream) {
        Counts() {
            this(new LongAdder(), new LongAdder());
        }
    }

    private final Counts unknown = new Counts();
    private final Map<String, Counts> known = new ConcurrentHashMap<>(Map.of("unknown", unknown));

    /** {@code version}: null if the client sent none. Any thread. */
    void onCall(CharSequence version, boolean isUnary) {
        Counts counts = version == null ? unknown : known.get(version.toString());
        if (counts == null) {
            counts = known.size() < VERSIONS_MAX && VERSION.matcher(version).matches()
                    ? known.computeIfAbsent(version.toString(), added -> new Counts())
                    : unknown;
        }
        (isUnary ? counts.unary() : counts.stream()).increment();
    }

    public Map<String, Counts> all() {
        return new TreeMap<>(known);
    }
}
