package io.stele.backup;

import java.util.List;

/**
 * The keys with which a store is opened, by their IDs.
 *
 * @param ids oldest first
 * @param primary the one that encrypts; null without encryption
 */
public record KeyRing(List<String> ids, String primary) {
    public static final KeyRing NONE = new KeyRing(List.of(), null);

    /**
     * Whether the primary key has replaced this one. A later key has not been replaced: another member got the
     * promotion first, and the two must not undo each other's work.
     */
    public boolean isRetired(String id) {
        return ids.indexOf(id) < ids.indexOf(primary);
    }
}
