package io.stele.protocol.view;

import static io.stele.protocol.codec.MessageHeaderDecoder.ENCODED_LENGTH;

import io.stele.protocol.codec.MessageHeaderDecoder;
import io.stele.protocol.codec.TxnRequestDecoder;
import io.stele.protocol.codec.VarBytesDecoder;
import org.agrona.DirectBuffer;

/**
 * The first bytes of a well-formed request, which may be cut off anywhere. The node keeps only these once it has
 * proposed a request, and names the request's key from them in logs and usage figures.
 */
public final class RequestHead {
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final VarBytesDecoder field = new VarBytesDecoder();
    private DirectBuffer buffer;
    private int position;
    private int limit;

    /**
     * Moves to the message at {@code offset} or, if that is a transaction, to its first comparison or operation.
     * Returns false if there is no such message before {@code newLimit}.
     */
    public boolean wrap(DirectBuffer request, int offset, int newLimit) {
        buffer = request;
        limit = newLimit;
        position = offset;
        while (limit - position >= ENCODED_LENGTH) {
            position += ENCODED_LENGTH + header.wrap(buffer, position).blockLength();
            if (header.templateId() != TxnRequestDecoder.TEMPLATE_ID) {
                return true;
            }
        }
        position = limit;
        return false;
    }

    public int templateId() {
        return header.templateId();
    }

    /** Locates what is left of the message's next variable-length field. Returns false if its length is cut off. */
    public boolean nextField(BytesView into) {
        int start = position + VarBytesDecoder.lengthEncodingLength();
        if (start > limit) {
            return false;
        }
        int length = (int) Math.min(field.wrap(buffer, position).length(), limit - start);
        position = start + length;
        into.wrapSkipped(buffer, length, position);
        return true;
    }
}
