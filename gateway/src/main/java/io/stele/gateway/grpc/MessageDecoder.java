package io.stele.gateway.grpc;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Parser;
import io.grpc.Status;
import io.grpc.StatusException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufInputStream;
import io.stele.gateway.call.Traffic;
import java.io.IOException;
import java.io.InputStream;
import java.util.zip.GZIPInputStream;

/** Parses gRPC's length-prefixed messages: a compression flag, a 32-bit length, then protobuf. Errors are etcd's. */
final class MessageDecoder {
    static final int PREFIX_LENGTH = 5;

    private static final Status UNREADABLE = Status.INTERNAL.withDescription(
            "grpc: error unmarshalling request: proto: cannot parse invalid wire-format data");

    private final int lengthMax;
    private final Traffic traffic;

    MessageDecoder(int lengthMax, Traffic traffic) {
        this.lengthMax = lengthMax;
        this.traffic = traffic;
    }

    /** The length of the next message with its prefix, or 0 if the prefix is incomplete. */
    static long frameLength(ByteBuf bytes) {
        return bytes.readableBytes() < PREFIX_LENGTH
                ? 0
                : PREFIX_LENGTH + bytes.getUnsignedInt(bytes.readerIndex() + 1);
    }

    /** Reads the next message, or reads nothing and returns null if it is incomplete. */
    Object next(ByteBuf bytes, Parser<?> parser, boolean isGzip) throws StatusException {
        if (bytes.readableBytes() < PREFIX_LENGTH) {
            return null;
        }
        int flag = bytes.getUnsignedByte(bytes.readerIndex());
        long length = frameLength(bytes) - PREFIX_LENGTH;
        if (length > lengthMax) {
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
        CodedInputStream input = flag == 0
                ? CodedInputStream.newInstance(body.nioBuffer())
                : CodedInputStream.newInstance(decompress(body));
        try {
            Object message = parser.parseFrom(input);
            input.checkLastTagWas(0);
            traffic.onReceived(input.getTotalBytesRead());
            return message;
        } catch (IOException e) {
            throw UNREADABLE.withCause(e).asException();
        }
    }

    private byte[] decompress(ByteBuf body) throws StatusException {
        try (InputStream gzip = new GZIPInputStream(new ByteBufInputStream(body))) {
            byte[] message = gzip.readNBytes(lengthMax);
            if (gzip.read() >= 0) {
                throw failure(
                        Status.RESOURCE_EXHAUSTED,
                        "grpc: received message after decompression larger than max " + lengthMax);
            }
            return message;
        } catch (IOException e) {
            throw failure(Status.INTERNAL, "grpc: failed to decompress the received message: " + e.getMessage());
        }
    }

    private static StatusException failure(Status status, String text) {
        return status.withDescription(text).asException();
    }
}
