package io.stele.server.machine.label;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import java.util.HexFormat;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Validates and skips the parts of an RFC 8259 text, without recursion. Each method takes the offset at which a part
 * begins and returns the offset behind it, or {@link #BAD}; given {@link #BAD}, it returns that. Bytes above 127 in a
 * string are taken as they are.
 */
final class JsonScanner {
    static final int BAD = Integer.MAX_VALUE;
    /** Nested objects and arrays. Kubernetes refuses more than 10,000. */
    static final int DEPTH_MAX = 16_384;

    private static final long ONES = 0x0101_0101_0101_0101L;
    private static final long HIGH_BITS = 0x8080_8080_8080_8080L;
    private static final String ESCAPES = "\"\\/bfnrt";
    private static final String ESCAPED = "\"\\/\b\f\n\r\t";
    private static final int UNICODE_ESCAPE_LENGTH = 6;
    private static final int REPLACEMENT_CHARACTER = 0xFFFD;

    private final UnsafeBuffer text;
    /** The closing bracket of each container that {@link #value} is in. */
    private final byte[] closers = new byte[DEPTH_MAX];

    JsonScanner(UnsafeBuffer text) {
        this.text = text;
    }

    /** The byte at an offset, or -1 beyond the text. */
    int peek(int at) {
        return at < text.capacity() ? text.getByte(at) & 0xFF : -1;
    }

    int whitespace(int from) {
        int at = from;
        for (int c = peek(at); c <= ' ' && (c == ' ' || c == '\n' || c == '\t' || c == '\r'); c = peek(at)) {
            at++;
        }
        return at;
    }

    /** A punctuation mark with the whitespace around it. */
    int mark(int from, char mark) {
        int at = whitespace(from);
        return peek(at) == mark ? whitespace(at + 1) : BAD;
    }

    /** Any value, which lies within {@code outerDepth} containers, and the whitespace behind it. */
    int value(int from, int outerDepth) {
        int at = from;
        int depth = outerDepth;
        while (at != BAD) {
            int first = peek(at);
            if (first == '{' || first == '[') {
                if (depth == DEPTH_MAX) {
                    return BAD;
                }
                closers[depth++] = (byte) (first == '{' ? '}' : ']');
                at = whitespace(at + 1);
                if (peek(at) != closers[depth - 1]) {
                    at = first == '{' ? mark(string(at), ':') : at;
                    continue;
                }
            } else {
                at = whitespace(scalar(at, first));
            }
            while (depth > outerDepth && peek(at) == closers[depth - 1]) {
                depth--;
                at = whitespace(at + 1);
            }
            if (depth == outerDepth) {
                return at;
            }
            at = mark(at, ',');
            at = closers[depth - 1] == '}' ? mark(string(at), ':') : at;
        }
        return BAD;
    }

    private int scalar(int at, int first) {
        return switch (first) {
            case '"' -> string(at);
            case 't' -> literal(at, "true");
            case 'f' -> literal(at, "false");
            case 'n' -> literal(at, "null");
            default -> number(at);
        };
    }

    private int literal(int at, String word) {
        for (int i = 1; i < word.length(); i++) {
            if (peek(at + i) != word.charAt(i)) {
                return BAD;
            }
        }
        return at + word.length();
    }

    private int number(int from) {
        int at = peek(from) == '-' ? from + 1 : from;
        at = peek(at) == '0' ? at + 1 : digits(at);
        if (peek(at) == '.') {
            at = digits(at + 1);
        }
        if (peek(at) == 'e' || peek(at) == 'E') {
            at = digits(peek(at + 1) == '+' || peek(at + 1) == '-' ? at + 2 : at + 1);
        }
        return at;
    }

    private int digits(int from) {
        int at = from;
        while (peek(at) >= '0' && peek(at) <= '9') {
            at++;
        }
        return at == from ? BAD : at;
    }

    int string(int from) {
        if (peek(from) != '"') {
            return BAD;
        }
        int at = plainText(from + 1);
        while (peek(at) == '\\') {
            if (ESCAPES.indexOf(peek(at + 1)) >= 0) {
                at = plainText(at + 2);
            } else if (unicodeEscape(at) >= 0) {
                at = plainText(at + UNICODE_ESCAPE_LENGTH);
            } else {
                return BAD;
            }
        }
        return peek(at) == '"' ? at + 1 : BAD;
    }

    /** Up to the next quote, backslash or control character. Most bytes of a value pass here, eight at a time. */
    private int plainText(int from) {
        int at = from;
        for (int last = text.capacity() - Long.BYTES; at <= last; at += Long.BYTES) {
            long word = text.getLong(at, LITTLE_ENDIAN);
            // A byte that is less than what is subtracted borrows into its high bit. The lowest such bit is exact.
            long borrows = ((word ^ (ONES * '"')) - ONES) | ((word ^ (ONES * '\\')) - ONES) | (word - ONES * ' ');
            long stops = borrows & ~word & HIGH_BITS;
            if (stops != 0) {
                return at + Long.numberOfTrailingZeros(stops) / Byte.SIZE;
            }
        }
        for (int c = peek(at); c >= ' ' && c != '"' && c != '\\'; c = peek(at)) {
            at++;
        }
        return at;
    }

    /** The UTF-16 code unit of the escape at an offset; negative if there is none. */
    private int unicodeEscape(int at) {
        if (peek(at) != '\\' || peek(at + 1) != 'u') {
            return -1;
        }
        int unit = 0;
        for (int i = 2; i < UNICODE_ESCAPE_LENGTH; i++) {
            int digit = peek(at + i);
            if (!HexFormat.isHexDigit(digit)) {
                return -1;
            }
            unit = unit << 4 | HexFormat.fromHexDigit(digit);
        }
        return unit;
    }

    /** Appends the content of a valid string as UTF-8. An unpaired surrogate becomes U+FFFD, as in Go. */
    void decodeString(int from, Labels into) {
        int at = from + 1;
        while (peek(at) != '"') {
            if (peek(at) != '\\') {
                int end = plainText(at);
                into.append(text, at, end - at);
                at = end;
            } else if (peek(at + 1) != 'u') {
                into.append(ESCAPED.charAt(ESCAPES.indexOf(peek(at + 1))));
                at += 2;
            } else {
                at = decodeUnicodeEscape(at, into);
            }
        }
    }

    private int decodeUnicodeEscape(int at, Labels into) {
        char unit = (char) unicodeEscape(at);
        char next = (char) unicodeEscape(at + UNICODE_ESCAPE_LENGTH);
        if (Character.isSurrogatePair(unit, next)) {
            appendUtf8(Character.toCodePoint(unit, next), into);
            return at + 2 * UNICODE_ESCAPE_LENGTH;
        }
        appendUtf8(Character.isSurrogate(unit) ? REPLACEMENT_CHARACTER : unit, into);
        return at + UNICODE_ESCAPE_LENGTH;
    }

    private static void appendUtf8(int codePoint, Labels into) {
        if (codePoint < 0x80) {
            into.append(codePoint);
            return;
        }
        int trailing = codePoint < 0x800 ? 1 : codePoint < 0x10000 ? 2 : 3;
        into.append((0xFF80 >> trailing) | (codePoint >> (6 * trailing)));
        for (int i = trailing - 1; i >= 0; i--) {
            into.append(0x80 | ((codePoint >> (6 * i)) & 0x3F));
        }
    }
}
