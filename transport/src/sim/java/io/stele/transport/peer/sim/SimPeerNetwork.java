package io.stele.transport.peer.sim;

import io.stele.transport.peer.PeerIdentity;
import java.util.ArrayList;
import java.util.List;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.NanoClock;

/**
 * The network between simulated members. It is single-threaded and has no randomness of its own: {@link SimPeerFaults}
 * decides each frame's fate, once and in the order of sending. Time comes from the clock.
 *
 * <pre>
 *   SimPeerNetwork network = new SimPeerNetwork(clock, faults);
 *   context.peers(identity -&gt; network.open(identity));       a node starts
 *   network.drop(memberId);                  it stops: frames in flight to it are lost
 * </pre>
 */
public final class SimPeerNetwork {
    private final NanoClock clock;
    private final SimPeerFaults networkFaults;
    private final Long2ObjectHashMap<SimPeerLink> links = new Long2ObjectHashMap<>();
    /** In the order of opening. Iterating the map instead would not be deterministic. */
    private final List<SimPeerLink> open = new ArrayList<>();

    private long lastSequence;
    private boolean isSealed;

    public SimPeerNetwork(NanoClock clock, SimPeerFaults networkFaults) {
        this.clock = clock;
        this.networkFaults = networkFaults;
    }

    /** Whether the links that are opened from now on exchange keys and encrypt their frames. */
    public SimPeerNetwork sealed(boolean value) {
        isSealed = value;
        return this;
    }

    boolean isSealed() {
        return isSealed;
    }

    /** The link of a member's process. A member has one at a time; for duplicates see {@link #openBeside}. */
    public SimPeerLink open(PeerIdentity identity) {
        drop(identity.memberId());
        SimPeerLink link = new SimPeerLink(this, identity);
        links.put(identity.memberId(), link);
        open.add(link);
        return link;
    }

    /** A second process with a member's ID, or one of another cluster. It can send but receives nothing. */
    public SimPeerLink openBeside(PeerIdentity identity) {
        return new SimPeerLink(this, identity);
    }

    /** Ends a member's process abruptly. */
    public void drop(long memberId) {
        SimPeerLink link = links.remove(memberId);
        if (link != null) {
            open.remove(link);
            link.forget();
        }
    }

    /** The time of the next arrival; {@code Long.MAX_VALUE} if no frame is in flight. */
    public long nextArrivalNs() {
        long earliest = Long.MAX_VALUE;
        for (SimPeerLink link : open) {
            earliest = Math.min(earliest, link.nextArrivalNs());
        }
        return earliest;
    }

    /** Makes all frames in flight arrive now. */
    public void deliverAll() {
        open.forEach(SimPeerLink::hurry);
    }

    long nowNs() {
        return clock.nanoTime();
    }

    SimPeerFaults networkFaults() {
        return networkFaults;
    }

    SimPeerLink linkOf(long memberId) {
        return links.get(memberId);
    }

    long nextSequence() {
        return ++lastSequence;
    }
}
