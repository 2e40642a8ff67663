package io.stele.server.join;

import io.stele.machine.record.MemberRecord;
import io.stele.server.config.ListenUrl;
import io.stele.server.join.MemberConnection.MemberList;
import io.stele.server.node.Node;
import io.stele.transport.peer.PeerDialer;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects that this member was removed while it was down or partitioned. Its log never shows that, because its peers
 * now ignore it. After some time without a leader, it asks them for the member list.
 */
public final class RemovalInquiry implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RemovalInquiry.class);
    private static final long LEADERLESS_MAX_NS = TimeUnit.SECONDS.toNanos(5);
    private static final long POLL_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);
    private static final int TIMEOUT_MS = 2_000;

    private final Node node;
    private final PeerDialer dialer;
    private final List<String> ownUrls;
    private final Thread thread = new Thread(this::run, "stele-removal");
    private volatile boolean isOver;
    private volatile boolean isRemoved;

    public RemovalInquiry(Node node, PeerDialer dialer, List<ListenUrl> advertisedUrls) {
        ownUrls = advertisedUrls.stream().map(ListenUrl::toString).toList();
        this.node = node;
        this.dialer = dialer;
        thread.setDaemon(true);
        thread.start();
    }

    public boolean isRemoved() {
        return isRemoved;
    }

    private void run() {
        long ledNs = System.nanoTime();
        while (!isOver && !isRemoved) {
            LockSupport.parkNanos(POLL_INTERVAL_NS);
            if (node.status().led()) {
                ledNs = System.nanoTime();
            } else if (System.nanoTime() - ledNs >= LEADERLESS_MAX_NS) {
                isRemoved = ask();
                ledNs = System.nanoTime();
            }
        }
    }

    /**
     * Whether the member was removed. An answer from a cluster of several voters is confirmed by a quorum. A sole voter
     * may have been restored from an old image, so it is trusted only if a majority of the peers agree, or if it
     * expects a new member at this member's address. A lost member stays to report why, until it has such a successor.
     */
    private boolean ask() {
        List<MemberRecord> others = node.others();
        int unknownToSoleVoter = 0;
        for (MemberRecord other : others) {
            MemberList list = isOver || other.peerUrls().isEmpty() ? null : confirmedList(other);
            if (list == null || hasThisMember(list)) {
                continue;
            }
            boolean isOwnCluster =
                    !node.isLost() && list.clusterId() == node.identity().clusterId();
            if (expectsSuccessor(list) || (isOwnCluster && list.voterIds().size() > 1)) {
                return true;
            }
            unknownToSoleVoter += isOwnCluster ? list.voterIds().size() : 0;
        }
        return 2 * unknownToSoleVoter > others.size();
    }

    private boolean hasThisMember(MemberList list) {
        return list.members().stream()
                .anyMatch(member -> member.memberId() == node.identity().memberId());
    }

    /** After a recovery or a restore, the new cluster adds a learner at the address of each old member. */
    private boolean expectsSuccessor(MemberList list) {
        return list.members().stream()
                .anyMatch(member -> member.name().isEmpty()
                        && !list.voterIds().contains(member.memberId())
                        && member.peerUrls().stream().anyMatch(ownUrls::contains));
    }

    /** Null if the peer or its quorum does not answer. */
    private MemberList confirmedList(MemberRecord other) {
        List<ListenUrl> urls = ListenUrl.parseList("member", String.join(",", other.peerUrls()));
        try {
            return MemberInquiry.ask(dialer, urls, true, TIMEOUT_MS);
        } catch (IOException e) {
            LOG.debug(
                    "cannot get the member list from member {} ({}): {}",
                    other.name(),
                    Long.toHexString(other.memberId()),
                    e.getMessage());
            return null;
        }
    }

    /** Does not wait for a request in progress. */
    @Override
    public void close() {
        isOver = true;
        LockSupport.unpark(thread);
    }
}
