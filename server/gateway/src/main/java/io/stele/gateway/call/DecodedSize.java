package io.stele.gateway.call;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import io.grpc.Status;
import io.stele.protocol.ApiError;
import java.io.IOException;

/**
 * Estimates the heap that a decoded request takes. Two bytes on the wire can become an object, so the length alone is
 * not enough.
 */
public final class DecodedSize {
    /** Messages and list elements of one request: more than a transaction has at the highest --max-txn-ops. */
    public static final int ELEMENTS_MAX = 128 * 1024;

    /** The count of a message that is nested deeper than protobuf's parser allows. */
    public static final int TOO_DEEP = Integer.MAX_VALUE;

    private static final int ELEMENT_BYTES = 96;
    /** Protobuf's own limit. */
    private static final int DEPTH_MAX = 100;

    private DecodedSize() {}

    public static long of(int length, int elementCount) {
        return length + (long) ELEMENT_BYTES * elementCount;
    }

    /** Counts the elements of an encoded message without decoding it. Stops beyond {@link #ELEMENTS_MAX}. */
    public static int countElements(CodedInputStream input, Descriptor type) throws IOException {
        return count(input, type, 0, 0);
    }

    private static int count(CodedInputStream input, Descriptor type, int depth, int before) throws IOException {
        if (depth > DEPTH_MAX) {
            return TOO_DEEP;
        }
        int count = before;
        for (int tag = input.readTag(); tag != 0 && count <= ELEMENTS_MAX; tag = input.readTag()) {
            FieldDescriptor field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
            boolean hasLength = WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_LENGTH_DELIMITED;
            if (field != null && hasLength && field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
                int outerLimit = input.pushLimit(input.readRawVarint32());
                count = count(input, field.getMessageType(), depth + 1, count + 1);
                if (count > ELEMENTS_MAX) {
                    break;
                }
                input.popLimit(outerLimit);
            } else if (field != null && hasLength && field.isPackable()) {
                int length = input.readRawVarint32();
                input.skipRawBytes(length);
                count += length;
            } else if (input.skipField(tag)) {
                count += field != null && field.isRepeated() ? 1 : 0;
            } else {
                throw new InvalidProtocolBufferException("a group ends that has not begun");
            }
        }
        return count;
    }

    /** The error for a request of this type that has too many elements. */
    public static Status refusal(Descriptor type) {
        ApiError error =
                type.getName().equals("TxnRequest") ? ApiError.TOO_MANY_OPERATIONS : ApiError.REQUEST_TOO_LARGE;
        return Status.INVALID_ARGUMENT.withDescription(error.text());
    }
}
