package io.stele.client.internal.codec;

import io.stele.protocol.MessageSequence;
import io.stele.protocol.codec.RangeRequestEncoder;
import org.agrona.MutableDirectBuffer;

/** Switches an encoded linearizable read between its two forms. Not thread-safe. */
public final class ReadFlags {
    private final MessageSequence messages = new MessageSequence();
    private final RangeRequestEncoder range = new RangeRequestEncoder();

    /** Sets whether the member reads at its own commit index, and leaves the confirmation to the client. */
    public void confirmedByClient(MutableDirectBuffer request, boolean value) {
        messages.wrap(request, 0, request.capacity());
        while (messages.next()) {
            if (messages.templateId() == RangeRequestEncoder.TEMPLATE_ID) {
                range.wrap(request, messages.bodyOffset())
                        .flags()
                        .serializable(value)
                        .committed(value);
            }
        }
    }
}
