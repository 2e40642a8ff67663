package io.stele.gateway.grpc;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.Status;
import io.grpc.StatusException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufInputStream;
import io.stele.gateway.call.DecodedSize;
import io.stele.gateway.call.Traffic;
import io.stele.gateway.port.CallerGate;
import io.stele.protocol.Limit;
import io.stele.protocol.LimitLog;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.zip.GZIPInputStream;

/** Parses gRPC's length-prefixed messages: a compression flag, a 32-bit length, then protobuf. Errors are etcd's. */
final class MessageDecoder {
    static final int PREFIX_LENGTH = 5;

    private static final Status UNREADABLE = Status.INTERNAL.withDescription(
            "grpc: error unmarshalling request: proto: cannot parse invalid wire-format data");

    /** The elements of a shorter message are not counted: it cannot have many. */
    private static final int UNCOUNTED_LENGTH_MAX = 1024;

    /** An alias takes more heap than a copy of a short field, which {@link DecodedSize} does not allow for. */
    private static final int ALIASED_ELEMENTS_MAX = 16;

    /** A request, and the heap that it takes. */
    record Decoded(Object message, long size) {}

    private final int lengthMax;
    private final Traffic traffic;
    private final LimitLog limits;

    MessageDecoder(int lengthMax, Traffic traffic, LimitLog limits) {
        this.limits = limits;
        this.lengthMax = lengthMax;
        this.traffic = traffic;
    }

    /** The length of the next message with its prefix, or 0 if the prefix is incomplete. */
    static long frameLength(ByteBuf bytes) {
        return bytes.readableBytes() < PREFIX_LENGTH
                ? 0
                : PREFIX_LENGTH + bytes.getUnsignedInt(bytes.readerIndex() + 1);
    }

    /** Whether the next message is accepted, but is or inflates to more than an unauthenticated client may send. */
    boolean isLong(ByteBuf bytes, boolean isGzip) throws StatusException {
        long length = frameLength(bytes) - PREFIX_LENGTH;
        if (length > CallerGate.UNCHECKED_LENGTH_MAX) {
            return length <= lengthMax;
        }
        if (!isGzip
                || length < 0
                || bytes.readableBytes() < PREFIX_LENGTH + length
                || bytes.getByte(bytes.readerIndex()) != 1) {
            return false;
        }
        return inflate(bytes.slice(bytes.readerIndex() + PREFIX_LENGTH, (int) length), CallerGate.UNCHECKED_LENGTH_MAX)
                == null;
    }

    /**
     * Reads the next message, or reads nothing and returns null if it is incomplete. A borrowed message may point into
     * {@code bytes}.
     */
    Decoded next(ByteBuf bytes, Routes.Route<?, ?> route, boolean isGzip, boolean isBorrowed) throws StatusException {
        if (bytes.readableBytes() < PREFIX_LENGTH) {
            return null;
        }
        int flag = bytes.getUnsignedByte(bytes.readerIndex());
        long length = frameLength(bytes) - PREFIX_LENGTH;
        if (length > lengthMax) {
            limits.onReached(Limit.REQUEST_LENGTH);
            throw failure(
                    Status.RESOURCE_EXHAUSTED,
                    "grpc: received message larger than max (" + length + " vs. " + lengthMax + ")");
        }
        if (flag > 1) {
            throw failure(Status.INTERNAL, "grpc: received unexpected payload format " + flag);
        }
        if (flag == 1 && !isGzip) {
            throw failure(Status.INTERNAL, "grpc: compressed flag set with identity or empty encoding");
        }
        if (bytes.readableBytes() - PREFIX_LENGTH < length) {
            return null;
        }
        ByteBuf body = bytes.skipBytes(PREFIX_LENGTH).readSlice((int) length);
        ByteBuffer plain = flag == 0 ? body.nioBuffer() : ByteBuffer.wrap(decompress(body));
        try {
            int elementCount = plain.remaining() <= UNCOUNTED_LENGTH_MAX ? 0 : countElements(plain, route);
            boolean isAliased =
                    isBorrowed && plain.remaining() > UNCOUNTED_LENGTH_MAX && elementCount <= ALIASED_ELEMENTS_MAX;
            CodedInputStream input = isAliased ? aliasing(plain) : CodedInputStream.newInstance(plain);
            Object message = parse(input, plain, route);
            input.checkLastTagWas(0);
            traffic.onReceived(input.getTotalBytesRead());
            return new Decoded(message, DecodedSize.of(input.getTotalBytesRead(), elementCount));
        } catch (IOException e) {
            throw UNREADABLE.withCause(e).asException();
        }
    }

    /** Throws if the message exceeds a limit. Only transactions can be nested. */
    private int countElements(ByteBuffer plain, Routes.Route<?, ?> route) throws IOException, StatusException {
        int count = DecodedSize.countElements(CodedInputStream.newInstance(plain), route.descriptor());
        if (count > DecodedSize.ELEMENTS_MAX) {
            limits.onReached(count == DecodedSize.TOO_DEEP ? Limit.TXN_NESTING : Limit.REQUEST_ELEMENTS);
            throw DecodedSize.refusal(route.descriptor()).asException();
        }
        return count;
    }

    private Object parse(CodedInputStream input, ByteBuffer plain, Routes.Route<?, ?> route)
            throws IOException, StatusException {
        try {
            return route.parser().parseFrom(input);
        } catch (IOException e) {
            countElements(plain, route); // a message that was too short to be counted can still be nested too deeply
            throw e;
        }
    }

    /** The byte strings that it reads point into the buffer. */
    private static CodedInputStream aliasing(ByteBuffer bytes) {
        CodedInputStream input = UnsafeByteOperations.unsafeWrap(bytes).newCodedInput();
        input.enableAliasing(true);
        return input;
    }

    private byte[] decompress(ByteBuf body) throws StatusException {
        byte[] message = inflate(body, lengthMax);
        if (message == null) {
            limits.onReached(Limit.REQUEST_LENGTH);
            throw failure(
                    Status.RESOURCE_EXHAUSTED,
                    "grpc: received message after decompression larger than max " + lengthMax);
        }
        return message;
    }

    /** Null if the message is longer than the limit. */
    private static byte[] inflate(ByteBuf body, int limit) throws StatusException {
        try (InputStream gzip = new GZIPInputStream(new ByteBufInputStream(body))) {
            byte[] message = gzip.readNBytes(limit);
            return gzip.read() < 0 ? message : null;
        } catch (IOException e) {
            throw failure(Status.INTERNAL, "grpc: failed to decompress the received message: " + e.getMessage());
        }
    }

    private static StatusException failure(Status status, String text) {
        return status.withDescription(text).asException();
    }
}
