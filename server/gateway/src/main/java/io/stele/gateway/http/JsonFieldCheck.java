package io.stele.gateway.http;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import java.math.BigDecimal;
import java.util.Base64;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;

/** Checks well-formed JSON against a message type, and reports a bad field value with the text of Go's protobuf. */
final class JsonFieldCheck {
    /** The nesting limit of protobuf's parser. */
    private static final int DEPTH_MAX = 100;
    /** Longer than any valid number. Parsing a very long number is slow. */
    private static final int NUMBER_LENGTH_MAX = 100;
    /** How much of a bad value the error quotes. */
    private static final int SHOWN_LENGTH_MAX = 1000;

    private static final BigDecimal UNSIGNED_MAX = new BigDecimal(Long.toUnsignedString(-1));

    private final String text;
    /** The current token. */
    private int start;

    private int end;

    private JsonFieldCheck(String text) {
        this.text = text;
    }

    /** Throws at the first bad value. {@code text} is one JSON value without surrounding whitespace. */
    static void check(String text, Descriptor type) throws InvalidProtocolBufferException {
        JsonFieldCheck check = new JsonFieldCheck(text);
        check.next();
        check.message(type, 0);
    }

    private void message(Descriptor type, int depth) throws InvalidProtocolBufferException {
        if (depth == DEPTH_MAX) {
            skip();
            return;
        }
        expect('{');
        Set<Object> seen = new HashSet<>();
        while (next() != '}') {
            String name = shown();
            int nameStart = start;
            FieldDescriptor field = field(type, name);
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
                    value(field, depth);
                }
            } else {
                value(field, depth);
            }
        }
    }

    private static FieldDescriptor field(Descriptor type, String name) {
        for (FieldDescriptor field : type.getFields()) {
            if (isQuoted(name, field.getJsonName()) || isQuoted(name, field.getName())) {
                return field;
            }
        }
        return null;
    }

    private static boolean isQuoted(String quoted, String name) {
        return quoted.length() == name.length() + 2 && quoted.startsWith(name, 1);
    }

    private void value(FieldDescriptor field, int depth) throws InvalidProtocolBufferException {
        if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
            message(field.getMessageType(), depth + 1);
        } else if (!fits(field)) {
            String type = field.getType().name().toLowerCase(Locale.ROOT);
            throw invalid(start, "invalid value for " + type + " field " + field.getJsonName() + ": " + shown());
        }
    }

    private boolean fits(FieldDescriptor field) {
        char first = text.charAt(start);
        boolean isText = first == '"';
        return switch (field.getType()) {
            case BOOL -> first == 't' || first == 'f';
            case STRING -> isText;
            case BYTES -> isText && isBase64(text.substring(start + 1, end - 1));
            // unknown names are ignored
            case ENUM -> isText || isInteger(Integer.MIN_VALUE, BigDecimal.valueOf(Integer.MAX_VALUE));
            case INT64 -> isInteger(Long.MIN_VALUE, BigDecimal.valueOf(Long.MAX_VALUE));
            case UINT64 -> isInteger(0, UNSIGNED_MAX);
            default -> true; // no request has a field of another type
        };
    }

    private static boolean isBase64(String text) {
        if (text.indexOf('\\') >= 0) {
            return true; // some encoders escape = and /, so the real parser decides
        }
        boolean isForUrls = text.indexOf('-') >= 0 || text.indexOf('_') >= 0;
        try {
            var unused = (isForUrls ? Base64.getUrlDecoder() : Base64.getDecoder()).decode(text);
            return true;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    /** Whether the token is an integer from {@code min} to {@code max}, quoted or not. */
    private boolean isInteger(long min, BigDecimal max) {
        int quote = text.charAt(start) == '"' ? 1 : 0;
        if (end - start > NUMBER_LENGTH_MAX) {
            return false;
        }
        try {
            BigDecimal number = new BigDecimal(text.substring(start + quote, end - quote));
            return number.compareTo(BigDecimal.valueOf(min)) >= 0
                    && number.compareTo(max) <= 0
                    && number.stripTrailingZeros().scale() <= 0;
        } catch (NumberFormatException e) {
            return false;
        }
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
