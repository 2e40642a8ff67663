package io.stele.backup.etcd;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A protobuf record of etcd's database, by field number. The server module has no generated message classes. */
final class ProtoFields {
    private static final int FIELD_COUNT_MAX = 200_000;

    private final Map<Integer, Long> numbers = new HashMap<>();
    private final Map<Integer, List<byte[]>> strings = new HashMap<>();

    /** A field above {@code fieldMax} is refused: skipping it could drop data. */
    ProtoFields(BoltFile file, byte[] record, int fieldMax) {
        CodedInputStream in = CodedInputStream.newInstance(record);
        try {
            for (int count = 0; !in.isAtEnd(); count++) {
                int tag = in.readTag();
                int field = WireFormat.getTagFieldNumber(tag);
                file.require(field <= fieldMax && count < FIELD_COUNT_MAX, "a record has unexpected fields");
                switch (WireFormat.getTagWireType(tag)) {
                    case WireFormat.WIRETYPE_VARINT -> numbers.put(field, in.readInt64());
                    case WireFormat.WIRETYPE_LENGTH_DELIMITED ->
                        strings.computeIfAbsent(field, unused -> new ArrayList<>())
                                .add(in.readByteArray());
                    default -> throw file.damaged("a record has a field of an unexpected type", null);
                }
            }
        } catch (IOException e) {
            throw file.damaged("a record is not valid protobuf", e);
        }
    }

    long number(int field) {
        return numbers.getOrDefault(field, 0L);
    }

    byte[] bytes(int field) {
        List<byte[]> all = repeated(field);
        return all.isEmpty() ? new byte[0] : all.get(all.size() - 1);
    }

    List<byte[]> repeated(int field) {
        return strings.getOrDefault(field, List.of());
    }
}
