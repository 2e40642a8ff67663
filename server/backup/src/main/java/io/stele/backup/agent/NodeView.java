package io.stele.backup.agent;

import io.stele.backup.Point;
import java.util.List;

/**
 * What the backup's thread knows of the node at one moment.
 *
 * @param number counts the views of this process, from 1
 * @param confirmation the latest one; only a sole voter's is of this very view
 * @param relations one for each point that was asked about
 * @param isLeader whether the member takes itself for the leader, which a deposed leader does too
 * @param leaderId 0 if the member knows no leader
 * @param hasPeers whether the cluster has other members
 * @param peerBootIds of the processes with which this one has last completed a handshake, one for each such peer
 * @param isCurrent whether the member has a leader and has applied an entry of that leader's term
 * @param isCaughtUp whether it is current and has applied all that it knows to be committed
 * @param start the oldest state of which a snapshot can be taken
 * @param oldest the oldest state from which the WAL leads to the applied one
 * @param installedIndex where the state was last replaced by a snapshot; 0 if it never was
 * @param walAfterIndex the WAL holds the entries after this index
 * @param timeMs the wall-clock time of this view
 */
public record NodeView(
        long number,
        Confirmation confirmation,
        List<Relation> relations,
        boolean isLeader,
        long leaderId,
        long term,
        boolean hasPeers,
        List<Long> peerBootIds,
        boolean isCurrent,
        boolean isCaughtUp,
        Point applied,
        Point start,
        Point oldest,
        long installedIndex,
        long walAfterIndex,
        long timeMs) {
    /** Whether the WAL holds every entry that the member has applied since its state was created or installed. */
    boolean hasWholeLog() {
        return walAfterIndex <= installedIndex;
    }
}
