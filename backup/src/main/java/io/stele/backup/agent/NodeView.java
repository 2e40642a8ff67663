package io.stele.backup.agent;

import io.stele.backup.Point;
import java.util.List;

/**
 * What the backup's thread knows of the node at one moment.
 *
 * @param relations one for each point that was asked about
 * @param isCurrent whether the member has a leader and has applied an entry of that leader's term
 * @param isCaughtUp whether it is current and has applied all that it knows to be committed
 * @param start where a new series would begin
 * @param walAfterIndex the WAL holds the entries after this index
 * @param timeMs the wall-clock time of this view
 */
public record NodeView(
        List<Relation> relations,
        boolean isLeader,
        boolean isCurrent,
        boolean isCaughtUp,
        Point applied,
        Point start,
        long walAfterIndex,
        long timeMs) {}
