package io.stele.node;

import io.stele.node.member.Peers;
import io.stele.node.metadata.MemberLevel;
import io.stele.transport.peer.codec.IntroductionDecoder;
import io.stele.transport.peer.codec.MessageHeaderDecoder;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2LongHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Recognizes the frames of a peer that is too old for a rolling upgrade, and names the upgrade step. */
final class OldPeers {
    private static final Logger LOG = LoggerFactory.getLogger(OldPeers.class);
    private static final long LOG_INTERVAL_NS = TimeUnit.SECONDS.toNanos(30);
    private static final long NEVER = Long.MIN_VALUE;

    /** Release 0.9.0 sends Raft's messages with this template to a member that has reported a level below 5. */
    private static final int OLD_RAFT_TEMPLATE_ID = 1;

    private static final int OLD_RAFT_LEVEL_MAX = 4;

    /** The handshake of 0.9.0 ends with this field, and those of older releases before it. */
    private static final int HANDSHAKE_LENGTH_MIN =
            IntroductionDecoder.vouchedBootIdEncodingOffset() + IntroductionDecoder.vouchedBootIdEncodingLength();

    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final Long2LongHashMap loggedNs = new Long2LongHashMap(NEVER);
    private final Peers peers;
    private final MemberLevel level;

    OldPeers(Peers peers, MemberLevel level) {
        this.peers = peers;
        this.level = level;
    }

    /** Whether the frame has a form that this release does not read. */
    boolean refuses(long memberId, int templateId, DirectBuffer buffer, int offset, long nowNs) {
        if (templateId == OLD_RAFT_TEMPLATE_ID) {
            // An empty member takes its cluster's level from the first handshake, and gets a few such frames meanwhile.
            if (peers.version(memberId) != null && level.onDisk() <= OLD_RAFT_LEVEL_MAX) {
                log(memberId, "runs 0.9.0 below feature level 6", nowNs);
            }
            return true;
        }
        if (templateId == IntroductionDecoder.TEMPLATE_ID
                && header.wrap(buffer, offset).blockLength() < HANDSHAKE_LENGTH_MIN) {
            log(memberId, "runs a release before 0.9.0", nowNs);
            return true;
        }
        return false;
    }

    private void log(long memberId, String cause, long nowNs) {
        long lastNs = loggedNs.get(memberId);
        if (lastNs == NEVER || nowNs - lastNs >= LOG_INTERVAL_NS) {
            loggedNs.put(memberId, nowNs);
            LOG.error(
                    "refusing member {}, which {}. Run 0.9.0 on all members and reach feature level 6 before a rolling"
                            + " upgrade, or stop all members and upgrade them together",
                    peers.describe(memberId),
                    cause);
        }
    }
}
