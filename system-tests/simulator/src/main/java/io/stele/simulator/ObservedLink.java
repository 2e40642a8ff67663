package io.stele.simulator;

import io.stele.protocol.ReplySplitter;
import io.stele.protocol.RequestFrame;
import io.stele.protocol.SendResult;
import io.stele.protocol.codec.ProbeReplyDecoder;
import io.stele.transport.server.ClientLink;
import io.stele.transport.server.IoReader;
import io.stele.transport.server.LentValues;
import org.agrona.DirectBuffer;
import org.agrona.collections.LongHashSet;
import org.agrona.concurrent.UnsafeBuffer;

/** Reports when the node or its I/O thread begins a reply, because the reply must show the state of that instant. */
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

    private IoReader.Factory readers;

    public ObservedLink(ClientLink link, Coverage coverage, Listener listener) {
        super(link);
        this.coverage = coverage;
        this.listener = listener;
    }

    @Override
    public void readOnIoThreads(IoReader.Factory factory) {
        readers = factory;
        link.readOnIoThreads((wakeReader, wakeNode) -> new InterceptedReader(factory.open(wakeReader, wakeNode)) {
            @Override
            protected UnsafeBuffer onReply(UnsafeBuffer frame) {
                if (RequestFrame.templateId(frame, 0) != ProbeReplyDecoder.TEMPLATE_ID) {
                    coverage.note(Sometimes.IO_THREAD_HIT);
                    listener.onAnswerBegun(ReplySplitter.correlationId(frame, 0), false);
                }
                return frame;
            }
        });
    }

    /** Opens the readers of further I/O threads, which are not observed. */
    public IoReader.Factory readers() {
        return readers;
    }

    /** A frame that the link does not take comes to {@link #send} next. */
    @Override
    public boolean trySend(long connectionId, DirectBuffer frame, int length, LentValues values) {
        onOffered(connectionId, frame, 0);
        return link.trySend(connectionId, frame, length, values);
    }

    private void onOffered(long connectionId, DirectBuffer buffer, int offset) {
        long correlationId = ReplySplitter.correlationId(buffer, offset);
        if (begun.add(correlationId)) {
            listener.onAnswerBegun(correlationId, pressed.contains(connectionId));
        }
    }

    @Override
    public int send(long connectionId, DirectBuffer buffer, int offset, int length) {
        onOffered(connectionId, buffer, offset);
        int result = link.send(connectionId, buffer, offset, length);
        if (result == SendResult.BACK_PRESSURED) {
            pressed.add(connectionId);
            coverage.note(Sometimes.CLIENT_BACK_PRESSURED);
        }
        return result;
    }
}
