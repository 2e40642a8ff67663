package io.stele.server.node.request;

import io.stele.machine.MachineView;
import io.stele.machine.request.RequestType;
import io.stele.server.node.envelope.Envelope;
import io.stele.server.node.envelope.Origin;
import io.stele.server.node.envelope.Responder;
import io.stele.server.node.envelope.Stage;
import io.stele.server.node.state.StateView;
import io.stele.transport.ApiError;
import io.stele.transport.RequestFrame;
import io.stele.transport.codec.AuthReplyDecoder;
import io.stele.transport.codec.CompactReplyDecoder;
import io.stele.transport.codec.CompactRequestDecoder;
import io.stele.transport.codec.MessageHeaderDecoder;
import java.util.ArrayDeque;
import java.util.function.Predicate;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Delays a reply until the member that the client is connected to has caught up with it: a physical compaction until
 * the space is free there, and an auth change until that member enforces it.
 */
final class DelayedReplies {
    private record Held(Envelope request, Predicate<MachineView> isDue, DirectBuffer reply) {}

    private final StateView state;
    private final Responder responder;
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final CompactRequestDecoder compact = new CompactRequestDecoder();
    private final ArrayDeque<Held> compactions = new ArrayDeque<>();
    private final ArrayDeque<Held> authChanges = new ArrayDeque<>();

    DelayedReplies(StateView state, Responder responder) {
        this.state = state;
        this.responder = responder;
    }

    /** Takes over the request and its encoded reply; false if the reply need not wait. */
    boolean hold(Envelope request, DirectBuffer reply, int offset, int length, long nowNs) {
        if (request.origin() == Origin.FORWARDED) {
            return false;
        }
        Predicate<MachineView> isDue = null;
        int templateId = RequestFrame.templateId(reply, offset);
        if (request.type() == RequestType.COMPACT && templateId == CompactReplyDecoder.TEMPLATE_ID) {
            isDue = compacted(request);
        } else if (request.type() == RequestType.AUTH_CHANGE && templateId == AuthReplyDecoder.TEMPLATE_ID) {
            isDue = enforced(new AuthReplyDecoder().wrapAndApplyHeader(reply, offset, header));
        }
        if (isDue == null || isDue.test(state.machine())) {
            return false;
        }
        byte[] copy = new byte[length];
        reply.getBytes(offset, copy);
        request.enter(Stage.APPLY, nowNs);
        (request.type() == RequestType.COMPACT ? compactions : authChanges)
                .add(new Held(request, isDue, new UnsafeBuffer(copy)));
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

    int doWork(long nowNs) {
        int workCount = sendDue(compactions) + sendDue(authChanges);
        for (; !authChanges.isEmpty() && authChanges.peek().request.isExpired(nowNs); workCount++) {
            responder.fail(authChanges.poll().request, ApiError.TIMEOUT);
        }
        return workCount;
    }

    private int sendDue(ArrayDeque<Held> held) {
        int workCount = 0;
        for (; !held.isEmpty() && held.peek().isDue.test(state.machine()); workCount++) {
            Held due = held.poll();
            responder.complete(due.request, due.reply, 0, due.reply.capacity());
        }
        return workCount;
    }
}
