package io.stele.admin.lifecycle.rules;

import java.util.List;

/**
 * What a member without a leader knows of writes that its cluster may have lost.
 *
 * @param areAwaited whether it has a vote floor that no leader has repaired, so that no election can count on it
 * @param unlistedIds the running members that its member list lacks, which may have those writes
 */
public record LostWrites(boolean areAwaited, List<Long> unlistedIds) {
    public static final LostWrites NONE = new LostWrites(false, List.of());
}
