package io.stele.simulator;

import io.stele.transport.ReplySplitter;
import io.stele.transport.SendResult;
import io.stele.transport.client.ClientLink;
import org.agrona.DirectBuffer;
import org.agrona.collections.LongHashSet;

/** Reports when the node begins a reply, because the reply must show the state of that instant. */
public final class ObservedLink extends ForwardingClientLink {
    /** Is told when a reply begins. */
    public interface Listener {
        void onAnswerBegun(long correlationId, boolean isLate);
    }

    private final Coverage coverage;
    private final Listener listener;
    private final LongHashSet begun = new LongHashSet();

    /** Connections under back pressure. The node queues later replies for them without offering them to this link. */
    private final LongHashSet pressed = new LongHashSet();

    public ObservedLink(ClientLink link, Coverage coverage, Listener listener) {
        super(link);
        this.coverage = coverage;
        this.listener = listener;
    }

    @Override
    public int send(long connectionId, DirectBuffer buffer, int offset, int length) {
        long correlationId = ReplySplitter.correlationId(buffer, offset);
        if (begun.add(correlationId)) {
            listener.onAnswerBegun(correlationId, pressed.contains(connectionId));
        }
        int result = link.send(connectionId, buffer, offset, length);
        if (result == SendResult.BACK_PRESSURED) {
            pressed.add(connectionId);
            coverage.note(Sometimes.CLIENT_BACK_PRESSURED);
        }
        return result;
    }
}
