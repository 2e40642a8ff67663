package io.stele.client;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Objects;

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

    /** Like {@link #encode}, for the calls that take {@link Bytes}. A failure is a {@link CodecException}. */
    default Bytes toBytes(T value) {
        try {
            return Bytes.of(encode(Objects.requireNonNull(value, "the value is null")));
        } catch (IOException | RuntimeException e) {
            throw new CodecException("cannot encode a value", e);
        }
    }

    /** Like {@link #decode}, for the calls that return {@link Bytes}. A failure is a {@link CodecException}. */
    default T fromBytes(Bytes bytes) {
        try {
            return Objects.requireNonNull(decode(bytes.toArray()), "the codec returned null");
        } catch (IOException | RuntimeException e) {
            throw new CodecException("cannot decode a value of " + bytes.length() + " bytes", e);
        }
    }

    /** For a value that is stored as UTF-8 text, such as {@code Codec.ofText(UUID::toString, UUID::fromString)}. */
    static <T> Codec<T> ofText(Conversion<T, String> formatter, Conversion<String, T> parser) {
        return of(value -> STRING.encode(formatter.apply(value)), bytes -> parser.apply(STRING.decode(bytes)));
    }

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
