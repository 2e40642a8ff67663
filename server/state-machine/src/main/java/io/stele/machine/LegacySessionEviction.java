package io.stele.machine;

import io.stele.machine.auth.TokenTable;
import java.util.Collections;
import java.util.Comparator;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.TreeMap;

/**
 * Makes room in a full table of sessions below feature level 6, exactly as the releases of those levels do. It evicts
 * the least recently used sessions, by log index, even if they are in use. From level 3 on, it spares the sessions of
 * all owners but the one with the most.
 */
final class LegacySessionEviction {
    static final int BATCH = 16;

    private record Victim(long id, long usedIndex) {}

    private LegacySessionEviction() {}

    static void evict(SessionTable sessions, int featureLevel) {
        String largest = featureLevel < TokenTable.FAIR_EVICTION_LEVEL ? null : largestOwner(sessions);
        // An entry uses one session, so no two have the same index.
        var newestFirst =
                new PriorityQueue<>(Comparator.comparingLong(Victim::usedIndex).reversed());
        sessions.forEach(SessionTable.FIRST_ID, SessionTable.LAST_ID, (id, usedIndex) -> {
            boolean isOlder = newestFirst.size() < BATCH || usedIndex < newestFirst.peek().usedIndex;
            if (isOlder
                    && (largest == null
                            || sessions.owner(id).isEmpty()
                            || sessions.owner(id).equals(largest))) {
                newestFirst.add(new Victim(id, usedIndex));
                if (newestFirst.size() > BATCH) {
                    newestFirst.poll();
                }
            }
        });
        while (!newestFirst.isEmpty()) {
            sessions.close(newestFirst.poll().id);
        }
    }

    /** The first by name in a tie; empty if no session has an owner. */
    private static String largestOwner(SessionTable sessions) {
        TreeMap<String, Integer> counts = new TreeMap<>();
        sessions.forEachOwner(owner -> counts.merge(owner, 1, Integer::sum));
        return counts.isEmpty()
                ? ""
                : Collections.max(counts.entrySet(), Map.Entry.comparingByValue())
                        .getKey();
    }
}
