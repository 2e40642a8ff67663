package io.stele.gateway.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.WireFormat;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Base64;
import java.util.Locale;

/**
 * Prints an encoded response as etcd's JSON, one chunk at a time, and releases the response as it goes. Protobuf's
 * printer would hold the whole text on the heap several times. Fields keep their order, so the elements of a repeated
 * field must be adjacent.
 */
public final class JsonPrinter implements AutoCloseable {
    /** A multiple of three, so that the base64 of a value's chunks has no padding. */
    private static final int CHUNK_LENGTH = 30 * 1024;

    private final WireMessage message;
    private final CodedInputStream in;
    private final StringBuilder out = new StringBuilder();
    private final ArrayDeque<Level> levels = new ArrayDeque<>();
    /** What remains of the bytes field that is being printed. */
    private int bytesLeft;

    /** A message that is being printed. */
    private static final class Level {
        final Descriptor type;
        final int outerLimit;
        /** Only its values are printed, each after a comma. */
        boolean isBare;

        FieldDescriptor lastField;

        Level(Descriptor type, int outerLimit) {
            this.type = type;
            this.outerLimit = outerLimit;
        }
    }

    /** Takes ownership of the message. */
    public JsonPrinter(Descriptor type, WireMessage message) {
        this(type, message, false);
    }

    private JsonPrinter(Descriptor type, WireMessage message, boolean isBare) {
        this.message = message;
        in = CodedInputStream.newInstance(message);
        levels.push(new Level(type, 0));
        levels.peek().isBare = isBare;
        out.append(isBare ? "" : "{");
    }

    /** Prints a message that has only one repeated field as that field's elements, each after a comma. */
    public static WireMessage elements(Descriptor type, WireMessage message) {
        return new JsonPrinter(type, message, true).all();
    }

    /** The rest of the text. The caller owns it. */
    public WireMessage all() {
        WireMessage text = WireMessage.json("");
        while (hasNext()) {
            text.append(next());
        }
        return text;
    }

    public boolean hasNext() {
        return !levels.isEmpty();
    }

    /** The next chunk of text. The caller releases it. */
    public ByteBuf next() {
        try {
            while (hasNext() && out.length() < CHUNK_LENGTH) {
                if (bytesLeft > 0) {
                    bytes();
                } else {
                    field(levels.peek(), in.readTag());
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException("a response is not valid protobuf", e);
        }
        byte[] text = out.toString().getBytes(UTF_8);
        out.setLength(0);
        return ByteBufAllocator.DEFAULT.directBuffer(text.length).writeBytes(text);
    }

    private void field(Level level, int tag) throws IOException {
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
        if (hasNext()) {
            in.popLimit(level.outerLimit);
        }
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

    private void value(FieldDescriptor field) throws IOException {
        if (field.isPacked()) {
            throw new IllegalStateException("cannot print the packed field " + field.getFullName());
        }
        switch (field.getType()) {
            case MESSAGE -> {
                levels.push(new Level(field.getMessageType(), in.pushLimit(in.readRawVarint32())));
                out.append('{');
            }
            case BYTES -> {
                bytesLeft = in.readRawVarint32();
                out.append('"');
                bytes();
            }
            case INT64 -> out.append('"').append(in.readInt64()).append('"');
            case UINT64 ->
                out.append('"').append(Long.toUnsignedString(in.readUInt64())).append('"');
            case UINT32 -> out.append(Integer.toUnsignedLong(in.readUInt32()));
            case BOOL -> out.append(in.readBool());
            case STRING -> out.append(quoted(in.readString()));
            case ENUM ->
                out.append(quoted(
                        field.getEnumType().findValueByNumber(in.readEnum()).getName()));
            default -> throw new IllegalStateException("cannot print the type of " + field.getFullName());
        }
    }

    private void bytes() throws IOException {
        int length = Math.min(bytesLeft, CHUNK_LENGTH);
        out.append(Base64.getEncoder().encodeToString(in.readRawBytes(length)));
        bytesLeft -= length;
        if (bytesLeft == 0) {
            out.append('"');
        }
    }

    /** The text as a JSON string. */
    public static String quoted(String text) {
        StringBuilder quoted = new StringBuilder(text.length() + 2).append('"');
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '"' || c == '\\') {
                quoted.append('\\').append(c);
            } else if (c == '\n') {
                quoted.append("\\n");
            } else if (c < ' ') {
                quoted.append(String.format(Locale.ROOT, "\\u%04x", (int) c));
            } else {
                quoted.append(c);
            }
        }
        return quoted.append('"').toString();
    }

    @Override
    public void close() {
        message.close();
    }
}
