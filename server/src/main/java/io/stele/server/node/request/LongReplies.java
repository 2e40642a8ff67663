package io.stele.server.node.request;

import io.stele.machine.kv.MeasuredRead;
import io.stele.machine.kv.ReplyEncoder;
import io.stele.machine.kv.SlicedRead;
import io.stele.machine.record.MachineLimits;
import io.stele.server.node.agent.CycleQuota;
import io.stele.server.node.agent.CycleTime;
import io.stele.server.node.envelope.Envelope;
import io.stele.server.node.envelope.PeerConnections;
import io.stele.server.node.envelope.Responder;
import io.stele.server.node.envelope.Stage;
import io.stele.server.node.state.StateView;
import io.stele.transport.ApiError;
import io.stele.transport.Limit;
import io.stele.transport.ReplyLengths;
import io.stele.transport.ReplySplitter;
import io.stele.transport.client.MemoryAccount;
import io.stele.transport.client.MemoryBudget;
import io.stele.transport.client.ReplyPace;
import io.stele.transport.codec.ErrorCode;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Sends every reply that is longer than one slice: ranges, label queries, transactions, deletions with their previous
 * pairs, lease lists, a lease's keys and snapshots.
 *
 * <p>Such a reply is a {@link SlicedRead}, which holds its revision. A slice is read only when the client has room for
 * it, between the node's other work, so a reply of any length delays no write and has only its unsent slices in memory.
 * Native connections take turns. A call of the gateway has its own {@link ReplyPace} and its own turn.
 *
 * <p>The state machine cuts the reply to a write or a transaction when it gets long, and leaves an outline, which is
 * expanded from the history. A leader sends the outline to the follower that forwarded the request, so a slow client
 * holds back nothing on other members.
 *
 * <p>An open reply delays the removal of the compacted versions that it reads. It is aborted when its client has read
 * nothing for {@link #STALL_NS}, or for {@link #BLOCKING_NS} if the disk is full or another reply needs its place.
 */
final class LongReplies {
    static final int SLICE_BYTES = MachineLimits.SLICE_LENGTH;
    static final long STALL_NS = TimeUnit.MINUTES.toNanos(10);
    static final long BLOCKING_NS = TimeUnit.SECONDS.toNanos(10);
    static final long BLOCKING_STREAM_NS = TimeUnit.MINUTES.toNanos(1);
    static final int OPEN_MAX = 1024;
    static final int OUTLINES_LENGTH_MAX = 32 * 1024 * 1024;

    /** A connection with more than this unsent gets no further slice. */
    private static final long QUEUED_BYTES_MAX = 1024 * 1024;

    /** Shared by all connections with long replies, so that other replies never queue behind a crowd of lists. */
    private static final long ALL_QUEUED_BYTES = 4 * 1024 * 1024;

    /** Slices sent in one duty cycle, which bounds the memory of its unflushed replies. */
    private static final int SLICES_PER_CYCLE = 16;

    /** A longer reply to a write is not queued for a client that is behind, but read again when the client has room. */
    private static final int QUEUED_REPLY_LENGTH_MAX = 4 * 1024;

    /** A follower before 0.5.0 has no flow control for a forwarded reply, and disconnects its client beyond this. */
    private static final int OLD_FOLLOWER_LENGTH_MAX = 20 * 1024 * 1024;

    /** Slows the long reads of some clients. */
    interface Rests {
        boolean mustRest(Envelope read, long nowNs);
    }

    /** The replies that share a turn: those of one connection, or a single one that has its own pace. */
    private static final class Turn {
        final ArrayDeque<LongReply> replies = new ArrayDeque<>(2);

        /** When the client last had room. */
        long servedNs;
    }

    private final StateView state;
    private final PeerConnections connections;
    private final Responder responder;
    private final Rests rests;
    private final NanoClock clock;
    private final CycleQuota quota;
    private final MemoryAccount sortedRows;
    private final Long2ObjectHashMap<Turn> byConnection = new Long2ObjectHashMap<>();

    /** In round-robin order; one that is served goes to the back. */
    private final ArrayDeque<Turn> turns = new ArrayDeque<>();

    private final ArrayDeque<Turn> resting = new ArrayDeque<>();
    private int openCount;
    private int outlinesLength;

    LongReplies(StateView state, PeerConnections connections, Responder responder, CycleTime time, Rests rests) {
        this.state = state;
        this.connections = connections;
        this.responder = responder;
        this.rests = rests;
        clock = time.source();
        quota = time.quota();
        sortedRows = connections.memory().account(MemoryBudget.Use.SORTED_ROWS);
    }

    /** Whether a connection has room for a slice. If not, the node is woken when it has. */
    boolean hasCapacity(long connectionId) {
        long share = ALL_QUEUED_BYTES / Math.max(1, byConnection.size());
        return responder.hasCapacity(connectionId, Math.max(SLICE_BYTES, Math.min(share, QUEUED_BYTES_MAX)));
    }

    /** Sends the reply in the responder's encoder, which the state machine may have cut. */
    void complete(Envelope request, boolean isApplied, long nowNs) {
        ReplyEncoder reply = responder.reply();
        if (!reply.isCut()
                && !(reply.length() > QUEUED_REPLY_LENGTH_MAX
                        && reply.hasOutline()
                        && responder.isBackPressured(request.connectionId()))) {
            responder.complete(request);
            return;
        }
        DirectBuffer outline = reply.outline();
        if (connections.takesOutline(request.connectionId(), outline.capacity())) {
            ReplySplitter.outline(new UnsafeBuffer(outline), 0, true);
            responder.complete(request, outline, 0, outline.capacity());
        } else {
            expand(request, outline, isApplied, nowNs);
        }
    }

    /** Sends the reply that an outline stands for. The state must have reached its revision. */
    void expand(Envelope request, DirectBuffer outline, boolean isApplied, long nowNs) {
        if (!responder.isConnected(request.connectionId())) {
            responder.release(request, isApplied ? ErrorCode.OK : ErrorCode.CANCELLED);
            return;
        }
        SlicedRead read = state.machine().reads().expand(outline);
        if (read == null) { // a snapshot has replaced the history
            responder.fail(request, ApiError.TIMEOUT_LEADER_LOST);
            return;
        }
        LongReply reply = of(request, read);
        reply.isApplied = isApplied;
        reply.outlineLength = outline.capacity();
        request.enter(Stage.SEND, nowNs);
        FairShare.settle(request); // it waits for its client
        open(reply, nowNs);
    }

    /** Takes over a read whose first slice, which may be empty, is in the responder's encoder. */
    void continueRead(Envelope request, SlicedRead read, long nowNs) {
        LongReply reply = of(request, read);
        if (open(reply, nowNs)) {
            onSlice(reply, true);
        }
    }

    /** Sends a reply whose request has been completed already. */
    void stream(long connectionId, long correlationId, SlicedRead read, long nowNs) {
        open(
                new LongReply(connectionId, correlationId, null, read, connections.pace(connectionId, correlationId)),
                nowNs);
    }

    private LongReply of(Envelope request, SlicedRead read) {
        ReplyPace pace = connections.pace(request.connectionId(), request.correlationId());
        return new LongReply(request.connectionId(), request.correlationId(), request, read, pace);
    }

    private boolean open(LongReply reply, long nowNs) {
        while (openCount >= OPEN_MAX || outlinesLength + reply.outlineLength > OUTLINES_LENGTH_MAX) {
            if (!abortStalled(any -> true, BLOCKING_NS, nowNs)) {
                reply.close();
                refuse(reply);
                return false;
            }
        }
        Turn turn = reply.pace == null ? byConnection.get(reply.connectionId) : null;
        if (turn == null) {
            turn = new Turn();
            turn.servedNs = nowNs;
            turns.add(turn);
            if (reply.pace == null) {
                byConnection.put(reply.connectionId, turn);
            }
        }
        turn.replies.add(reply);
        openCount++;
        outlinesLength += reply.outlineLength;
        return true;
    }

    private void refuse(LongReply reply) {
        if (reply.request == null || reply.isApplied) {
            responder.limits().onReached(Limit.LONG_RESPONSES);
            fail(reply, ApiError.TOO_MANY_REQUESTS, Limit.LONG_RESPONSES.description());
        } else {
            responder.refuse(reply.request, Limit.LONG_RESPONSES);
        }
    }

    /** Makes room for another {@link #stream} by aborting one whose client has read nothing for a minute, if any. */
    boolean abortStalledStream(long nowNs) {
        return abortStalled(reply -> reply.request == null, BLOCKING_STREAM_NS, nowNs);
    }

    /** Aborts the candidate whose client has stalled longest, if that is at least {@code stalledNs}. */
    private boolean abortStalled(Predicate<LongReply> isCandidate, long stalledNs, long nowNs) {
        Turn oldest = null;
        for (Turn turn : turns) {
            if (nowNs - turn.servedNs >= stalledNs
                    && (oldest == null || turn.servedNs - oldest.servedNs < 0)
                    && isCandidate.test(turn.replies.peek())) {
                oldest = turn;
            }
        }
        if (oldest != null) {
            abort(oldest, oldest.replies.peek(), Limit.BLOCKING_READER);
        }
        return oldest != null;
    }

    /** Gives each client that has room a slice, as far as the cycle's time allows. */
    int doWork(long nowNs) {
        int workCount = 0;
        long beganNs = turns.isEmpty() ? nowNs : clock.nanoTime();
        try {
            for (int i = turns.size(); i > 0 && workCount < SLICES_PER_CYCLE; i--) {
                int done = takeTurn(nowNs);
                workCount += done;
                if (done > 0 && quota.isUsedUp(beganNs, clock.nanoTime())) {
                    break;
                }
            }
        } finally {
            while (!resting.isEmpty()) { // they keep their turns
                turns.addFirst(resting.pollLast());
            }
        }
        return workCount;
    }

    private int takeTurn(long nowNs) {
        Turn turn = turns.poll();
        LongReply first = turn.replies.peek();
        if (!first.isCancelled() && first.request != null && rests.mustRest(first.request, nowNs)) {
            resting.add(turn);
            return 0;
        }
        turns.add(turn);
        if (first.isCancelled()) {
            end(turn, first, ApiError.CANCELLED);
            return 1;
        }
        if (!first.isAllowed() || !hasCapacity(first.connectionId)) {
            long stalledNs = nowNs - turn.servedNs;
            if (stalledNs < (state.isDiskFull() ? BLOCKING_NS : STALL_NS)) {
                return 0;
            }
            abort(turn, first, stalledNs < STALL_NS ? Limit.BLOCKING_READER : Limit.STALLED_READER);
            return 1;
        }
        turn.servedNs = nowNs;
        for (int i = turn.replies.size(); i > 0; i--) {
            LongReply reply = turn.replies.poll();
            turn.replies.add(reply);
            if (!reply.fetch.isWaiting()) {
                return sendSlice(turn, reply);
            }
        }
        return 0;
    }

    private int sendSlice(Turn turn, LongReply reply) {
        if (!reply.read.fetch(reply.fetch, SLICE_BYTES)) {
            return reply.fetch.isWaiting() ? 1 : 0; // a probe that has missed took time too
        }
        boolean hasMore = reply.read.next(responder.beginReply(), SLICE_BYTES);
        long grownBytes = countSortedRows();
        if (state.machine().reads().takeSortRefusal()) {
            responder.limits().onReached(Limit.SORTED_KEYS);
        }
        if (hasMore && grownBytes > 0 && sortedRows.isOverdrawn()) {
            abort(turn, reply, Limit.MEMORY);
        } else if (!onSlice(reply, hasMore)) {
            remove(turn, reply);
        }
        return 1;
    }

    /** Handles the slice in the responder's encoder. Returns whether the reply continues. */
    private boolean onSlice(LongReply reply, boolean hasMore) {
        ReplyEncoder slice = responder.reply();
        boolean goesOn = hasMore;
        if (hasMore && !reply.hasBegun && reply.needsLengths()) {
            goesOn = announce(reply, slice);
        } else if (reply.hasBegun && reply.pace != null) {
            reply.pace.onSent(slice.length());
        }
        reply.hasBegun |= slice.length() > 0;
        if (reply.request == null) {
            if (slice.length() > 0) {
                responder.send(reply.connectionId, slice.buffer(), 0, slice.length());
            }
        } else if (goesOn) {
            responder.sendPart(reply.request);
        } else {
            responder.complete(reply.request);
        }
        return goesOn;
    }

    /** Replaces a slice by what must precede the first item. Returns false if that is an error. */
    private boolean announce(LongReply reply, ReplyEncoder slice) {
        ReplyLengths lengths = reply.read.lengths();
        if (lengths == null) {
            if (slice.length() > 0) { // only now is it certain that the reply takes several frames
                slice.reset();
                reply.read = new MeasuredRead(reply.read);
            }
        } else if (reply.pace != null) {
            reply.pace.announce(lengths);
            slice.continuation(reply.correlationId, true);
        } else if (lengths.nativeLength() > OLD_FOLLOWER_LENGTH_MAX) {
            responder.limits().onReached(Limit.OLD_FOLLOWER);
            String text = "stele: the reply is too long: " + Limit.OLD_FOLLOWER.description();
            slice.exhausted(text, reply.correlationId, state.machine().revision());
            return false;
        }
        return true;
    }

    /** Brings the account up to date, and returns by how much it has grown. */
    private long countSortedRows() {
        long grownBytes = state.machine().reads().sortedBytes() - sortedRows.bytes();
        if (grownBytes != 0) {
            sortedRows.add(grownBytes);
        }
        return grownBytes;
    }

    private void abort(Turn turn, LongReply reply, Limit limit) {
        responder.limits().onReached(limit);
        remove(turn, reply);
        fail(reply, ApiError.RESPONSE_ABORTED, limit.description());
    }

    private void end(Turn turn, LongReply reply, ApiError error) {
        remove(turn, reply);
        fail(reply, error, error.text());
    }

    /** Leaves the responder's encoder alone. {@code cause} is the detail of an aborted response. */
    private void fail(LongReply reply, ApiError error, String cause) {
        if (reply.isApplied || error == ApiError.RESPONSE_ABORTED) {
            responder.abort(reply.request, reply.connectionId, reply.correlationId, cause);
        } else if (reply.request == null) {
            responder.sendError(reply.connectionId, reply.correlationId, error);
        } else {
            responder.fail(reply.request, error);
        }
    }

    private void remove(Turn turn, LongReply reply) {
        turn.replies.removeLastOccurrence(reply);
        reply.close();
        countSortedRows();
        openCount--;
        outlinesLength -= reply.outlineLength;
        if (turn.replies.isEmpty()) {
            turns.removeLastOccurrence(turn);
            if (reply.pace == null) {
                byConnection.remove(reply.connectionId);
            }
        }
    }

    /** Ends a reply that only its connection paces. The others are cancelled through their pace. */
    void cancel(long connectionId, long correlationId) {
        Turn turn = byConnection.get(connectionId);
        for (LongReply reply : turn == null ? List.<LongReply>of() : turn.replies) {
            if (reply.correlationId == correlationId) {
                end(turn, reply, ApiError.CANCELLED);
                return;
            }
        }
    }

    void onDisconnected(long connectionId) {
        if (byConnection.containsKey(connectionId) || (openCount > 0 && responder.isLocal(connectionId))) {
            forEach((turn, reply) -> {
                if (reply.connectionId == connectionId) {
                    remove(turn, reply);
                    if (reply.request != null) {
                        responder.release(reply.request, reply.isApplied ? ErrorCode.OK : ErrorCode.CANCELLED);
                    }
                }
            });
        }
    }

    /** Fails all replies, because the state is being replaced. */
    void failAll() {
        forEach((turn, reply) -> end(turn, reply, ApiError.LEADER_CHANGED));
    }

    private void forEach(BiConsumer<Turn, LongReply> action) {
        for (Turn turn : List.copyOf(turns)) {
            List.copyOf(turn.replies).forEach(reply -> action.accept(turn, reply));
        }
    }

    int openCount() {
        return openCount;
    }
}
