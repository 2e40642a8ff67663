package io.stele.server.node.request;

import io.stele.server.machine.request.RequestType;
import io.stele.server.node.envelope.Envelope;
import io.stele.server.node.envelope.Origin;
import io.stele.server.node.envelope.Responder;
import io.stele.server.node.envelope.Stage;
import io.stele.server.node.state.StateView;
import io.stele.transport.RequestFrame;
import io.stele.transport.codec.CompactReplyDecoder;
import io.stele.transport.codec.CompactRequestDecoder;
import io.stele.transport.codec.MessageHeaderDecoder;
import java.util.ArrayDeque;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Delays the reply to a physical compaction until the space is free. The member that the client is connected to holds
 * the reply, because each member removes old versions at its own pace.
 */
final class CompactionReplies {
    private record Held(Envelope request, long revision, DirectBuffer reply) {}

    private final StateView state;
    private final Responder responder;
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final CompactRequestDecoder compact = new CompactRequestDecoder();
    private final ArrayDeque<Held> held = new ArrayDeque<>();

    CompactionReplies(StateView state, Responder responder) {
        this.state = state;
        this.responder = responder;
    }

    /** Takes over the request and its encoded reply; false if the reply need not wait. */
    boolean hold(Envelope request, DirectBuffer reply, int offset, int length, long nowNs) {
        if (RequestFrame.templateId(reply, offset) != CompactReplyDecoder.TEMPLATE_ID
                || request.type() != RequestType.COMPACT
                || request.origin() == Origin.FORWARDED) {
            return false;
        }
        compact.wrapAndApplyHeader(request.buffer(), request.offset(), header);
        if (!compact.flags().physical() || compact.revision() <= 0) {
            return false;
        }
        byte[] copy = new byte[length];
        reply.getBytes(offset, copy);
        request.enter(Stage.APPLY, nowNs);
        held.add(new Held(request, compact.revision(), new UnsafeBuffer(copy)));
        return true;
    }

    int doWork() {
        int workCount = 0;
        while (!held.isEmpty() && state.machine().isPhysicallyCompacted(held.peek().revision)) {
            Held due = held.poll();
            responder.complete(due.request, due.reply, 0, due.reply.capacity());
            workCount++;
        }
        return workCount;
    }
}
