package io.stele.backup.etcd;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** A protobuf record of etcd's database, by field number. The server module has no generated message classes. */
final class ProtoFields {
    private static final int FIELD_COUNT_MAX = 200_000;

    private final long[] numbers;
    private final List<Bytes> strings = new ArrayList<>();

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Bytes(int field, byte[] content) {}

    /** A field above {@code fieldMax} is refused: skipping it could drop data. */
    ProtoFields(BoltFile file, byte[] record, int fieldMax) {
        numbers = new long[fieldMax + 1];
        CodedInputStream in = CodedInputStream.newInstance(record);
        try {
            for (int count = 0; !in.isAtEnd(); count++) {
                int tag = in.readTag();
                int field = WireFormat.getTagFieldNumber(tag);
                file.require(field <= fieldMax && count < FIELD_COUNT_MAX, "a record has unexpected fields");
                switch (WireFormat.getTagWireType(tag)) {
                    case WireFormat.WIRETYPE_VARINT -> numbers[field] = in.readInt64();
                    case WireFormat.WIRETYPE_LENGTH_DELIMITED -> strings.add(new Bytes(field, in.readByteArray()));
                    default -> throw file.damaged("a record has a field of an unexpected type", null);
                }
            }
        } catch (IOException e) {
            throw file.damaged("a record is not valid protobuf", e);
        }
    }

    long number(int field) {
        return numbers[field];
    }

    byte[] bytes(int field) {
        for (int i = strings.size() - 1; i >= 0; i--) {
            if (strings.get(i).field == field) {
                return strings.get(i).content;
            }
        }
        return new byte[0];
    }

    List<byte[]> repeated(int field) {
        return strings.stream()
                .filter(string -> string.field == field)
                .map(Bytes::content)
                .toList();
    }
}
