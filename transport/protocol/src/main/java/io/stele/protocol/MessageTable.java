package io.stele.protocol;

import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * The facts from the schema that measure and classify a message without decoding it: its kind, the block length of its
 * first version and its number of variable-length fields.
 */
public final class MessageTable {
    /** Where a message may appear: its {@code semanticType} in the schema. */
    public enum Kind {
        UNKNOWN,
        /** Handled by the transport; never reaches the node. */
        HANDSHAKE,
        /** A request that may not be an operation of a transaction. */
        REQUEST,
        /** A request that has no reply of its own. */
        ONE_WAY,
        /** A request that may be an operation of a transaction. */
        OPERATION,
        /** Proposed by members only; no client may send it. */
        INTERNAL,
        COMPARE,
        REPLY,
        REPLY_PART;

        /** Whether a client may send it to the node as the first message of a frame. */
        public boolean isClientRequest() {
            return this == REQUEST || this == ONE_WAY || this == OPERATION;
        }
    }

    public static final int TEMPLATE_ID_MAX = 255;

    private static final Row UNKNOWN_ROW = new Row("unknown", Kind.UNKNOWN);
    private static final Row[] ROWS = readSchema();

    private MessageTable() {}

    public static Kind kind(int templateId) {
        return row(templateId).kind;
    }

    /** The message's name in the schema. */
    public static String name(int templateId) {
        return row(templateId).name;
    }

    static int blockLengthMin(int templateId) {
        return row(templateId).blockLengthMin;
    }

    static int variableCount(int templateId) {
        return row(templateId).variableCount;
    }

    /** Offset in the block of the flags that have a {@code timings} bit; -1 if there are none. */
    static int timingsOffset(int templateId) {
        return row(templateId).timingsOffset;
    }

    /** Offset in the block of the {@code sessionId} of a write; -1 if there is none. */
    static int sessionIdOffset(int templateId) {
        return row(templateId).sessionIdOffset;
    }

    /** Offset in the block of a write's {@code sequence} in its session; -1 if there is none. */
    static int sequenceOffset(int templateId) {
        return row(templateId).sequenceOffset;
    }

    private static Row row(int templateId) {
        return templateId <= TEMPLATE_ID_MAX ? ROWS[templateId] : UNKNOWN_ROW;
    }

    private static Row[] readSchema() {
        Row[] rows = new Row[TEMPLATE_ID_MAX + 1];
        Arrays.fill(rows, UNKNOWN_ROW);
        Map<String, String> encodings = new HashMap<>();
        Set<String> setsWithTimings = new HashSet<>();
        String typeName = "";
        Row row = null;
        for (SchemaTag tag : SchemaTag.readAll()) {
            String element = tag.element();
            if (element.equals("enum") || element.equals("set")) {
                typeName = tag.attribute("name");
                encodings.put(typeName, tag.attribute("encodingType"));
            } else if (element.equals("choice") && tag.attribute("name").equals("timings")) {
                setsWithTimings.add(typeName);
            } else if (element.equals("sbe:message")) {
                row = new Row(tag.attribute("name"), Kind.valueOf(tag.attribute("semanticType")));
                rows[Integer.parseInt(tag.attribute("id"))] = row;
            } else if (element.equals("field") && tag.attribute("sinceVersion").isEmpty()) {
                String type = tag.attribute("type");
                if (setsWithTimings.contains(type)) {
                    row.timingsOffset = row.blockLengthMin;
                }
                switch (tag.attribute("name")) {
                    case "sessionId" -> row.sessionIdOffset = row.blockLengthMin;
                    case "sequence" -> row.sequenceOffset = row.blockLengthMin;
                    default -> {} // read by the generated decoders only
                }
                row.blockLengthMin += integerLength(encodings.getOrDefault(type, type));
            } else if (element.equals("data")) {
                row.variableCount++;
            }
        }
        return rows;
    }

    /** Bytes of an SBE integer type such as {@code uint16}. */
    private static int integerLength(String type) {
        return Integer.parseInt(type.substring(type.indexOf("int") + "int".length())) / Byte.SIZE;
    }

    private static final class Row {
        private final String name;
        private final Kind kind;
        private int blockLengthMin;
        private int variableCount;
        private int timingsOffset = -1;
        private int sessionIdOffset = -1;
        private int sequenceOffset = -1;

        Row(String name, Kind kind) {
            this.name = name;
            this.kind = kind;
        }
    }
}
