package io.stele.client;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * Converts values of one type to and from the bytes that are stored. It must be thread-safe. If it throws or returns
 * null, the call fails with a {@link CodecException}. See {@link KvClient#typed}.
 */
public interface Codec<T> {
    /** Text in UTF-8. Other bytes are an error, so that an update cannot damage them. */
    Codec<String> STRING = of(
            text -> text.getBytes(StandardCharsets.UTF_8),
            bytes -> StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .toString());

    /** A number in decimal digits, as {@code etcdctl} shows and writes it. */
    Codec<Long> LONG = of(
            number -> number.toString().getBytes(StandardCharsets.US_ASCII),
            bytes -> Long.valueOf(new String(bytes, StandardCharsets.US_ASCII)));

    /** One direction of a codec. It may throw what serialization libraries do. */
    @FunctionalInterface
    interface Conversion<A, B> {
        /** Converts one value, and throws if it cannot be converted. */
        B apply(A from) throws IOException;
    }

    /** Returns the bytes to store for the value. The client's caller sees a failure as a {@link CodecException}. */
    byte[] encode(T value) throws IOException;

    /**
     * Returns the value that stored bytes stand for. The client's caller sees a failure as a {@link CodecException}.
     */
    T decode(byte[] bytes) throws IOException;

    /** For example {@code Codec.of(mapper::writeValueAsBytes, bytes -> mapper.readValue(bytes, Order.class))}. */
    static <T> Codec<T> of(Conversion<T, byte[]> encoder, Conversion<byte[], T> decoder) {
        return new Codec<>() {
            @Override
            public byte[] encode(T value) throws IOException {
                return encoder.apply(value);
            }

            @Override
            public T decode(byte[] bytes) throws IOException {
                return decoder.apply(bytes);
            }
        };
    }
}
