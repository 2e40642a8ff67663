package io.stele.machine.legacy;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.agrona.collections.LongLongConsumer;

/**
 * Makes room in a full table of sessions below feature level 6, exactly as the releases of those levels do. It evicts
 * the least recently used sessions, by log index, even if they are in use. From level 3 on, it spares the sessions of
 * all owners but the one with the most.
 */
public final class SessionEviction {
    public static final int BATCH = 16;

    /** The feature level from which a full table of sessions or tokens evicts those of its largest owner. */
    public static final int FAIR_LEVEL = 3;

    private record Victim(long id, long usedIndex) {}

    private SessionEviction() {}

    /**
     * Returns the IDs to close.
     *
     * @param sessions reports each session's ID and the log index of its last use
     * @param owners reports the owner of each session that has one
     */
    public static List<Long> victims(
            Consumer<LongLongConsumer> sessions,
            Consumer<Consumer<String>> owners,
            LongFunction<String> ownerOf,
            int featureLevel) {
        String largest = featureLevel < FAIR_LEVEL ? null : largestOwner(owners);
        // An entry uses one session, so no two have the same index.
        var newestFirst =
                new PriorityQueue<>(Comparator.comparingLong(Victim::usedIndex).reversed());
        sessions.accept((id, usedIndex) -> {
            boolean isOlder = newestFirst.size() < BATCH || usedIndex < newestFirst.peek().usedIndex;
            if (isOlder
                    && (largest == null
                            || ownerOf.apply(id).isEmpty()
                            || ownerOf.apply(id).equals(largest))) {
                newestFirst.add(new Victim(id, usedIndex));
                if (newestFirst.size() > BATCH) {
                    newestFirst.poll();
                }
            }
        });
        return newestFirst.stream()
                .sorted(newestFirst.comparator())
                .map(Victim::id)
                .toList();
    }

    /** The first by name in a tie; empty if no session has an owner. */
    private static String largestOwner(Consumer<Consumer<String>> owners) {
        TreeMap<String, Integer> counts = new TreeMap<>();
        owners.accept(owner -> counts.merge(owner, 1, Integer::sum));
        return counts.isEmpty()
                ? ""
                : Collections.max(counts.entrySet(), Map.Entry.comparingByValue())
                        .getKey();
    }
}
