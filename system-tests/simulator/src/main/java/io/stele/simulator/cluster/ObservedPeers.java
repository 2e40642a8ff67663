package io.stele.simulator.cluster;

import io.stele.consensus.Message;
import io.stele.node.peer.MessageReader;
import io.stele.simulator.Sometimes;
import io.stele.simulator.cluster.check.DurabilityCheck;
import io.stele.simulator.cluster.check.TrackedMember;
import io.stele.transport.peer.PeerHandler;
import io.stele.transport.peer.PeerLink;
import io.stele.transport.peer.StreamKind;
import io.stele.transport.peer.sim.ForwardingPeerLink;
import org.agrona.DirectBuffer;

/** Passes each frame that a member sends to the checks, just before it leaves. */
final class ObservedPeers extends ForwardingPeerLink {
    interface RaftListener {
        void onRaftMessage(DirectBuffer frame, int offset, int length);
    }

    private final RaftListener listener;
    private final DurabilityCheck durabilityCheck;
    private final TrackedMember member;
    private final ClusterWorld world;
    private final MessageReader reader = new MessageReader();

    ObservedPeers(
            PeerLink link,
            DurabilityCheck durabilityCheck,
            TrackedMember member,
            ClusterWorld world,
            RaftListener listener) {
        super(link);
        this.durabilityCheck = durabilityCheck;
        this.member = member;
        this.world = world;
        this.listener = listener;
    }

    @Override
    public int pollUrgent(PeerHandler handler, int frames) {
        int count = super.pollUrgent(handler, frames);
        if (count > 0) {
            world.coverage.note(Sometimes.CONTROL_MESSAGE_DURING_APPLY);
        }
        return count;
    }

    @Override
    public int send(long memberId, StreamKind streamKind, DirectBuffer buffer, int offset, int length) {
        boolean isRaft = MessageReader.isRaft(reader.templateId(buffer, offset, length));
        if (isRaft) {
            listener.onRaftMessage(buffer, offset, length);
        }
        if (isRaft && streamKind == StreamKind.URGENT) {
            Message message = reader.read(0, memberId, buffer, offset, length);
            durabilityCheck.onSend(message);
        }
        world.situations.onSend(member, memberId, buffer, offset);
        return link.send(memberId, streamKind, buffer, offset, length);
    }
}
