package io.stele.client;

import io.stele.protocol.HeapBuffer;
import io.stele.protocol.MalformedMessageException;
import io.stele.protocol.MessageSequence;
import io.stele.protocol.codec.DiagnosticsReplyDecoder;
import io.stele.protocol.codec.DiagnosticsRequestEncoder;
import io.stele.protocol.codec.MessageHeaderEncoder;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;

/** Reads the data behind a member's status page. With authentication enabled, it requires the {@code root} role. */
public final class DiagnosticsClient {
    private final SteleClient client;

    /** Sends its requests over this client's connections, and needs no closing. */
    public DiagnosticsClient(SteleClient client) {
        this.client = client;
    }

    /** One JSON object about the connected member. Its fields are for display, and may change between releases. */
    public CompletableFuture<String> json() {
        HeapBuffer buffer = new HeapBuffer();
        int length = new DiagnosticsRequestEncoder()
                .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                .limit();
        return client.start(new Call<String>(client, Arrays.copyOf(buffer.byteArray(), length), false) {
            @Override
            String decode(ReplyReader reader, MessageSequence reply) {
                if (reply.templateId() != DiagnosticsReplyDecoder.TEMPLATE_ID) {
                    throw new MalformedMessageException("message " + reply.templateId() + " instead of diagnostics");
                }
                return new DiagnosticsReplyDecoder()
                        .wrap(reply.buffer(), reply.bodyOffset(), reply.blockLength(), reply.version())
                        .json();
            }
        });
    }
}
