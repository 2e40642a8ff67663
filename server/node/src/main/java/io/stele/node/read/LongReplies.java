package io.stele.node.read;

import io.stele.machine.Reads;
import io.stele.machine.kv.CutValues;
import io.stele.machine.kv.ReplyEncoder;
import io.stele.machine.kv.SlicedRead;
import io.stele.machine.record.MachineLimits;
import io.stele.node.platform.CycleQuota;
import io.stele.node.platform.CycleTime;
import io.stele.node.queue.Account;
import io.stele.node.queue.Envelope;
import io.stele.node.queue.PeerConnections;
import io.stele.node.queue.PipelineContext;
import io.stele.node.queue.Responder;
import io.stele.node.queue.Stage;
import io.stele.node.read.LongReply.Kind;
import io.stele.node.read.LongReply.State;
import io.stele.node.read.WaitingReads.Need;
import io.stele.node.state.StateView;
import io.stele.protocol.ApiError;
import io.stele.protocol.Limit;
import io.stele.protocol.ReaderTimeouts;
import io.stele.protocol.ReplyLengths;
import io.stele.protocol.ReplySplitter;
import io.stele.protocol.codec.ErrorCode;
import io.stele.transport.server.ReplyPace;
import io.stele.transport.server.limit.MemoryAccount;
import io.stele.transport.server.limit.MemoryBudget;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.collections.MutableInteger;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Sends every reply that is longer than one slice: ranges, label queries, transactions, deletions with their previous
 * pairs, lease lists, a lease's keys and snapshots.
 *
 * <p>Such a reply is a {@link SlicedRead}, which holds its revision. A slice is read only when the client has room for
 * it, between the node's other work, so a reply of any length delays no write and has only its unsent slices in memory.
 * Accounts take turns, and so do the native connections of each. A call of the gateway has its own
 * {@link ReplyPace} and its own turn.
 *
 * <p>The state machine cuts the reply to a write or a transaction when it gets long or costly, and leaves an outline,
 * which is expanded from the history. A leader sends the outline to the follower that forwarded the request, so a slow
 * client holds back nothing on other members.
 *
 * <p>Of a range's long values the node finds only the places. The connection's I/O thread copies and verifies them.
 *
 * <p>An open reply delays the removal of compacted versions or the reuse of pages. It gives way to a
 * {@link SpaceDemand} and to {@link WaitingReads}, after the {@link ReaderTimeouts}.
 */
public final class LongReplies {
    static final int SLICE_BYTES = MachineLimits.SLICE_LENGTH;

    /** Heap bytes of the open replies. Reads wait from half of it on, because the reply to a write cannot. */
    private static final int HEAP_BYTES_MAX = 64 * 1024 * 1024;

    /** A reply up to this length never waits for memory, and no slice for a native client is shorter. */
    private static final int SHORT_LENGTH_MAX = 16 * 1024;

    /** Of a longer time between two checks, the rest is a pause of this member and not the client's fault. */
    private static final long CHECK_GAP_NS_MAX = TimeUnit.SECONDS.toNanos(1);

    /** A connection with more than this unsent gets no further slice. */
    private static final long QUEUED_BYTES_MAX = 1024 * 1024;

    /** Shared by all connections with long replies, so that other replies never queue behind a crowd of lists. */
    private static final long ALL_QUEUED_BYTES = 4 * 1024 * 1024;

    /** Slices sent in one duty cycle, which bounds the memory of its unflushed replies. */
    private static final int SLICES_PER_CYCLE = 16;

    /** A longer reply to a write is not queued for a client that is behind, but read again when the client has room. */
    private static final int QUEUED_REPLY_LENGTH_MAX = 4 * 1024;

    /** Slows the long reads of some clients. */
    public interface Rests {
        boolean mustRest(Envelope read, long nowNs);
    }

    /** The replies that share a turn: those of one connection, or a single one that has its own pace. */
    private static final class Turn {
        final ArrayDeque<LongReply> replies = new ArrayDeque<>(2);

        /** That of its first reply. */
        Account account;

        /** When the client last had room. */
        long servedNs;
    }

    private final StateView state;
    private final PeerConnections connections;
    private final Responder responder;
    private final Rests rests;
    private final NanoClock clock;
    private final CycleTime time;
    private final CycleQuota quota;
    private final MemoryAccount sortedRows;
    private final MemoryAccount unreadResponses;
    private final MemoryAccount heap = new MemoryAccount(HEAP_BYTES_MAX);
    private final WaitingReads waiting;
    private final ForwardedReplyBudget forwardedBudget;
    private final Long2ObjectHashMap<Turn> byConnection = new Long2ObjectHashMap<>();

    private final ReplyTurns<Turn> turns = new ReplyTurns<>();
    private final ArrayDeque<Turn> resting = new ArrayDeque<>();

    /** Whether the last cycle ended before all clients that had room got a slice. */
    private boolean lacksTime;

    private int openCount;
    private long checkedNs;
    private long checkedAwakeNs;

    public LongReplies(PipelineContext context, Rests rests) {
        state = context.state();
        connections = context.connections();
        responder = context.responder();
        this.rests = rests;
        time = context.time();
        clock = time.source();
        quota = time.quota();
        sortedRows = connections.memory().account(MemoryBudget.Use.SORTED_ROWS);
        unreadResponses = connections.memory().account(MemoryBudget.Use.UNREAD_RESPONSES);
        waiting = new WaitingReads(responder);
        forwardedBudget = new ForwardedReplyBudget(time.nanoTime());
        checkedNs = time.nanoTime();
        checkedAwakeNs = time.awakeNs();
    }

    public WaitingReads waiting() {
        return waiting;
    }

    /** Whether a connection has room for a new read. If not, the node is woken when it has. */
    boolean hasCapacity(long connectionId) {
        return responder.hasCapacity(connectionId, Math.max(SLICE_BYTES, queueShare()));
    }

    private long queueShare() {
        return Math.max(
                SHORT_LENGTH_MAX, Math.min(ALL_QUEUED_BYTES / Math.max(1, byConnection.size()), QUEUED_BYTES_MAX));
    }

    private int sliceBytes(long connectionId, ReplyPace pace) {
        if (pace != null) {
            return Math.min(SLICE_BYTES, pace.frameLength());
        }
        return queueShare() < SLICE_BYTES && isSocket(connectionId) ? (int) queueShare() : SLICE_BYTES;
    }

    private boolean isSocket(long connectionId) {
        return !PeerConnections.isPeer(connectionId) && !responder.isLocal(connectionId);
    }

    private boolean awaitsLinkMemory(long connectionId) {
        return isSocket(connectionId) && !connections.hasMemoryForLongReply();
    }

    public boolean hasHeapForRead() {
        return heap.bytes() < HEAP_BYTES_MAX / 2;
    }

    public boolean hasLinkMemory() {
        return connections.hasMemoryForLongReply();
    }

    /** A sort that has found no memory tries again when no other is collecting rows, so that one of them finishes. */
    public boolean maySortAgain() {
        return sortedRows.bytes() < sortedRows.shareBytes()
                && turns.all().stream()
                        .flatMap(turn -> turn.replies.stream())
                        .noneMatch(reply -> reply.sortedBytes > 0 && reply.state() == State.PREPARING);
    }

    /** Answers a read or sends its first slice. If it turns out to need memory that others hold, it waits. */
    void read(Envelope request, long nowNs) {
        ReplyPace pace = paceOf(request);
        Reads reads = state.machine().reads();
        ReplyEncoder slice = beginSlice(request.connectionId(), pace);
        SlicedRead rest = reads.read(
                request.principal(),
                request.buffer(),
                request.offset(),
                request.length(),
                sliceBytes(request.connectionId(), pace),
                slice);
        boolean isLong = rest != null || slice.isCut() || mustCut(pace);
        Need need = needOf(request, isLong);
        if (need != null) {
            CloseHelper.close(rest);
            waiting.add(request, need, nowNs);
        } else if (!isLong || slice.isCut()) {
            complete(request, false, nowNs);
        } else {
            LongReply reply = new LongReply(
                    Kind.READ,
                    Recipient.of(request, pace),
                    request.retain(),
                    rest == null ? reads.holdFinished() : rest,
                    request.footprint());
            reply.sortedBytes = countSortedRows();
            Turn turn = open(reply, nowNs);
            // The Java client's timeout applies to each chunk, so only the gateway's reads can all be late.
            if (request.hasDeadline() && reply.account != null && responder.isLocal(request.connectionId())) {
                reply.account.longReads().add(reply, nowNs);
            }
            if (!endIfRefused(turn, reply)) {
                onSlice(reply, rest != null);
            }
        }
    }

    private boolean endIfRefused(Turn turn, LongReply reply) {
        if (reply.isRefused()) {
            responder.limits().onReached(Limit.OVERLOAD);
            end(turn, reply, ApiError.OVERLOADED);
        }
        return reply.isRefused();
    }

    /** What the read whose first slice is in the responder's encoder has to wait for, or null. */
    private Need needOf(Envelope request, boolean isLong) {
        if (state.machine().reads().takeSortRefusal() && sortedRows.bytes() > 0) {
            return Need.SORTED_ROWS;
        }
        if (isLong && (!hasHeapForRead() || waiting.isAheadOf(request, Need.HEAP))) {
            return Need.HEAP;
        }
        return responder.reply().length() > SHORT_LENGTH_MAX && awaitsLinkMemory(request.connectionId())
                ? Need.UNSENT_REPLIES
                : null;
    }

    private ReplyPace paceOf(Envelope request) {
        return connections.pace(request.connectionId(), request.correlationId());
    }

    private boolean mustCut(ReplyPace pace) {
        return pace != null && pace.takesCutFrames() && responder.reply().hasValuesBeyond(pace.frameLength());
    }

    /** Whether a reply that has been built should not stay in memory until its client reads it. */
    private boolean lacksMemory(Envelope request, int length, long nowNs) {
        if (length > QUEUED_REPLY_LENGTH_MAX && mayBeBehind(request.connectionId(), length, nowNs)) {
            return true;
        }
        return length > SHORT_LENGTH_MAX
                && hasHeapForRead()
                && (awaitsLinkMemory(request.connectionId())
                        || (unreadResponses.bytes() >= unreadResponses.shareBytes() && paceOf(request) != null));
    }

    private boolean mayBeBehind(long connectionId, int length, long nowNs) {
        return responder.isBackPressured(connectionId)
                || (PeerConnections.isPeer(connectionId) && !forwardedBudget.take(length, nowNs));
    }

    /** Sends the reply in the responder's encoder, which the state machine may have cut. */
    public void complete(Envelope request, boolean isApplied, long nowNs) {
        ReplyEncoder reply = responder.reply();
        if (!reply.isCut() && !(reply.hasOutline() && lacksMemory(request, reply.length(), nowNs))) {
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
    public void expand(Envelope request, DirectBuffer outline, boolean isApplied, long nowNs) {
        if (!responder.isConnected(request.connectionId())) {
            responder.release(request, isApplied ? ErrorCode.OK : ErrorCode.CANCELLED);
            return;
        }
        SlicedRead read = state.machine().reads().expand(outline);
        if (read == null) { // a snapshot has replaced the history
            responder.fail(request, ApiError.TIMEOUT_LEADER_LOST);
            return;
        }
        LongReply reply = new LongReply(
                isApplied ? Kind.WRITE : Kind.OUTLINED_READ,
                Recipient.of(request, paceOf(request)),
                request.keepHead(),
                read,
                outline.capacity());
        request.enter(Stage.SEND, nowNs);
        boolean fits = !heap.isFull();
        Turn turn = open(reply, nowNs);
        if (!fits) {
            abort(turn, reply, Limit.LONG_RESPONSES, Limit.LONG_RESPONSES.description());
        }
    }

    /** Sends a snapshot. The caller completes its request. */
    void stream(Envelope request, SlicedRead snapshot, long nowNs) {
        open(new LongReply(Kind.SNAPSHOT, Recipient.of(request, paceOf(request)), null, snapshot, 0), nowNs);
    }

    private Turn open(LongReply reply, long nowNs) {
        Turn turn = reply.recipient.hasOwnPace() ? null : byConnection.get(reply.recipient.connectionId());
        if (turn == null) {
            turn = new Turn();
            turn.servedNs = nowNs;
            turn.account = reply.account;
            turns.add(turn.account, turn);
            if (!reply.recipient.hasOwnPace()) {
                byConnection.put(reply.recipient.connectionId(), turn);
            }
        }
        turn.replies.add(reply);
        openCount++;
        heap.add(reply.footprint);
        return turn;
    }

    /** Ends the replies that have kept others from what they need for too long. Call it at every tick. */
    public void giveWay(SpaceDemand needs, long nowNs) {
        long pauseNs = Math.max(0, time.awakeNs() - checkedAwakeNs - CHECK_GAP_NS_MAX);
        long elapsedNs = Math.max(0, nowNs - checkedNs - pauseNs);
        checkedAwakeNs = time.awakeNs();
        checkedNs = nowNs;
        if (openCount == 0 || (waiting.isEmpty() && !heap.isFull() && !needs.isAnyOpen())) {
            return;
        }
        MutableInteger wantedCount = new MutableInteger(waiting.count());
        forEach((turn, reply) -> {
            if (hasRoom(reply) && !mustWait(reply, nowNs)) {
                return;
            }
            String need = needs.on(reply.read());
            reply.blockedNs += need == null ? 0 : elapsedNs;
            boolean isStalled = nowNs - turn.servedNs >= ReaderTimeouts.BLOCKING_NS;
            if (need != null && (isStalled || reply.blockedNs >= ReaderTimeouts.BLOCKING_NS)) {
                abort(turn, reply, Limit.BLOCKING_READER, need);
            } else if (isStalled
                    && (heap.isFull() || (keepsReadsWaiting(reply) && wantedCount.getAndDecrement() > 0))) {
                abort(turn, reply, Limit.BLOCKING_READER, "other reads wait for its memory");
            }
        });
    }

    private boolean keepsReadsWaiting(LongReply reply) {
        return waiting.has(Need.HEAP)
                || (reply.sortedBytes > 0 && waiting.has(Need.SORTED_ROWS))
                || (reply.kind == Kind.SNAPSHOT && waiting.has(Need.SNAPSHOT));
    }

    /** Whether its client has taken enough for another slice. */
    private boolean hasRoom(LongReply reply) {
        return reply.isAllowed()
                && responder.hasCapacity(
                        reply.recipient.connectionId(), reply.recipient.hasOwnPace() ? QUEUED_BYTES_MAX : queueShare());
    }

    /** Whether it has to wait although its client has room. */
    private boolean mustWait(LongReply reply, long nowNs) {
        return (reply.kind != Kind.SNAPSHOT && rests.mustRest(reply.request(), nowNs))
                || awaitsLinkMemory(reply.recipient.connectionId());
    }

    /** Gives each client that has room a slice, as far as the cycle's time allows. */
    public int doWork(long nowNs) {
        if (turns.isEmpty()) {
            lacksTime = false;
            return 0;
        }
        int workCount = 0;
        boolean isTimeUp = false;
        long beganNs = clock.nanoTime();
        turns.beginCycle();
        try {
            for (Turn turn = turns.next(); turn != null; turn = turns.next()) {
                int done = takeTurn(turn, nowNs);
                workCount += done;
                if (done > 0 && (workCount >= SLICES_PER_CYCLE || quota.isUsedUp(beganNs, clock.nanoTime()))) {
                    isTimeUp = true;
                    break;
                }
            }
        } finally {
            while (!resting.isEmpty()) { // they keep their turns
                Turn turn = resting.pollLast();
                turns.moveToFront(turn.account, turn);
            }
        }
        lacksTime = isTimeUp;
        return workCount;
    }

    private int takeTurn(Turn turn, long nowNs) {
        LongReply first = turn.replies.peek();
        if (endIfRefused(turn, first)) {
            return 1;
        }
        if (first.recipient.hasCancelled()) {
            if (lacksTime && first.account != null) { // otherwise its own client was too slow
                first.account.longReads().onMissed(first, nowNs);
            }
            end(turn, first, ApiError.CANCELLED);
            return 1;
        }
        if (!hasRoom(first)) {
            if (nowNs - turn.servedNs < ReaderTimeouts.STALLED_NS) {
                return 0;
            }
            abort(turn, first, Limit.STALLED_READER, Limit.STALLED_READER.description());
            return 1;
        }
        turn.servedNs = nowNs;
        if (mustWait(first, nowNs)) {
            resting.add(turn);
            return 0;
        }
        for (int i = turn.replies.size(); i > 0; i--) {
            LongReply reply = turn.replies.poll();
            turn.replies.add(reply);
            if (!reply.fetch.isWaiting()) {
                return sendSlice(turn, reply, nowNs);
            }
        }
        return 0;
    }

    private int sendSlice(Turn turn, LongReply reply, long nowNs) {
        int bytes = sliceBytes(reply.recipient.connectionId(), reply.recipient.pace());
        if (!reply.source().fetch(reply.fetch, bytes)) {
            return reply.fetch.isWaiting() ? 1 : 0; // a dry run that has missed took time too
        }
        ReplyEncoder slice = beginSlice(reply.recipient.connectionId(), reply.recipient.pace());
        boolean hasMore = reply.source().next(slice, bytes) || reply.continuesAfterValues();
        if (slice.isCut()) { // a transaction has evaluated its comparisons, and leaves its ranges to an outline
            remove(turn, reply);
            complete(reply.request(), false, nowNs);
            return 1;
        }
        long grownBytes = countSortedRows();
        reply.sortedBytes += grownBytes;
        boolean isSortRefused = state.machine().reads().takeSortRefusal();
        boolean isOverdrawn = hasMore && grownBytes > 0 && sortedRows.isOverdrawn();
        if ((isSortRefused || isOverdrawn) && reply.kind == Kind.READ && sortedRows.bytes() > reply.sortedBytes) {
            assert reply.state() == State.PREPARING : "rows are collected before the first is sent";
            remove(turn, reply);
            waiting.add(reply.request(), Need.SORTED_ROWS, nowNs);
        } else if (isOverdrawn) {
            abort(turn, reply, Limit.MEMORY, Limit.MEMORY.description());
        } else if (!onSlice(reply, hasMore)) {
            if (isSortRefused) {
                responder.limits().onReached(Limit.SORTED_KEYS);
            }
            remove(turn, reply);
        }
        return 1;
    }

    /** A frame that may be cut, or that no I/O thread sends, needs its values here. */
    private ReplyEncoder beginSlice(long connectionId, ReplyPace pace) {
        ReplyEncoder slice = responder.beginReply();
        boolean mayBeCut = pace != null && pace.frameLength() != ReplyPace.ANY_LENGTH;
        if (!mayBeCut && !PeerConnections.isPeer(connectionId) && connectionId != PeerConnections.INTERNAL) {
            slice.allowLoan();
        }
        return slice;
    }

    /** Handles the slice in the responder's encoder. Returns whether the reply continues. */
    private boolean onSlice(LongReply reply, boolean hasMore) {
        ReplyEncoder slice = responder.reply();
        boolean goesOn = hasMore;
        CutValues cut = null;
        if (hasMore && reply.state() == State.PREPARING && reply.recipient.needsLengths()) {
            announce(reply, slice);
        } else if (mustCut(reply.recipient.pace())) {
            cut = state.machine()
                    .reads()
                    .cutValues(slice, reply.recipient.pace().frameLength());
            goesOn = true;
        }
        if (slice.length() > 0) {
            reply.onFrame(slice.length(), cut);
        }
        if (reply.kind == Kind.SNAPSHOT) {
            if (slice.length() > 0) {
                responder.send(reply.recipient.connectionId(), slice.buffer(), 0, slice.length());
            }
        } else if (goesOn) {
            responder.sendPart(reply.request());
        } else {
            responder.complete(reply.request());
        }
        return goesOn;
    }

    /** Replaces a slice by what must precede the first item. */
    private void announce(LongReply reply, ReplyEncoder slice) {
        ReplyLengths lengths = reply.read().lengths();
        if (lengths == null) {
            if (slice.length() > 0) { // only now is it certain that the reply takes several frames
                reply.measure(slice);
            }
        } else {
            reply.recipient.pace().announce(lengths);
            slice.continuation(reply.recipient.correlationId(), true);
        }
    }

    /** Brings the account up to date, and returns by how much it has grown. */
    private long countSortedRows() {
        long grownBytes = state.machine().reads().sortedBytes() - sortedRows.bytes();
        if (grownBytes != 0) {
            sortedRows.add(grownBytes);
        }
        return grownBytes;
    }

    private void abort(Turn turn, LongReply reply, Limit limit, String cause) {
        String client = reply.recipient.describe();
        responder.limits().onReached(limit, cause.equals(limit.description()) ? client : cause + "; " + client);
        // etcd ends a RangeStream in this way when its revision is compacted, and Kubernetes then lists again.
        boolean isCompactedStream = reply.recipient.hasOwnPace()
                && !reply.recipient.needsLengths()
                && reply.read().heldRevision() < state.machine().compactRevision();
        remove(turn, reply);
        fail(reply, isCompactedStream ? ApiError.COMPACTED : ApiError.RESPONSE_ABORTED, cause);
    }

    private void end(Turn turn, LongReply reply, ApiError error) {
        remove(turn, reply);
        fail(reply, error, error.text());
    }

    /** Leaves the responder's encoder alone. {@code cause} is the detail of an aborted response. */
    private void fail(LongReply reply, ApiError error, String cause) {
        if (reply.kind == Kind.WRITE || error == ApiError.RESPONSE_ABORTED) {
            responder.abort(
                    reply.kind == Kind.SNAPSHOT ? null : reply.request(),
                    reply.recipient.connectionId(),
                    reply.recipient.correlationId(),
                    cause);
        } else if (reply.kind == Kind.SNAPSHOT) {
            responder.sendError(reply.recipient.connectionId(), reply.recipient.correlationId(), error);
        } else {
            responder.fail(reply.request(), error);
        }
    }

    private void remove(Turn turn, LongReply reply) {
        turn.replies.removeLastOccurrence(reply);
        if (reply.account != null) {
            reply.account.longReads().onFinished(reply);
        }
        reply.close();
        countSortedRows();
        openCount--;
        heap.add(-reply.footprint);
        if (turn.replies.isEmpty()) {
            turns.remove(turn.account, turn);
            if (!reply.recipient.hasOwnPace()) {
                byConnection.remove(reply.recipient.connectionId());
            }
        }
    }

    /** Ends a reply that only its connection paces. The others are cancelled through their pace. */
    public void cancel(long connectionId, long correlationId) {
        Turn turn = byConnection.get(connectionId);
        for (LongReply reply : turn == null ? List.<LongReply>of() : turn.replies) {
            if (reply.recipient.correlationId() == correlationId) {
                end(turn, reply, ApiError.CANCELLED);
                return;
            }
        }
    }

    public void onDisconnected(long connectionId) {
        if (byConnection.containsKey(connectionId) || (openCount > 0 && responder.isLocal(connectionId))) {
            forEach((turn, reply) -> {
                if (reply.recipient.connectionId() == connectionId) {
                    remove(turn, reply);
                    if (reply.kind != Kind.SNAPSHOT) {
                        responder.release(
                                reply.request(), reply.kind == Kind.WRITE ? ErrorCode.OK : ErrorCode.CANCELLED);
                    }
                }
            });
        }
    }

    /** Fails all replies, because the state is being replaced. */
    public void failAll() {
        forEach((turn, reply) -> end(turn, reply, ApiError.LEADER_CHANGED));
    }

    private void forEach(BiConsumer<Turn, LongReply> action) {
        for (Turn turn : turns.all()) {
            List.copyOf(turn.replies).forEach(reply -> action.accept(turn, reply));
        }
    }

    public int openCount() {
        return openCount;
    }
}
