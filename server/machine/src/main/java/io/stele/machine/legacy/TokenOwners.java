package io.stele.machine.legacy;

import java.util.Arrays;
import java.util.TreeMap;
import java.util.TreeSet;

/** The renewal indexes of each user's tokens, for evictions below feature level 6. Derived from a full token table. */
public final class TokenOwners {
    private final TreeMap<byte[], TreeSet<Long>> byUser = new TreeMap<>(Arrays::compareUnsigned);

    public void add(byte[] user, long renewedIndex) {
        byUser.computeIfAbsent(user, same -> new TreeSet<>()).add(renewedIndex);
    }

    public void remove(byte[] user, long renewedIndex) {
        TreeSet<Long> indexes = byUser.get(user);
        indexes.remove(renewedIndex);
        if (indexes.isEmpty()) {
            byUser.remove(user);
        }
    }

    /** The oldest renewal index of the user with the most tokens. In a tie, {@code requester} loses its own. */
    public long oldestOfLargest(byte[] requester) {
        TreeSet<Long> largest = byUser.getOrDefault(requester, new TreeSet<>());
        for (TreeSet<Long> indexes : byUser.values()) {
            largest = indexes.size() > largest.size() ? indexes : largest;
        }
        return largest.first();
    }
}
