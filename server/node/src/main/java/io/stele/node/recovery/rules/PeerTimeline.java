package io.stele.node.recovery.rules;

import io.stele.storage.wal.TimelineId;

/**
 * What a peer's handshake says about its timeline.
 *
 * @param leaderTerm the term in which the peer leads; 0 if it does not
 * @param isBlank whether it is known to have no timeline
 */
public record PeerTimeline(TimelineId timelineId, long leaderTerm, boolean isBlank) {}
