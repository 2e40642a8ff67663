package io.stele.node.peer;

import io.stele.transport.peer.codec.IntroductionDecoder;
import io.stele.transport.peer.codec.MessageHeaderDecoder;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2LongHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Recognizes a peer that is too old for a rolling upgrade, and names the upgrade step. */
public final class OldPeers {
    private static final Logger LOG = LoggerFactory.getLogger(OldPeers.class);
    private static final long LOG_INTERVAL_NS = TimeUnit.SECONDS.toNanos(30);
    private static final long NEVER = Long.MIN_VALUE;

    /** Its handshake has the same fields as that of 0.10.0. */
    private static final String LAST_OLD_RELEASE = "0.9.0";

    /** The handshakes of the releases before that one end before this field. */
    private static final int HANDSHAKE_LENGTH_MIN =
            IntroductionDecoder.vouchedBootIdEncodingOffset() + IntroductionDecoder.vouchedBootIdEncodingLength();

    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final IntroductionDecoder handshake = new IntroductionDecoder();
    private final Long2LongHashMap loggedNs = new Long2LongHashMap(NEVER);
    private final Peers peers;

    public OldPeers(Peers peers) {
        this.peers = peers;
    }

    /** Whether the frame is the handshake of such a peer. Without a handshake, its other frames are dropped too. */
    public boolean refuses(long memberId, int templateId, DirectBuffer buffer, int offset, int length, long nowNs) {
        if (templateId != IntroductionDecoder.TEMPLATE_ID || !isOld(buffer, offset, length)) {
            return false;
        }
        log(memberId, nowNs);
        return true;
    }

    private boolean isOld(DirectBuffer buffer, int offset, int length) {
        if (header.wrap(buffer, offset).blockLength() < HANDSHAKE_LENGTH_MIN) {
            return true;
        }
        return length >= MessageHeaderDecoder.ENCODED_LENGTH + HANDSHAKE_LENGTH_MIN
                && handshake
                        .wrap(
                                buffer,
                                offset + MessageHeaderDecoder.ENCODED_LENGTH,
                                header.blockLength(),
                                header.version())
                        .release()
                        .equals(LAST_OLD_RELEASE);
    }

    private void log(long memberId, long nowNs) {
        long lastNs = loggedNs.get(memberId);
        if (lastNs == NEVER || nowNs - lastNs >= LOG_INTERVAL_NS) {
            loggedNs.put(memberId, nowNs);
            LOG.error(
                    "refusing member {}, which runs a release before 0.10.0. Run 0.10.0 on all members before a rolling"
                            + " upgrade, or stop all members and upgrade them together",
                    peers.describe(memberId));
        }
    }
}
