package io.stele.gateway.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonPrimitive;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.WireFormat;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.util.ArrayDeque;
import java.util.Base64;

/**
 * Prints an encoded response as etcd's JSON, one chunk at a time, and releases the response as it goes. Protobuf's
 * printer would hold the whole text on the heap several times. Fields keep their order, so the elements of a repeated
 * field must be adjacent. The response may arrive in parts, and be of any length.
 */
public final class JsonPrinter implements AutoCloseable {
    /** A multiple of three, so that the base64 of a value's chunks has no padding. */
    private static final int CHUNK_LENGTH = 30 * 1024;

    private final WireMessage message = new WireMessage();
    private final StringBuilder out = new StringBuilder();
    private final ArrayDeque<Level> levels = new ArrayDeque<>();
    /** What remains of the bytes field that is being printed. */
    private int bytesLeft;

    /** The bytes of the response that have been added so far. */
    private long addedLength;

    private boolean hasBegun;

    /** A message that is being printed. */
    private static final class Level {
        final Descriptor type;
        /** Where the message ends in the response. */
        final long end;
        /** Only its values are printed, each after a comma. */
        boolean isBare;

        FieldDescriptor lastField;

        Level(Descriptor type, long end) {
            this.type = type;
            this.end = end;
        }
    }

    /** Takes ownership of the message. */
    public JsonPrinter(Descriptor type, WireMessage message) {
        this(type, message.length(), false);
        add(message);
    }

    /** For a message of this length, whose parts follow in {@link #add}. */
    public JsonPrinter(Descriptor type, long length) {
        this(type, length, false);
    }

    private JsonPrinter(Descriptor type, long length, boolean isBare) {
        levels.push(new Level(type, length));
        levels.peek().isBare = isBare;
        out.append(isBare ? "" : "{");
    }

    /** Prints a message that has only one repeated field as that field's elements, each after a comma. */
    public static WireMessage elements(Descriptor type, WireMessage message) {
        return new JsonPrinter(type, message.length(), true).add(message).all();
    }

    /** Takes ownership of the message's next bytes, which end between two fields or 3n bytes into a value. */
    public JsonPrinter add(WireMessage part) {
        addedLength += part.length();
        message.append(part);
        return this;
    }

    /** The rest of the text. The caller owns it. */
    public WireMessage all() {
        WireMessage text = WireMessage.json("");
        while (hasNext()) {
            text.append(next());
        }
        return text;
    }

    /** Whether there is text to take before further bytes are added. */
    public boolean hasNext() {
        return !isComplete() && (message.length() > 0 || position() == levels.peek().end);
    }

    public boolean hasBegun() {
        return hasBegun;
    }

    public boolean isComplete() {
        return levels.isEmpty();
    }

    private long position() {
        return addedLength - message.length();
    }

    /** The next chunk of text. The caller releases it. */
    public ByteBuf next() {
        hasBegun = true;
        while (hasNext() && out.length() < CHUNK_LENGTH) {
            if (bytesLeft > 0) {
                bytes();
            } else {
                field(levels.peek(), position() == levels.peek().end ? 0 : (int) message.readVarint());
            }
        }
        byte[] text = out.toString().getBytes(UTF_8);
        out.setLength(0);
        out.trimToSize(); // no budget counts the heap that a paused reader would keep here
        return ByteBufAllocator.DEFAULT.directBuffer(text.length).writeBytes(text);
    }

    private void field(Level level, int tag) {
        FieldDescriptor field = tag == 0 ? null : level.type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
        if (level.isBare) {
            out.append(tag == 0 ? "" : ",");
        } else {
            punctuate(level.lastField, field);
        }
        level.lastField = field;
        if (tag != 0) {
            value(field);
            return;
        }
        levels.pop();
    }

    /** Prints what stands between two values. Null stands for the message's start or end. */
    private void punctuate(FieldDescriptor last, FieldDescriptor next) {
        if (last != null && last.equals(next)) {
            out.append(',');
            return;
        }
        if (last != null && last.isRepeated()) {
            out.append(']');
        }
        if (next == null) {
            out.append('}');
        } else {
            out.append(last == null ? "\"" : ",\"").append(next.getName()).append(next.isRepeated() ? "\":[" : "\":");
        }
    }

    private void value(FieldDescriptor field) {
        if (field.isPacked()) {
            throw new IllegalStateException("cannot print the packed field " + field.getFullName());
        }
        switch (field.getType()) {
            case MESSAGE -> {
                long length = message.readVarint();
                levels.push(new Level(field.getMessageType(), position() + length));
                out.append('{');
            }
            case BYTES -> {
                bytesLeft = (int) message.readVarint();
                out.append('"');
                bytes();
            }
            case INT64 -> out.append('"').append(message.readVarint()).append('"');
            case UINT64 ->
                out.append('"')
                        .append(Long.toUnsignedString(message.readVarint()))
                        .append('"');
            case UINT32 -> out.append(message.readVarint());
            case BOOL -> out.append(message.readVarint() != 0);
            case STRING ->
                out.append(new JsonPrimitive(new String(message.readBytes((int) message.readVarint()), UTF_8)));
            case ENUM ->
                out.append('"')
                        .append(field.getEnumType()
                                .findValueByNumber((int) message.readVarint())
                                .getName())
                        .append('"');
            default -> throw new IllegalStateException("cannot print the type of " + field.getFullName());
        }
    }

    private void bytes() {
        int length = Math.min(Math.min(bytesLeft, CHUNK_LENGTH), message.length());
        assert length == bytesLeft || length % 3 == 0 : "base64 would be padded within a value";
        out.append(Base64.getEncoder().encodeToString(message.readBytes(length)));
        bytesLeft -= length;
        if (bytesLeft == 0) {
            out.append('"');
        }
    }

    @Override
    public void close() {
        message.close();
    }
}
