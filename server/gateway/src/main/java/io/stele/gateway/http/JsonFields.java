package io.stele.gateway.http;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Base64;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Reads well-formed JSON into a message in one pass, and reports a bad field value with the text of Go's protobuf.
 * The parser of protobuf-java accepts input that etcd refuses, and takes quadratic time for a long number.
 */
final class JsonFields {
    /**
     * Deeper messages are left empty. Only transactions nest, and one of this depth is far beyond the limit
     * {@code txn-nesting}, so it is refused like any other that exceeds it.
     */
    private static final int DEPTH_MAX = 100;
    /** Longer than any valid number. */
    private static final int NUMBER_LENGTH_MAX = 100;
    /** How much of a bad value the error quotes. */
    private static final int SHOWN_LENGTH_MAX = 1000;
    /** The digits of the highest 64-bit number. */
    private static final int DIGITS_MAX = 20;

    private static final Pattern NUMBER = Pattern.compile("[+-]?(\\d++\\.?\\d*+|\\.\\d++)([eE][+-]?\\d{1,9})?");
    private static final String ESCAPES = "\"\\/bfnrt";
    private static final String ESCAPED = "\"\\/\b\f\n\r\t";

    private final String text;
    /** The current token. */
    private int start;

    private int end;

    private JsonFields(String text) {
        this.text = text;
    }

    /** Throws at the first bad value, with a message for the client. {@code text} is from {@link JsonValues}. */
    static void read(String text, Message.Builder into) throws InvalidProtocolBufferException {
        JsonFields fields = new JsonFields(text);
        fields.next();
        fields.message(into, 0);
    }

    private void message(Message.Builder into, int depth) throws InvalidProtocolBufferException {
        if (depth == DEPTH_MAX) {
            skip();
            return;
        }
        expect('{');
        Set<Object> seen = new HashSet<>();
        while (next() != '}') {
            String name = shown();
            int nameStart = start;
            FieldDescriptor field = field(into.getDescriptorForType(), content());
            if (field != null && !seen.add(field)) {
                throw invalid(nameStart, "duplicate field " + name);
            }
            if (next() == 'n' || field == null) {
                skip();
                continue;
            }
            OneofDescriptor oneof = field.getContainingOneof();
            if (oneof != null && !seen.add(oneof)) {
                String other = ", oneof " + oneof.getFullName() + " is already set";
                throw invalid(nameStart, "error parsing " + name + other);
            }
            if (field.isRepeated()) {
                expect('[');
                while (next() != ']') {
                    value(into, field, depth);
                }
            } else {
                value(into, field, depth);
            }
        }
    }

    private static FieldDescriptor field(Descriptor type, String name) {
        for (FieldDescriptor field : type.getFields()) {
            if (name.equals(field.getJsonName()) || name.equals(field.getName())) {
                return field;
            }
        }
        return null;
    }

    private void value(Message.Builder into, FieldDescriptor field, int depth) throws InvalidProtocolBufferException {
        Object value;
        if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
            Message.Builder inner = into.newBuilderForField(field);
            message(inner, depth + 1);
            value = inner.build();
        } else {
            value = scalar(field);
        }
        if (value != null) {
            var unused = field.isRepeated() ? into.addRepeatedField(field, value) : into.setField(field, value);
        } else if (field.getType() != FieldDescriptor.Type.ENUM || !isText()) { // an unknown name is ignored
            String type = field.getType().name().toLowerCase(Locale.ROOT);
            throw invalid(start, "invalid value for " + type + " field " + field.getJsonName() + ": " + shown());
        }
    }

    /** Null if the token is no value of the field's type. */
    private Object scalar(FieldDescriptor field) {
        char first = text.charAt(start);
        return switch (field.getType()) {
            case BOOL -> first == 't' || first == 'f' ? (Boolean) (first == 't') : null;
            case STRING -> isText() ? content() : null;
            case BYTES -> isText() ? base64(content()) : null;
            case ENUM -> constant(field.getEnumType(), content());
            case INT64 -> integer(content(), Long.SIZE - 1, true);
            case UINT64 -> integer(content(), Long.SIZE, false);
            default -> throw new IllegalStateException("no reader for the type of " + field.getFullName());
        };
    }

    private static ByteString base64(String text) {
        boolean isForUrls = text.indexOf('-') >= 0 || text.indexOf('_') >= 0;
        Base64.Decoder decoder = isForUrls ? Base64.getUrlDecoder() : Base64.getDecoder();
        try {
            return UnsafeByteOperations.unsafeWrap(decoder.decode(text));
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    private static EnumValueDescriptor constant(EnumDescriptor type, String text) {
        Long number = integer(text, Integer.SIZE - 1, true);
        return number == null ? type.findValueByName(text) : type.findValueByNumberCreatingIfUnknown(number.intValue());
    }

    /** Null unless the text is an integer of at most so many bits, not counting the sign. */
    private static Long integer(String text, int bitsMax, boolean isSigned) {
        if (text.length() > NUMBER_LENGTH_MAX || !NUMBER.matcher(text).matches()) {
            return null;
        }
        BigDecimal number = new BigDecimal(text);
        if (number.signum() == 0) {
            return 0L;
        }
        int wholeDigits = number.precision() - number.scale();
        if (wholeDigits <= 0 || wholeDigits > DIGITS_MAX) {
            return null; // before the exponent is applied, which may have nine digits
        }
        BigInteger whole = number.toBigInteger();
        boolean fits = whole.bitLength() <= bitsMax && (isSigned || whole.signum() > 0);
        return fits && number.compareTo(new BigDecimal(whole)) == 0 ? (Long) whole.longValue() : null;
    }

    // ---- tokens

    /** Advances to the next token: a bracket, or a whole string, number or literal. */
    private char next() {
        start = end;
        while (" \t\r\n,:".indexOf(text.charAt(start)) >= 0) {
            start++;
        }
        char first = text.charAt(start);
        end = start + 1;
        if (first == '"') {
            while (text.charAt(end) != '"') {
                end += text.charAt(end) == '\\' ? 2 : 1;
            }
            end++;
        } else if ("{}[]".indexOf(first) < 0) {
            while (end < text.length() && " \t\r\n,}]".indexOf(text.charAt(end)) < 0) {
                end++;
            }
        }
        return first;
    }

    private boolean isText() {
        return text.charAt(start) == '"';
    }

    /** The token; a string without its quotes and escapes. */
    private String content() {
        String raw = isText() ? text.substring(start + 1, end - 1) : text.substring(start, end);
        if (raw.indexOf('\\') < 0) {
            return raw;
        }
        StringBuilder plain = new StringBuilder(raw.length());
        int at = 0;
        while (at < raw.length()) {
            if (raw.charAt(at) != '\\') {
                plain.append(raw.charAt(at++));
            } else if (raw.charAt(at + 1) == 'u') {
                plain.append((char) HexFormat.fromHexDigits(raw, at + 2, at + 6));
                at += 6;
            } else {
                plain.append(ESCAPED.charAt(ESCAPES.indexOf(raw.charAt(at + 1))));
                at += 2;
            }
        }
        return plain.toString();
    }

    /** Advances to the end of the value that starts at the current token. */
    private void skip() {
        int depth = 0;
        for (char c = text.charAt(start); ; c = next()) {
            depth += c == '{' || c == '[' ? 1 : c == '}' || c == ']' ? -1 : 0;
            if (depth == 0) {
                return;
            }
        }
    }

    private void expect(char bracket) throws InvalidProtocolBufferException {
        if (text.charAt(start) != bracket) {
            throw new InvalidProtocolBufferException(
                    "proto: syntax error " + place(start) + ": unexpected token " + shown());
        }
    }

    private String shown() {
        return text.substring(start, Math.min(end, start + SHOWN_LENGTH_MAX));
    }

    private InvalidProtocolBufferException invalid(int position, String what) {
        return new InvalidProtocolBufferException("proto: " + place(position) + ": " + what);
    }

    private String place(int position) {
        int line = 1;
        int lineStart = 0;
        for (int i = text.indexOf('\n'); i >= 0 && i < position; i = text.indexOf('\n', i + 1)) {
            line++;
            lineStart = i + 1;
        }
        return "(line " + line + ":" + (text.codePointCount(lineStart, position) + 1) + ")";
    }
}
