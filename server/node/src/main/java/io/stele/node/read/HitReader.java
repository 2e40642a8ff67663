package io.stele.node.read;

import io.stele.machine.auth.ReadableKeys;
import io.stele.machine.kv.ReplyEncoder;
import io.stele.machine.request.RequestType;
import io.stele.machine.request.Route;
import io.stele.machine.request.Router;
import io.stele.protocol.ReplySplitter;
import io.stele.protocol.RequestFrame;
import io.stele.protocol.TimingsFlag;
import io.stele.protocol.codec.CancelRequestDecoder;
import io.stele.protocol.codec.MessageHeaderEncoder;
import io.stele.protocol.codec.ProbeReplyEncoder;
import io.stele.protocol.codec.ProbeRequestDecoder;
import io.stele.protocol.codec.RangeRequestDecoder;
import io.stele.protocol.codec.TxnRequestDecoder;
import io.stele.transport.server.IoReader;
import io.stele.transport.server.port.Caller;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.NanoClock;

/**
 * Answers one I/O thread's probes, and its point reads that hit the key index. It never refuses a request: whatever it
 * cannot answer goes to the node unchanged.
 *
 * <pre>
 *   offer ──► ready ──► hit ──► reply
 *               ▲  │     └────► waiting: for a read index, or for the commit index to be applied
 *               │  └──► miss, no permit, slow client ──► node      │
 *               └──────────────────────────────────────────────────┘
 * </pre>
 *
 * <p>A read loads the view, and then the entries. An entry above the view's revision is a miss, so no read sees a part
 * of a transaction, or a write that has followed the end of its permission.
 */
@SuppressWarnings("ReferenceEquality") // a connection has one instance
public final class HitReader implements IoReader {
    /**
     * What the readers of a member share.
     *
     * @param sliceNs how long a thread answers reads before it serves its sockets again
     * @param waitNsMax after this long the node takes over a waiting read, to repeat it or to fail it
     */
    public record Context(
            long memberId, ViewPublisher views, ReadTickets tickets, NanoClock clock, long sliceNs, long waitNsMax) {}

    private final Context context;
    private final ViewPublisher views;
    private final ReadTickets tickets;
    private final Runnable wakeReader;
    private final Runnable wakeNode;
    private final HitCounter counter;
    private final HeldReadPool pool = new HeldReadPool();

    /** The first read of each run from one caller goes ahead, so that a light caller waits for no other's backlog. */
    private final ArrayDeque<HeldRead> readyFirst = new ArrayDeque<>();

    private final ArrayDeque<HeldRead> ready = new ArrayDeque<>();
    private final ArrayDeque<HeldRead> waiting = new ArrayDeque<>();

    /** For the node, whose queue was full. */
    private final ArrayDeque<HeldRead> returned = new ArrayDeque<>();

    private final Router router = new Router();
    private final ReadableKeys.Check access = new ReadableKeys.Check();
    private final ReplyEncoder reply = new ReplyEncoder();
    private final ExpandableArrayBuffer probeFrame = new ExpandableArrayBuffer();
    private final ProbeReplyEncoder probe = new ProbeReplyEncoder();
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private long nowNs;
    private long newestTicket;
    private ReadPermit lastPermit;

    /** The {@link #progress} at which the waiting reads were last checked; {@link Long#MAX_VALUE} if none waits. */
    private volatile long checkedProgress = Long.MAX_VALUE;

    /** The node thread's: the {@link #progress} for which it has last woken the I/O thread. */
    private long announcedProgress;

    public HitReader(Context context, HitCounter counter, Runnable wakeReader, Runnable wakeNode) {
        this.context = context;
        this.counter = counter;
        this.wakeReader = wakeReader;
        this.wakeNode = wakeNode;
        views = context.views;
        tickets = context.tickets;
    }

    @Override
    public boolean offer(
            IoReader.Client client,
            Caller caller,
            long receivedNs,
            long timeoutNs,
            DirectBuffer frame,
            int offset,
            int length) {
        return switch (RequestFrame.templateId(frame, offset)) {
            case RangeRequestDecoder.TEMPLATE_ID, TxnRequestDecoder.TEMPLATE_ID ->
                take(client, caller, receivedNs, timeoutNs, frame, offset, length);
            case ProbeRequestDecoder.TEMPLATE_ID -> {
                answerQuery(client, ReplySplitter.correlationId(frame, offset));
                yield true;
            }
            case CancelRequestDecoder.TEMPLATE_ID -> {
                passAheadOfCancel(client, ReplySplitter.correlationId(frame, offset));
                yield false;
            }
            default -> false;
        };
    }

    private void answerQuery(IoReader.Client client, long correlationId) {
        PublishedView view = views.view();
        probe.wrapAndApplyHeader(probeFrame, 0, header).flags().clear();
        probe.correlationId(correlationId)
                .revision(view.revision())
                .raftTerm(view.standing.term())
                .memberId(context.memberId)
                .origin(view.standing.timelineId())
                .commitIndex(view.commitIndex())
                .confirms((short) (view.standing.confirms() && views.serves() ? 1 : 0))
                .putVoters(view.encodedVoters, 0, view.encodedVoters.length);
        client.reply(probeFrame, probe.limit());
    }

    private boolean take(
            IoReader.Client client,
            Caller caller,
            long receivedNs,
            long timeoutNs,
            DirectBuffer frame,
            int offset,
            int length) {
        PublishedView view = views.view();
        ReadPermit permit = view.permits.get(caller.withTrace(null));
        if (permit == null
                || TimingsFlag.isSet(frame, offset)
                || !view.index.of(this).isPointRead(frame, offset, length)) {
            return false;
        }
        HeldRead read = pool.acquire(frame, offset, length);
        if (read == null) {
            return false;
        }
        read.client = client;
        read.caller = caller;
        read.permit = permit;
        read.timeoutNs = timeoutNs;
        read.receivedNs = receivedNs == 0 ? context.clock.nanoTime() : receivedNs;
        boolean isLinearizable = router.route(RequestType.of(frame, offset), frame, offset, length) != Route.LOCAL;
        read.needsReadIndex = isLinearizable && !view.standing.isOwnQuorum(context.memberId);
        boolean awaitsCommit = isLinearizable ? !read.needsReadIndex : router.awaitsCommit(frame, offset, length);
        read.awaitedIndex = awaitsCommit ? view.commitIndex() : 0;
        enqueue(read);
        return true;
    }

    private void enqueue(HeldRead read) {
        (read.permit == lastPermit ? ready : readyFirst).add(read);
        lastPermit = read.permit;
    }

    /** Only the node cancels. */
    private void passAheadOfCancel(IoReader.Client client, long correlationId) {
        for (ArrayDeque<HeldRead> queue : List.of(readyFirst, ready, waiting)) {
            for (Iterator<HeldRead> reads = queue.iterator(); reads.hasNext(); ) {
                HeldRead read = reads.next();
                if (read.client == client && ReplySplitter.correlationId(read.frame, 0) == correlationId) {
                    reads.remove();
                    passToNode(read);
                    return;
                }
            }
        }
    }

    @Override
    public boolean doWork() {
        while (!returned.isEmpty() && tryPass(returned.peek())) {
            returned.poll();
        }
        if (!hasReady() && checkedProgress == Long.MAX_VALUE) {
            return false;
        }
        nowNs = context.clock.nanoTime();
        long progress = progress();
        if (!waiting.isEmpty() && (progress != checkedProgress || hasWaitedTooLong(waiting.peek()))) {
            checkWaiting();
        }
        serve(readyFirst);
        serve(ready);
        if (tickets.request(newestTicket)) {
            wakeNode.run();
        }
        // The node makes progress and then reads this field. This order is the reverse, so no wake-up is lost.
        checkedProgress = waiting.isEmpty() ? Long.MAX_VALUE : progress;
        return hasReady() || (!waiting.isEmpty() && progress() != progress);
    }

    private boolean hasReady() {
        return !readyFirst.isEmpty() || !ready.isEmpty();
    }

    /** Rises with everything that a read can wait for. */
    private long progress() {
        return tickets.progress() + views.view().appliedIndex();
    }

    private void checkWaiting() {
        for (int left = waiting.size(); left > 0; left--) {
            HeldRead read = waiting.poll();
            if (isDue(read)) {
                read.waitedNs = nowNs - read.waitBeganNs;
                enqueue(read);
            } else if (hasWaitedTooLong(read) || (read.needsReadIndex && tickets.hasFailed(read.ticket))) {
                passToNode(read);
            } else {
                waiting.add(read);
            }
        }
    }

    /** If true, every view that is loaded afterwards is new enough for the read. */
    private boolean isDue(HeldRead read) {
        return read.needsReadIndex
                ? read.ticket != 0 && tickets.isServed(read.ticket)
                : views.view().appliedIndex() >= read.awaitedIndex;
    }

    private boolean hasWaitedTooLong(HeldRead read) {
        return nowNs - read.waitBeganNs >= context.waitNsMax;
    }

    private void serve(ArrayDeque<HeldRead> queue) {
        long beganNs = nowNs;
        for (boolean hasTime = true; hasTime && !queue.isEmpty(); hasTime = nowNs - beganNs < context.sliceNs) {
            serve(queue.poll());
        }
    }

    /** A read that has to wait is looked up first too, so that a miss waits only once, at the node. */
    private void serve(HeldRead read) {
        boolean isDue = isDue(read);
        boolean isHit = lookUp(read, views.view());
        long beganNs = nowNs;
        nowNs = context.clock.nanoTime();
        if (!isHit || !read.client.canReply(ReplySplitter.correlationId(read.frame, 0), reply.length())) {
            passToNode(read);
        } else if (isDue) {
            read.executionNs = nowNs - beganNs;
            answer(read);
        } else {
            if (read.needsReadIndex) {
                newestTicket = tickets.take();
                read.ticket = newestTicket;
            }
            read.waitBeganNs = nowNs;
            waiting.add(read);
        }
    }

    /** Counts the read first, so that the metrics include every read that a client has seen. */
    private void answer(HeldRead read) {
        read.repliedNs = nowNs;
        read.replyLength = reply.length();
        if (counter.count(read)) {
            IoReader.Client client = read.client;
            pool.release(read);
            client.reply(reply.buffer(), reply.length());
        } else {
            passToNode(read);
        }
    }

    /** Encodes the reply, if the view permits the read and the index holds its answer. */
    private boolean lookUp(HeldRead read, PublishedView view) {
        read.permit = view.permits.get(read.caller.withTrace(null));
        if (read.permit == null
                || read.permit.isExpired(nowNs)
                || !views.serves()
                || (read.needsReadIndex && view.standing.refusesReadIndex())
                || !access.allows(read.permit.keys(), read.frame, 0, read.length)) {
            return false;
        }
        reply.reset();
        reply.raftTerm(view.standing.term());
        return view.index.of(this).read(read.frame, 0, read.length, view.revision(), reply);
    }

    private void passToNode(HeldRead read) {
        if (!returned.isEmpty() || !tryPass(read)) {
            returned.add(read);
        }
    }

    private boolean tryPass(HeldRead read) {
        boolean isPassed =
                read.client.passToNode(read.caller, read.receivedNs, read.timeoutNs, read.frame, read.length);
        if (isPassed) {
            pool.release(read);
        }
        return isPassed;
    }

    // For the node thread

    /** Wakes the I/O thread if the wait of a read may have ended; on a tick, if any waits. Returns whether it did. */
    public boolean wakeIfDue(boolean isTick) {
        long checked = checkedProgress;
        long progress = progress();
        boolean isDue = checked != Long.MAX_VALUE && (isTick || (progress != checked && progress != announcedProgress));
        if (isDue) {
            announcedProgress = progress;
            wakeReader.run();
        }
        return isDue;
    }
}
