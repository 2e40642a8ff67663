package io.stele.node.write;

import io.stele.machine.HistoryHold;
import io.stele.machine.MachineView;
import io.stele.machine.kv.ReplyEncoder;
import io.stele.machine.request.Effect;
import io.stele.node.auth.AccessControl;
import io.stele.node.queue.Envelope;
import io.stele.node.queue.Origin;
import io.stele.node.queue.RequestQueue;
import io.stele.node.queue.Responder;
import io.stele.node.queue.Stage;
import io.stele.node.read.LongReplies;
import io.stele.node.state.StateView;
import io.stele.protocol.ApiError;
import io.stele.protocol.ReplySplitter;
import io.stele.protocol.RequestFrame;
import io.stele.protocol.codec.AuthReplyDecoder;
import io.stele.protocol.codec.CompactReplyDecoder;
import io.stele.protocol.codec.CompactRequestDecoder;
import io.stele.protocol.codec.MessageHeaderDecoder;
import io.stele.protocol.codec.PutReplyDecoder;
import io.stele.storage.file.StorageException;
import io.stele.transport.server.limit.MemoryAccount;
import java.util.function.Predicate;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Delays a reply until the member that the client is connected to has caught up with it: a physical compaction until
 * the space is free there, an auth change until that member enforces it, and the leader's outline of a long reply until
 * that member has the history to expand it.
 */
final class DelayedReplies {
    private static final int REVISION_OFFSET =
            MessageHeaderDecoder.ENCODED_LENGTH + PutReplyDecoder.revisionEncodingOffset();

    /** Heap bytes of all delayed replies. Beyond it, a client gets the timeout at once. */
    private static final int BYTES_MAX = 64 * 1024 * 1024;

    /** Heap bytes of a forwarded request, of which only the head is kept. */
    private static final int HEAD_BYTES = 512;

    private record Held(Envelope request, Predicate<MachineView> isDue, DirectBuffer reply) {}

    private record Outline(Envelope request, DirectBuffer frame, HistoryHold history, long deadlineNs) {}

    private final LongReplies longReplies;
    private final MemoryAccount account = new MemoryAccount(BYTES_MAX);
    private final RequestQueue<Outline> outlines =
            new RequestQueue<>(account, Outline::request, outline -> HEAD_BYTES + outline.frame.capacity());
    private final StateView state;
    private final Responder responder;
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final CompactRequestDecoder compact = new CompactRequestDecoder();
    private final RequestQueue<Held> compactions = new RequestQueue<>(account, Held::request);
    private final RequestQueue<Held> authChanges = new RequestQueue<>(account, Held::request);

    DelayedReplies(StateView state, Responder responder, LongReplies longReplies) {
        this.longReplies = longReplies;
        this.state = state;
        this.responder = responder;
    }

    /** Takes over a request that this member has applied. Its reply is in the responder's encoder. */
    void onApplied(Envelope request, long nowNs) {
        ReplyEncoder reply = responder.reply();
        if (!hold(request, reply.buffer(), 0, reply.length(), nowNs)) {
            longReplies.complete(request, true, nowNs);
        }
    }

    /** Keeps the history that the outline of a request's reply may need. Call it when the request is forwarded. */
    HistoryHold holdHistory() {
        return state.machine().reads().holdHistory();
    }

    /** Takes over a request, the outline of its reply, and its hold on the history. */
    void holdOutline(Envelope request, DirectBuffer frame, int offset, int length, HistoryHold history, long nowNs) {
        UnsafeBuffer outline = new UnsafeBuffer(new byte[length]);
        outline.putBytes(0, frame, offset, length);
        ReplySplitter.outline(outline, 0, false);
        request.enter(Stage.APPLY, nowNs);
        if (!outlines.offer(new Outline(request, outline, history, nowNs + Envelope.TIMEOUT_NS))) {
            history.release();
            responder.fail(request, ApiError.TIMEOUT);
        }
    }

    private int expandDue(long nowNs) {
        int workCount = 0;
        for (int i = outlines.count(); i > 0; i--) {
            Outline next = outlines.poll();
            long revision = next.frame.getLong(REVISION_OFFSET, PutReplyDecoder.BYTE_ORDER);
            boolean isDue = !state.isFenced() && state.machine().revision() >= revision;
            if (!isDue && nowNs - next.deadlineNs < 0) {
                outlines.add(next);
                continue;
            }
            workCount++;
            next.history.release(); // nothing is swept before the reply has its own hold
            if (isDue) {
                expand(next.request, next.frame, nowNs);
            } else {
                responder.fail(next.request, ApiError.TIMEOUT);
            }
        }
        return workCount;
    }

    /** A lease's keys come from this member's state, in which the lease may have keys that the client may not read. */
    private void expand(Envelope request, DirectBuffer outline, long nowNs) {
        boolean isRead = request.type().effect() == Effect.NONE;
        try {
            ApiError denial = isRead ? AccessControl.denial(state, request) : null;
            if (denial == null) {
                longReplies.expand(request, outline, !isRead, nowNs);
            } else {
                responder.fail(request, denial);
            }
        } catch (StorageException e) { // a damaged page: no queue holds the request any more
            responder.fail(request, ApiError.UNHEALTHY);
            throw e;
        }
    }

    /** Takes over the request and its encoded reply; false if the reply need not wait. */
    boolean hold(Envelope request, DirectBuffer reply, int offset, int length, long nowNs) {
        if (request.origin() == Origin.FORWARDED) {
            return false;
        }
        Predicate<MachineView> isDue = null;
        int templateId = RequestFrame.templateId(reply, offset);
        Effect effect = request.type().effect();
        if (effect == Effect.COMPACTS && templateId == CompactReplyDecoder.TEMPLATE_ID) {
            isDue = compacted(request);
        } else if (effect == Effect.CHANGES_AUTH && templateId == AuthReplyDecoder.TEMPLATE_ID) {
            isDue = enforced(new AuthReplyDecoder().wrapAndApplyHeader(reply, offset, header));
        }
        if (isDue == null || isDue.test(state.machine())) {
            return false;
        }
        byte[] copy = new byte[length];
        reply.getBytes(offset, copy);
        request.enter(Stage.APPLY, nowNs);
        RequestQueue<Held> queue = effect == Effect.COMPACTS ? compactions : authChanges;
        if (!queue.offer(new Held(request, isDue, new UnsafeBuffer(copy)))) {
            responder.fail(request, ApiError.TIMEOUT);
        }
        return true;
    }

    private Predicate<MachineView> compacted(Envelope request) {
        long revision = compact.wrapAndApplyHeader(request.buffer(), request.offset(), header)
                .revision();
        return compact.flags().physical() && revision > 0 ? machine -> machine.isPhysicallyCompacted(revision) : null;
    }

    /** Every change raises the auth revision, except for enabling. */
    private static Predicate<MachineView> enforced(AuthReplyDecoder reply) {
        long revision = reply.authRevision();
        boolean isEnabled = reply.enabled() != 0;
        return machine -> machine.auth().revision() > revision
                || (machine.auth().revision() == revision && (machine.auth().isEnabled() || !isEnabled));
    }

    /** Whether a client waits for a physical compaction. */
    boolean awaitsSweep() {
        return !compactions.isEmpty();
    }

    int doWork(long nowNs) {
        int workCount = sendDue(compactions) + sendDue(authChanges) + expandDue(nowNs);
        for (; authChanges.hasExpired(nowNs); workCount++) {
            responder.fail(authChanges.poll().request, ApiError.TIMEOUT);
        }
        return workCount;
    }

    private int sendDue(RequestQueue<Held> held) {
        int workCount = 0;
        for (; !held.isEmpty() && held.peek().isDue.test(state.machine()); workCount++) {
            Held due = held.poll();
            responder.complete(due.request, due.reply, 0, due.reply.capacity());
        }
        return workCount;
    }
}
