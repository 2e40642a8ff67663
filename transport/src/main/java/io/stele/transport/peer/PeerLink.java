package io.stele.transport.peer;

import java.util.List;
import org.agrona.DirectBuffer;

/**
 * The node's interface to the other members. Only the node thread uses it.
 *
 * <p>Frames are opaque, and may be lost. On a real network, the frames of one stream kind from one peer process arrive
 * in order and at most once, but callers must not depend on that. A frame is delivered only if its checksum is valid,
 * it comes from a known member of this cluster and it is addressed to this member. All others are counted.
 */
public interface PeerLink extends AutoCloseable {
    /** For a node that has no peers. */
    @SuppressWarnings("ClassInitializationDeadlock") // NoPeers is initialized only from here
    PeerLink NONE = new NoPeers();

    /** Adds a member, or changes its address. Frames to it are refused until the link has connected. */
    void addPeer(long memberId, PeerAddress address);

    /**
     * Adds or updates a member with all its peer URLs, of which there is at least one.
     *
     * @param name for log lines; empty if it is not known
     */
    default void addPeer(long memberId, String name, List<PeerAddress> addresses) {
        addPeer(memberId, addresses.get(0));
    }

    /**
     * A member's accepted process reports that it listens elsewhere than the member list says. The link looks for it
     * there too, unless it is connected or another process claims to be that member.
     */
    default void onAnnounced(long memberId, List<PeerAddress> addresses) {}

    /** Sets this member's own peer URLs as the member list has them. Called before the peers of that list are added. */
    default void ownAddresses(List<PeerAddress> addresses) {}

    /** Removes a member. Its frames are no longer accepted. */
    void removePeer(long memberId);

    /**
     * Does pending I/O and delivers at most {@code limit} frames, URGENT ones first. Returns the work count. An
     * exception from the handler is rethrown, and nothing is delivered after it. Frames that were batched
     * count as one.
     */
    int poll(PeerHandler handler, int limit);

    /** Like {@link #poll}, but delivers only URGENT frames. BULK frames stay queued. */
    int pollUrgent(PeerHandler handler, int limit);

    /** How long the node may sleep before the next poll, unless a packet wakes it. */
    default long sleepNs() {
        return Long.MAX_VALUE;
    }

    /**
     * Sends a frame without blocking. Returns a {@link io.stele.protocol.SendResult}: {@code QUEUED},
     * {@code BACK_PRESSURED} (retry later), {@code NOT_CONNECTED} (the peer is unreachable), or {@code CLOSED} (the
     * peer is unknown, or the frame is longer than {@link #frameLengthMax}).
     */
    int send(long memberId, StreamKind streamKind, DirectBuffer buffer, int offset, int length);

    /** Whether a BULK frame would be refused for now, so that a long one need not be built; a hint. */
    default boolean isBackPressured(long memberId) {
        return false;
    }

    /** Transmits the frames sent since the last flush. */
    void flush();

    /** Whether the streams to the member are connected. It stays true for a short time after the member has gone. */
    boolean isConnected(long memberId);

    /** Whether the streams from the member are connected, so that its replies can arrive. It lags in the same way. */
    boolean isHeard(long memberId);

    /** Whether the link sends to the member at an {@linkplain #onAnnounced announced} address, not at a listed one. */
    default boolean usesAnnouncedAddress(long memberId) {
        return false;
    }

    /** The longest frame that can be sent and delivered. */
    int frameLengthMax();

    PeerCounters counters();

    @Override
    void close();
}
