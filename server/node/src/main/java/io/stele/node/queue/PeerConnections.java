package io.stele.node.queue;

import io.stele.node.peer.Peers;
import io.stele.protocol.LongBuffer;
import io.stele.protocol.ReplySplitter;
import io.stele.protocol.SendResult;
import io.stele.transport.peer.StreamKind;
import io.stele.transport.peer.codec.ForwardedReplyEncoder;
import io.stele.transport.peer.codec.MessageHeaderEncoder;
import io.stele.transport.server.ClientHandler;
import io.stele.transport.server.ClientLink;
import io.stele.transport.server.LentValues;
import io.stele.transport.server.ReplyPace;
import io.stele.transport.server.SharedBytes;
import io.stele.transport.server.SharedPool;
import io.stele.transport.server.limit.ClientBudget;
import io.stele.transport.server.limit.MemoryBudget;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.collections.Long2LongHashMap;
import org.agrona.collections.LongArrayList;
import org.agrona.concurrent.NanoClock;

/**
 * The client link, extended by a virtual connection for each request that another member has forwarded:
 *
 * <pre>
 *    63  62        48 47                              0
 *   +---+------------+--------------------------------+
 *   | 1 | boot index |  the forwarding peer's id of   |
 *   |   |            |  the request (2^48 is enough)  |
 *   +---+------------+--------------------------------+
 * </pre>
 *
 * <p>A handler therefore need not know where a request came from.
 *
 * <p>A pause of either member disconnects the two for a moment. While the other member may still wait for a reply, that
 * counts as back pressure, so the reply is kept.
 */
public final class PeerConnections implements ClientLink {
    /** The connection of this member's own requests, whose replies are dropped. */
    public static final long INTERNAL = Long.MAX_VALUE;

    // Outcomes of a ForwardedReply.
    private static final byte REPLIED = 0;
    private static final byte NOT_LEADER = 1;

    private static final int PEER_SHIFT = 48;
    private static final long REQUEST_MASK = (1L << PEER_SHIFT) - 1;
    private static final int PEER_MASK = 0x7FFF;
    private static final int REPLY_HEADER_LENGTH = MessageHeaderEncoder.ENCODED_LENGTH
            + ForwardedReplyEncoder.BLOCK_LENGTH
            + ForwardedReplyEncoder.frameHeaderLength();

    private final ClientLink clients;
    private final Peers peers;
    private final NanoClock clock;
    private final LongArrayList members = new LongArrayList();

    /** Parallel to {@link #members}: the member's boot ID, because request IDs restart with each boot. */
    private final LongArrayList bootIds = new LongArrayList();

    /** Parallel to {@link #members}: when the last request of that boot times out. */
    private final LongArrayList deadlinesNs = new LongArrayList();

    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer(4096);
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final ForwardedReplyEncoder reply = new ForwardedReplyEncoder();

    /** The number of frames sent so far, for each unfinished multi-frame reply. */
    private final Long2LongHashMap sentPieces = new Long2LongHashMap(0);

    public PeerConnections(ClientLink clients, Peers peers, NanoClock clock) {
        this.clients = clients;
        this.peers = peers;
        this.clock = clock;
    }

    @Override
    public boolean isLocal(long connectionId) {
        return !isPeer(connectionId) && clients.isLocal(connectionId);
    }

    /** The member that forwarded the request of this connection. */
    public long forwardedBy(long connectionId) {
        return members.getLong((int) (connectionId >>> PEER_SHIFT) & PEER_MASK);
    }

    @Override
    public long receivedNs() {
        return clients.receivedNs();
    }

    /** The connection ID for a request that a member has forwarded under this boot ID. */
    public long open(long memberId, long bootId, long requestId) {
        int number = members.size() - 1;
        while (number >= 0 && (members.getLong(number) != memberId || bootIds.getLong(number) != bootId)) {
            number--;
        }
        if (number < 0) {
            number = members.size();
            members.addLong(memberId);
            bootIds.addLong(bootId);
            deadlinesNs.addLong(0);
        }
        deadlinesNs.setLong(number, clock.nanoTime() + Envelope.TIMEOUT_NS);
        return Long.MIN_VALUE | ((long) (number & PEER_MASK) << PEER_SHIFT) | (requestId & REQUEST_MASK);
    }

    /** Whether an outline of this length may be sent in place of a long reply. */
    public boolean takesOutline(long connectionId, int length) {
        return isPeer(connectionId) && REPLY_HEADER_LENGTH + length <= peers.frameLengthMax();
    }

    @Override
    public ReplyPace pace(long connectionId, long correlationId) {
        return isPeer(connectionId) || connectionId == INTERNAL ? null : clients.pace(connectionId, correlationId);
    }

    @Override
    public boolean hasMemoryForLongReply() {
        return clients.hasMemoryForLongReply();
    }

    @Override
    public MemoryBudget memory() {
        return clients.memory();
    }

    @Override
    public ClientBudget.Holder holder(long connectionId) {
        return isPeer(connectionId) ? ClientBudget.UNCHARGED : clients.holder(connectionId);
    }

    /** Whether it is the connection of a request that another member has forwarded. */
    public static boolean isPeer(long connectionId) {
        return connectionId < 0;
    }

    @Override
    public int poll(ClientHandler handler, int limit) {
        return clients.poll(handler, limit);
    }

    @Override
    public int send(long connectionId, DirectBuffer source, int offset, int length) {
        if (connectionId == INTERNAL) {
            return SendResult.CLOSED;
        }
        if (!isPeer(connectionId)) {
            return clients.send(connectionId, source, offset, length);
        }
        return sendToPeer(connectionId, REPLIED, ReplySplitter.isPartial(source, offset), source, offset, length);
    }

    @Override
    public int send(long connectionId, DirectBuffer head, int offset, int length, SharedBytes tail) {
        return connectionId == INTERNAL || isPeer(connectionId)
                ? ClientLink.super.send(connectionId, head, offset, length, tail)
                : clients.send(connectionId, head, offset, length, tail);
    }

    @Override
    public boolean trySend(long connectionId, DirectBuffer frame, int length, LentValues values) {
        return connectionId != INTERNAL
                && !isPeer(connectionId)
                && clients.trySend(connectionId, frame, length, values);
    }

    @Override
    public SharedPool sharedPool() {
        return clients.sharedPool();
    }

    @Override
    public boolean isPacing(long connectionId) {
        return !isPeer(connectionId) && clients.isPacing(connectionId);
    }

    /** Returns a forwarded request that had no effect to the member that forwarded it; returns a SendResult. */
    public int sendBack(Envelope request) {
        return sendToPeer(
                request.connectionId(), NOT_LEADER, false, request.buffer(), request.offset(), request.length());
    }

    private int sendToPeer(
            long connectionId, byte outcome, boolean isPartial, DirectBuffer source, int offset, int length) {
        int number = (int) (connectionId >>> PEER_SHIFT) & PEER_MASK;
        long memberId = members.getLong(number);
        boolean isAwaited = clock.nanoTime() - deadlinesNs.getLong(number) < 0;
        if ((isAwaited && !peers.isConnected(memberId))
                || (length > LongBuffer.HEAP_LENGTH_MAX && peers.isBackPressured(memberId))) {
            return SendResult.BACK_PRESSURED;
        }
        MutableDirectBuffer frame = LongBuffer.orReused(buffer, REPLY_HEADER_LENGTH + length);

        long piece = sentPieces.isEmpty() ? 0 : sentPieces.get(connectionId);
        reply.wrapAndApplyHeader(frame, 0, header)
                .requestId(connectionId & REQUEST_MASK)
                .partial((byte) (isPartial ? 1 : 0))
                .outcome(outcome)
                .piece((int) piece)
                .bootId(bootIds.getLong(number));
        reply.putFrame(source, offset, length);
        int result = peers.send(memberId, StreamKind.BULK, frame, 0, reply.limit());
        if (result == SendResult.NOT_CONNECTED) {
            result = isAwaited ? SendResult.BACK_PRESSURED : SendResult.CLOSED;
        }
        if (result == SendResult.QUEUED && isPartial) {
            sentPieces.put(connectionId, piece + 1);
        } else if (result != SendResult.BACK_PRESSURED && piece > 0) {
            sentPieces.remove(connectionId);
        }
        return result;
    }

    @Override
    public void flush() {
        clients.flush();
    }

    @Override
    public long queuedBytes(long connectionId) {
        return isPeer(connectionId) ? 0 : clients.queuedBytes(connectionId);
    }

    @Override
    public void wakeWhenTaken(long connectionId) {
        if (!isPeer(connectionId)) {
            clients.wakeWhenTaken(connectionId);
        }
    }

    @Override
    public int frameLengthMax(long connectionId) {
        return isPeer(connectionId) ? peers.frameLengthMax() : clients.frameLengthMax(connectionId);
    }

    @Override
    public void close(long connectionId, int reasonCode, String reason) {
        if (isPeer(connectionId)) {
            sentPieces.remove(connectionId);
        } else {
            clients.close(connectionId, reasonCode, reason);
        }
    }

    @Override
    public void close() {
        clients.close();
    }
}
