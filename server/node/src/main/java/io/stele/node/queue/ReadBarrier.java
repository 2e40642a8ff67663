package io.stele.node.queue;

import io.stele.protocol.codec.MemberListRequestEncoder;
import io.stele.protocol.codec.MessageHeaderEncoder;
import java.util.function.Consumer;
import org.agrona.ExpandableArrayBuffer;

/** An internal linearizable read. Once it succeeds, this member has applied everything committed before it began. */
public final class ReadBarrier {
    private final Responder responder;
    private final Consumer<Envelope> submit;
    private final ExpandableArrayBuffer request = new ExpandableArrayBuffer();
    private final int length;

    public ReadBarrier(Responder responder, Consumer<Envelope> submit) {
        this.responder = responder;
        this.submit = submit;
        // The one linearizable read that is also served under a CORRUPT alarm and by learners.
        length = new MemberListRequestEncoder()
                .wrapAndApplyHeader(request, 0, new MessageHeaderEncoder())
                .correlationId(0)
                .linearizable((short) 1)
                .limit();
    }

    public void begin(long nowNs, ReplyListener listener) {
        submit.accept(responder.openInternal(request, length, nowNs).listener(listener));
    }
}
