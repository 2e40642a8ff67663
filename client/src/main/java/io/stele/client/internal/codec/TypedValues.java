package io.stele.client.internal.codec;

import io.stele.client.BufferCodec;
import io.stele.client.Bytes;
import io.stele.client.Codec;
import io.stele.client.CodecException;
import io.stele.client.KeyValue;
import io.stele.client.internal.value.Values;
import io.stele.protocol.HeapBuffer;
import java.io.IOException;
import java.util.Objects;

/** Calls an application's {@link Codec}, and turns its failures into a {@link CodecException} that names the key. */
public final class TypedValues {
    private TypedValues() {}

    public static <T> T decode(Codec<T> codec, KeyValue pair) {
        try {
            Bytes stored = pair.value();
            T value = codec instanceof BufferCodec<T> inPlace
                    ? inPlace.decode(new HeapBuffer(Values.array(stored)), 0, stored.length())
                    : codec.decode(stored.toArray());
            return Objects.requireNonNull(value, "the codec returned null");
        } catch (IOException | RuntimeException e) {
            throw new CodecException(pair, e);
        }
    }

    public static <T> Bytes encode(Codec<T> codec, Bytes key, T value) {
        try {
            return Bytes.of(codec.encode(Objects.requireNonNull(value, "the value is null")));
        } catch (IOException | RuntimeException e) {
            throw cannotEncode(key, e);
        }
    }

    /** Encodes the value straight into a request. */
    public static <T> void write(Codec<T> codec, Bytes key, T value, OperationWriter writer) {
        try {
            writer.value(value, codec);
        } catch (IOException | RuntimeException e) {
            throw cannotEncode(key, e);
        }
    }

    private static CodecException cannotEncode(Bytes key, Exception cause) {
        return Values.codecFailure("cannot encode a value for key \"" + key + "\"", cause);
    }
}
