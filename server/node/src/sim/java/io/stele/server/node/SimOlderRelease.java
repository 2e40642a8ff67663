package io.stele.server.node;

import io.stele.machine.FeatureLevel;
import io.stele.server.node.lineage.LineageReport;
import io.stele.server.node.lineage.MemberTimeline;
import io.stele.storage.wal.ClusterOrigin;
import io.stele.transport.peer.PeerHandler;
import io.stele.transport.peer.PeerLink;
import io.stele.transport.peer.StreamKind;
import io.stele.transport.peer.codec.IntroductionDecoder;
import io.stele.transport.peer.codec.IntroductionEncoder;
import io.stele.transport.peer.codec.MessageHeaderDecoder;
import io.stele.transport.peer.codec.MessageHeaderEncoder;
import io.stele.transport.peer.sim.ForwardingPeerLink;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Makes one process of this release look like one of the release that its context's feature level stands for. Before
 * level 5 a release knows no lineages. Before level 4 it has no origin, its handshake ends before the origin's fields,
 * and it always tells an incarnation number.
 */
public final class SimOlderRelease {
    /** The number that such a release has on a new directory. */
    private static final long NEW_DIRECTORY = 1;

    private final boolean knowsOrigins;
    private final boolean knowsLineages;
    private final long seed;
    private Node node;

    /** Call before the node is opened with this context. */
    public SimOlderRelease(NodeContext context) {
        knowsOrigins = context.featureLevel >= FeatureLevel.CLUSTER_ORIGIN;
        knowsLineages = context.featureLevel >= FeatureLevel.LINEAGE;
        seed = context.seed;
        if (!knowsLineages) {
            context.lineageQuery(null);
        }
    }

    public PeerLink peers(PeerLink link, long bootId) {
        return knowsOrigins ? link : new ShortHandshakes(link, bootId);
    }

    /** Call before the node's agents run. Takes back the origin that this start may have drawn. */
    public void onOpened(Node opened) {
        node = opened;
        if (!knowsOrigins && node.superblock().incarnation() == 0) {
            node.superblock().resetIncarnation(); // stores NEW_DIRECTORY
        }
        ClusterOrigin origin = node.superblock().origin();
        if (!knowsOrigins && !origin.isLegacy()) {
            boolean isNew = origin.equals(ClusterOrigin.draw(seed, origin.status()));
            node.superblock().saveOrigin(isNew ? ClusterOrigin.LEGACY : origin.with(ClusterOrigin.Status.LEGACY));
        }
    }

    /** What the peer port answers to a lineage query. */
    public LineageReport answer(MemberTimeline sender) {
        return knowsLineages
                ? node.answerQuery(sender)
                : LineageReport.ofOlderRelease(
                        node.identity().clusterId(), node.identity().memberId());
    }

    private final class ShortHandshakes extends ForwardingPeerLink {
        private final long bootId;

        ShortHandshakes(PeerLink link, long bootId) {
            super(link);
            this.bootId = bootId;
        }

        @Override
        public int send(long memberId, StreamKind streamKind, DirectBuffer buffer, int offset, int length) {
            UnsafeBuffer frame = shortened(buffer, offset, length);
            if (frame == null) {
                return link.send(memberId, streamKind, buffer, offset, length);
            }
            fields(frame).incarnation(node.superblock().incarnation()).bootId(bootId);
            return link.send(memberId, streamKind, frame, 0, frame.capacity());
        }

        @Override
        public int poll(PeerHandler handler, int limit) {
            return link.poll(new Receiver(handler), limit);
        }

        @Override
        public int pollUrgent(PeerHandler handler, int limit) {
            return link.pollUrgent(new Receiver(handler), limit);
        }
    }

    private record Receiver(PeerHandler handler) implements PeerHandler {
        @Override
        public void onFrame(long memberId, DirectBuffer buffer, int offset, int length) {
            UnsafeBuffer frame = shortened(buffer, offset, length);
            if (frame == null) {
                handler.onFrame(memberId, buffer, offset, length);
                return;
            }
            IntroductionDecoder read =
                    new IntroductionDecoder().wrapAndApplyHeader(frame, 0, new MessageHeaderDecoder());
            if (read.knownIncarnation() == NEW_DIRECTORY) {
                fields(frame).knownIncarnation(0); // the node has opened before that number was stored
            }
            handler.onFrame(memberId, frame, 0, frame.capacity());
        }

        @Override
        public void onPeerRestarted(long memberId) {
            handler.onPeerRestarted(memberId);
        }

        @Override
        public void onUnknownPeer(long memberId) {
            handler.onUnknownPeer(memberId);
        }

        @Override
        public void onPeerStopped(long memberId) {
            handler.onPeerStopped(memberId);
        }

        @Override
        public void onChallenged(long memberId) {
            handler.onChallenged(memberId);
        }

        @Override
        public void onRejectedAsDuplicate(long memberId) {
            handler.onRejectedAsDuplicate(memberId);
        }
    }

    /** A copy of a handshake without the fields from the origin on; null for any other frame. */
    private static UnsafeBuffer shortened(DirectBuffer buffer, int offset, int length) {
        int blockLength = IntroductionDecoder.originIdEncodingOffset();
        int shortLength = MessageHeaderDecoder.ENCODED_LENGTH + blockLength;
        MessageHeaderDecoder header = new MessageHeaderDecoder().wrap(buffer, offset);
        if (length < shortLength
                || header.templateId() != IntroductionDecoder.TEMPLATE_ID
                || header.blockLength() < blockLength) {
            return null;
        }
        UnsafeBuffer frame = new UnsafeBuffer(new byte[shortLength]);
        frame.putBytes(0, buffer, offset, shortLength);
        new MessageHeaderEncoder().wrap(frame, 0).blockLength(blockLength);
        return frame;
    }

    private static IntroductionEncoder fields(UnsafeBuffer frame) {
        return new IntroductionEncoder().wrap(frame, MessageHeaderEncoder.ENCODED_LENGTH);
    }
}
