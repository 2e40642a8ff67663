package io.stele.node.diagnostics;

import io.stele.consensus.RaftStatus;
import io.stele.node.peer.Peers;
import java.util.concurrent.TimeUnit;
import org.agrona.collections.Long2ObjectHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tracks when each peer was last heard. On the leader it logs followers that are unreachable or stalled. */
public final class PeerMonitor {
    private static final Logger LOG = LoggerFactory.getLogger(PeerMonitor.class);

    /** Even two followers exchange a handshake every two seconds. */
    private static final long SILENT_NS = TimeUnit.MILLISECONDS.toNanos(2500);

    private static final long WARN_AFTER_NS = TimeUnit.SECONDS.toNanos(5);

    /** A stopped process gets this long to restart before it is worth a warning. */
    private static final long RESTART_NS = TimeUnit.SECONDS.toNanos(60);

    private static final long REPEAT_NS = TimeUnit.SECONDS.toNanos(60);

    private static final class Peer {
        private boolean hadContact;
        private boolean isPortClosed;
        private boolean hasEverStopped;
        private long stoppedNs;
        private boolean isReported;
        private long heardNs;
        private long progressNs;
        private long reportedNs;
        private long matchIndex;
    }

    private final RaftStatus raft;
    private final Peers peers;
    private final LeadershipLog leadership;
    private final Long2ObjectHashMap<Peer> tracked = new Long2ObjectHashMap<>();

    PeerMonitor(RaftStatus raft, Peers peers, LeadershipLog leadership) {
        this.raft = raft;
        this.peers = peers;
        this.leadership = leadership;
    }

    public void onFrame(long memberId, long nowNs) {
        Peer peer = tracked.get(memberId);
        if (peer != null) {
            peer.hadContact = true;
            peer.isPortClosed = false;
            peer.heardNs = nowNs;
        }
    }

    /** A follower that has restarted, or that acknowledges a snapshot, is not stalled. */
    public void onProgress(long memberId, long nowNs) {
        Peer peer = tracked.get(memberId);
        if (peer != null) {
            peer.progressNs = nowNs;
        }
    }

    /** The member's host reports that its peer port is closed. */
    public void onStopped(long memberId, long nowNs) {
        leadership.onPeerStopped(memberId, nowNs);
        Peer peer = tracked.get(memberId);
        if (peer != null && peer.hadContact && !peer.isPortClosed) {
            peer.isPortClosed = true;
            // A member that has moved keeps sending while its old address reports a closed port.
            if (!peer.hasEverStopped || nowNs - peer.stoppedNs >= SILENT_NS) {
                LOG.info("member {} has stopped: its peer port is closed", peers.describe(memberId));
            }
            peer.hasEverStopped = true;
            peer.stoppedNs = nowNs;
        }
    }

    /** Whether the member has sent a frame lately, and has not stopped since. */
    public boolean isActive(long memberId, long nowNs) {
        Peer peer = tracked.get(memberId);
        return memberId == raft.memberId()
                || (peer != null && peer.hadContact && !peer.isPortClosed && nowNs - peer.heardNs < SILENT_NS);
    }

    /** Entries that the member has not acknowledged; -1 unless this member is the leader. */
    long lag(long memberId) {
        return raft.isLeader() ? raft.lastIndex() - Math.max(0, raft.matchIndex(memberId)) : -1;
    }

    /** Discounts a pause of this member, which must not count as silence of its peers. */
    void onPause(long pauseNs) {
        for (Peer peer : tracked.values()) {
            peer.heardNs += pauseNs;
            peer.progressNs += pauseNs;
        }
    }

    void check(long nowNs) {
        tracked.keySet().removeIfLong(memberId -> !raft.membership().contains(memberId));
        for (long memberId : raft.membership().memberIds()) {
            if (memberId != raft.memberId()) {
                check(memberId, track(memberId, nowNs), nowNs);
            }
        }
    }

    private Peer track(long memberId, long nowNs) {
        Peer peer = tracked.get(memberId);
        if (peer == null) {
            peer = new Peer();
            peer.heardNs = nowNs;
            peer.progressNs = nowNs;
            tracked.put(memberId, peer);
        }
        return peer;
    }

    private void check(long memberId, Peer peer, long nowNs) {
        boolean isActive = isActive(memberId, nowNs);
        boolean advances = lag(memberId) <= 0 || raft.matchIndex(memberId) != peer.matchIndex;
        peer.matchIndex = raft.matchIndex(memberId);
        if (advances || !isActive) {
            peer.progressNs = nowNs;
        }
        if (!raft.isLeader()) {
            peer.isReported = false;
        } else if (peer.isReported && isActive && advances) {
            peer.isReported = false;
            LOG.info("follower {} is replicating again, {} entries behind", peers.describe(memberId), lag(memberId));
        } else if (!peer.isReported || nowNs - peer.reportedNs >= REPEAT_NS) {
            report(memberId, peer, nowNs);
        }
    }

    private void report(long memberId, Peer peer, long nowNs) {
        if (peers.isRefused(memberId)) {
            return; // PeerTimelines logs the cause
        }
        long silentNs = nowNs - peer.heardNs;
        if (silentNs >= (peer.isPortClosed || !peer.hadContact ? RESTART_NS : WARN_AFTER_NS)) {
            LOG.warn(
                    "follower {} is unreachable: no message for {} s, {} entries behind; check its process and UDP"
                            + " traffic to its peer port",
                    peers.describe(memberId),
                    TimeUnit.NANOSECONDS.toSeconds(silentNs),
                    lag(memberId));
        } else if (nowNs - peer.progressNs >= WARN_AFTER_NS) {
            LOG.warn(
                    "follower {} is stalled: it responds but has acknowledged no entry for {} s, {} entries behind;"
                            + " check its disk and the network path to it",
                    peers.describe(memberId),
                    TimeUnit.NANOSECONDS.toSeconds(nowNs - peer.progressNs),
                    lag(memberId));
        } else {
            return;
        }
        peer.isReported = true;
        peer.reportedNs = nowNs;
    }
}
