package io.stele.node.recovery;

import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.collections.LongHashSet;

/**
 * The configurations that peers report as applied. A lagging member's own configuration may name members that have been
 * removed and will never acknowledge its incarnation, while the newest configuration needs its vote.
 *
 * <p>A peer that has applied a configuration holds every entry committed before it. So a quorum of that configuration
 * is as good for the handshake as a quorum of the member's own.
 */
final class PeerConfigurations {
    private record Configuration(long appliedIndex, long memberDigest, int voterCount) {}

    private final Long2ObjectHashMap<Configuration> reported = new Long2ObjectHashMap<>();

    /** {@code voterCount}: 0 if the member is no voter. */
    void put(long memberId, long appliedIndex, long memberDigest, int voterCount) {
        reported.put(memberId, new Configuration(appliedIndex, memberDigest, voterCount));
    }

    /** Whether this member and the peers that acknowledged it are a quorum of their newest configuration. */
    boolean isAcknowledgedByQuorum(LongHashSet acknowledgedBy, long appliedIndex) {
        Configuration newest = null;
        for (long memberId : acknowledgedBy) {
            Configuration configuration = reported.get(memberId);
            if (configuration != null && configuration.voterCount > 0 && configuration.appliedIndex > appliedIndex) {
                newest = newest == null || configuration.appliedIndex > newest.appliedIndex ? configuration : newest;
            }
        }
        return newest != null && votersOf(newest, acknowledgedBy) >= newest.voterCount / 2;
    }

    /** Counts the acknowledging peers that are voters of exactly this configuration. */
    private int votersOf(Configuration newest, LongHashSet acknowledgedBy) {
        int count = 0;
        for (long memberId : acknowledgedBy) {
            Configuration configuration = reported.get(memberId);
            boolean isSame = configuration != null && configuration.memberDigest == newest.memberDigest;
            count += isSame && configuration.voterCount > 0 ? 1 : 0;
        }
        return count;
    }
}
