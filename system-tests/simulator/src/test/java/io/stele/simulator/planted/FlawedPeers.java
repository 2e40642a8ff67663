package io.stele.simulator.planted;

import io.stele.protocol.SendResult;
import io.stele.simulator.cluster.ClusterPorts;
import io.stele.transport.peer.PeerHandler;
import io.stele.transport.peer.PeerLink;
import io.stele.transport.peer.StreamKind;
import io.stele.transport.peer.sim.ForwardingPeerLink;
import java.util.ArrayDeque;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** A peer link that changes or drops a member's frames. */
final class FlawedPeers extends ForwardingPeerLink {
    /** A bug in a member's peer traffic. */
    abstract static class Flaw {
        /** Forged frames for the member to receive, with their senders. */
        final ArrayDeque<Incoming> forged = new ArrayDeque<>();

        /** Changes an outgoing frame; false drops it. */
        boolean onSend(long to, PeerFrame frame) {
            return true;
        }

        /** Changes an incoming frame; false drops it. */
        boolean onReceive(long from, PeerFrame frame) {
            return true;
        }
    }

    record Incoming(long from, UnsafeBuffer frame) {}

    private final Flaw flaw;

    private FlawedPeers(PeerLink link, Flaw flaw) {
        super(link);
        this.flaw = flaw;
    }

    /** Plants the bug in every member. */
    static ClusterPorts of(Supplier<Flaw> flaw) {
        return new ClusterPorts() {
            @Override
            public PeerLink peers(PeerLink link) {
                return new FlawedPeers(link, flaw.get());
            }
        };
    }

    @Override
    public int send(long memberId, StreamKind streamKind, DirectBuffer buffer, int offset, int length) {
        PeerFrame frame = new PeerFrame(buffer, offset, length);
        return flaw.onSend(memberId, frame)
                ? link.send(memberId, streamKind, frame.bytes, 0, frame.bytes.capacity())
                : SendResult.QUEUED;
    }

    @Override
    public int poll(PeerHandler handler, int limit) {
        int count = 0;
        while (!flaw.forged.isEmpty()) {
            Incoming heard = flaw.forged.poll();
            handler.onFrame(heard.from, heard.frame, 0, heard.frame.capacity());
            count++;
        }
        return count + link.poll(flawed(handler), limit);
    }

    @Override
    public int pollUrgent(PeerHandler handler, int limit) {
        return link.pollUrgent(flawed(handler), limit);
    }

    private PeerHandler flawed(PeerHandler handler) {
        return new PeerHandler() {
            @Override
            public void onPeerRestarted(long memberId) {
                handler.onPeerRestarted(memberId);
            }

            @Override
            public void onFrame(long memberId, DirectBuffer buffer, int offset, int length) {
                PeerFrame frame = new PeerFrame(buffer, offset, length);
                if (flaw.onReceive(memberId, frame)) {
                    handler.onFrame(memberId, frame.bytes, 0, frame.bytes.capacity());
                }
            }

            @Override
            public void onUnknownPeer(long memberId) {
                handler.onUnknownPeer(memberId);
            }
        };
    }
}
