package io.stele.protocol;

import java.util.Arrays;

/**
 * The facts from the schema that measure and classify a message without decoding it: its kind, the block length of its
 * first version and its number of variable-length fields. The build generates the rows from the schema.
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

    private static final Row UNKNOWN_ROW = new Row("unknown", Kind.UNKNOWN, 0, 0, -1, -1, -1);
    private static final Row[] ROWS = rows();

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

    private static Row[] rows() {
        Row[] rows = new Row[TEMPLATE_ID_MAX + 1];
        Arrays.fill(rows, UNKNOWN_ROW);
        MessageRows.fill(rows);
        return rows;
    }

    record Row(
            String name,
            Kind kind,
            int blockLengthMin,
            int variableCount,
            int timingsOffset,
            int sessionIdOffset,
            int sequenceOffset) {}
}
