package io.stele.client;

import io.stele.protocol.HeapBuffer;
import java.io.IOException;
import java.util.Arrays;
import java.util.Objects;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * A codec that writes straight into a request and reads in place, so that a value needs no array of its own. The
 * buffers are valid only during the call.
 */
public interface BufferCodec<T> extends Codec<T> {
    /** The most bytes that the value may take. The client reserves that many. */
    int maxLength(T value);

    /** Writes the value at the offset, and returns its length. */
    int encode(T value, MutableDirectBuffer buffer, int offset) throws IOException;

    @Override
    default byte[] encode(T value) throws IOException {
        byte[] bytes = new byte[maxLength(value)];
        int length = Objects.checkIndex(encode(value, new HeapBuffer(bytes), 0), bytes.length + 1);
        return length == bytes.length ? bytes : Arrays.copyOf(bytes, length);
    }

    /** Reads a value in place. The result must not refer to the buffer, which is reused after the call. */
    T decode(DirectBuffer buffer, int offset, int length) throws IOException;

    @Override
    default T decode(byte[] bytes) throws IOException {
        return decode(new HeapBuffer(bytes), 0, bytes.length);
    }
}
