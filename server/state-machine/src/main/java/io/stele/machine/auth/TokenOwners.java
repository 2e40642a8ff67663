package io.stele.machine.auth;

import io.stele.machine.record.AuthRecord;
import java.util.Arrays;
import java.util.TreeMap;
import java.util.TreeSet;

/** The renewal indexes of each user's tokens, for evictions below feature level 6. Derived from a full token table. */
final class TokenOwners {
    private final TreeMap<byte[], TreeSet<Long>> byUser = new TreeMap<>(Arrays::compareUnsigned);

    void add(AuthRecord.Token token) {
        byUser.computeIfAbsent(token.user(), user -> new TreeSet<>()).add(token.renewedIndex());
    }

    void remove(AuthRecord.Token token) {
        TreeSet<Long> indexes = byUser.get(token.user());
        indexes.remove(token.renewedIndex());
        if (indexes.isEmpty()) {
            byUser.remove(token.user());
        }
    }

    /** The oldest renewal index of the user with the most tokens. In a tie, {@code requester} loses its own. */
    long oldestOfLargest(byte[] requester) {
        TreeSet<Long> largest = byUser.getOrDefault(requester, new TreeSet<>());
        for (TreeSet<Long> indexes : byUser.values()) {
            largest = indexes.size() > largest.size() ? indexes : largest;
        }
        return largest.first();
    }
}
