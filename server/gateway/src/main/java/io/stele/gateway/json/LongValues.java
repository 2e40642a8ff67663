package io.stele.gateway.json;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * Keeps the long values of one request away from {@link JsonFields}, which would hold each on the heap several
 * times. The parser sees a short placeholder instead: a random marker and the value's number.
 */
final class LongValues {
    /** Values from this length on are set aside. */
    private static final int LENGTH_MIN = 4096;

    // Multiples of three bytes, so that base64 has no padding.
    private static final int MARKER_LENGTH = 18;
    private static final int PLACEHOLDER_LENGTH = MARKER_LENGTH + 6;
    private static final int CHUNK_LENGTH = 48 * 1024;

    private static final String VALUE_FIELD = "\"value\"";
    private static final SecureRandom RANDOM = new SecureRandom();

    private final List<ByteString> values = new ArrayList<>();
    private final byte[] marker = new byte[MARKER_LENGTH];

    /** A copy of the request's bytes from {@link #windowFrom} on. */
    private byte[] window = new byte[0];

    private int windowFrom;

    LongValues() {
        RANDOM.nextBytes(marker);
    }

    /** The JSON text with placeholders for its long {@code value} fields. Throws if more than the limit remains. */
    String takeOut(ByteBuf json, int restLengthMax) throws InvalidProtocolBufferException {
        ByteArrayOutputStream rest = new ByteArrayOutputStream();
        int limit = json.writerIndex();
        int copied = json.readerIndex();
        boolean followsName = false;
        for (int at = copied; at < limit && at - copied <= restLengthMax; at++) {
            byte first = byteAt(json, at);
            if (first != '"') {
                followsName &= first == ':' || first <= ' ';
                continue;
            }
            int end = endOfString(json, at + 1);
            ByteString value = followsName && end - at > LENGTH_MIN ? decode(json, at + 1, end) : null;
            if (value != null) {
                copy(json, copied, at + 1, rest, restLengthMax);
                rest.writeBytes(Base64.getEncoder().encode(setAside(value).toByteArray()));
                copied = end;
            }
            followsName = end < limit
                    && end + 1 - at == VALUE_FIELD.length()
                    && json.toString(at, VALUE_FIELD.length(), US_ASCII).equals(VALUE_FIELD);
            at = end;
        }
        copy(json, copied, limit, rest, restLengthMax);
        return rest.toString(UTF_8);
    }

    /** The message with the values that {@link #takeOut} set aside. */
    Message putBack(Message message) {
        return replace(message, value -> {
            boolean isPlaceholder = value.size() == PLACEHOLDER_LENGTH && value.startsWith(ByteString.copyFrom(marker));
            return isPlaceholder ? valueOf(value.toByteArray()) : value;
        });
    }

    private ByteString setAside(ByteString value) {
        values.add(value);
        return ByteString.copyFrom(ByteBuffer.allocate(PLACEHOLDER_LENGTH)
                .put(marker)
                .putInt(values.size() - 1)
                .array());
    }

    private ByteString valueOf(byte[] placeholder) {
        return values.get(ByteBuffer.wrap(placeholder).getInt(MARKER_LENGTH));
    }

    /** A long body is a composite buffer, in which reading single bytes is slow. */
    private byte byteAt(ByteBuf json, int at) {
        if (at < windowFrom || at - windowFrom >= window.length) {
            window = ByteBufUtil.getBytes(json, at, Math.min(CHUNK_LENGTH, json.writerIndex() - at));
            windowFrom = at;
        }
        return window[at - windowFrom];
    }

    private static int encodedLength(int length) {
        return (length + 2) / 3 * 4;
    }

    private static void copy(ByteBuf json, int from, int to, ByteArrayOutputStream rest, int restLengthMax)
            throws InvalidProtocolBufferException {
        if (rest.size() + to - from > restLengthMax) {
            throw new InvalidProtocolBufferException("stele: JSON request exceeds " + (restLengthMax >> 20)
                    + " MiB, not counting \"value\" fields that are valid base64");
        }
        rest.writeBytes(ByteBufUtil.getBytes(json, from, to - from));
    }

    /** The index of the closing quote, or the end of the text. */
    private static int endOfString(ByteBuf json, int from) {
        int limit = json.writerIndex();
        int at = from;
        while (at < limit) {
            int special = json.forEachByte(at, limit - at, c -> c != '"' && c != '\\');
            if (special < 0 || json.getByte(special) == '"') {
                return special < 0 ? limit : special;
            }
            at = special + 2;
        }
        return limit;
    }

    /** Null if it is not base64. Both alphabets count, and the escapes that JSON writers use for their characters. */
    private ByteString decode(ByteBuf json, int from, int to) {
        List<ByteString> chunks = new ArrayList<>();
        ByteBuffer text = ByteBuffer.allocate(encodedLength(CHUNK_LENGTH));
        try {
            for (int at = from; at < to; at++) {
                int c = byteAt(json, at);
                if (c == '\\' && at + 1 < to && byteAt(json, at + 1) == '/') {
                    continue;
                }
                if (c == '\\'
                        && at + 5 < to
                        && json.toString(at + 1, 3, US_ASCII).equals("u00")) {
                    c = ByteBufUtil.decodeHexByte(json.toString(at + 4, 2, US_ASCII), 0);
                    at += 5;
                }
                if (!text.hasRemaining()) {
                    chunks.add(ByteString.copyFrom(Base64.getDecoder().decode(text.flip())));
                    if (chunks.get(chunks.size() - 1).size() < CHUNK_LENGTH) {
                        return null; // padding before the end
                    }
                    text.clear();
                }
                text.put((byte) (c == '-' ? '+' : c == '_' ? '/' : c));
            }
            chunks.add(ByteString.copyFrom(Base64.getDecoder().decode(text.flip())));
        } catch (IllegalArgumentException e) {
            return null; // it stays in the text, whose parser reports it
        }
        return ByteString.copyFrom(chunks);
    }

    private static Message replace(Message message, UnaryOperator<ByteString> change) {
        Message.Builder builder = message.toBuilder();
        message.getAllFields().forEach((field, content) -> builder.setField(field, replaceIn(content, change)));
        return builder.build();
    }

    private static Object replaceIn(Object content, UnaryOperator<ByteString> change) {
        if (content instanceof List<?> list) {
            return list.stream().map(element -> replaceIn(element, change)).toList();
        }
        if (content instanceof Message message) {
            return replace(message, change);
        }
        return content instanceof ByteString bytes ? change.apply(bytes) : content;
    }
}
