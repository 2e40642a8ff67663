package io.stele.machine.label;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.HexFormat;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Validates and skips the parts of an RFC 8259 text, without recursion. Each method takes the offset at which a part
 * begins and returns the offset after it, or {@link #BAD}; given {@link #BAD}, it returns that. Bytes above 127 in a
 * string are taken as they are.
 */
final class JsonScanner {
    static final int BAD = Integer.MAX_VALUE;
    /** Nested objects and arrays. Kubernetes refuses more than 10,000. */
    static final int DEPTH_MAX = 16_384;

    // Kinds of token, as bits.
    private static final int NOTHING = 0;
    private static final int VALUE = 1;
    private static final int NAME = 2;
    private static final int COLON = 4;
    private static final int COMMA = 8;
    private static final int CLOSER = 16;
    /** The kinds of token that each byte can begin. */
    private static final byte[] TOKENS = tokens();

    private static final long ONES = 0x0101_0101_0101_0101L;
    private static final long HIGH_BITS = 0x8080_8080_8080_8080L;
    private static final String ESCAPES = "\"\\/bfnrt";
    private static final String ESCAPED = "\"\\/\b\f\n\r\t";
    private static final int UNICODE_ESCAPE_LENGTH = 6;
    private static final int REPLACEMENT_CHARACTER = 0xFFFD;

    static final int WINDOW_LENGTH = 4096;
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, LITTLE_ENDIAN);

    private final UnsafeBuffer text;
    /** A copy of a part of the text and then a zero byte, which stops every loop without a test for the end. */
    private final byte[] window = new byte[WINDOW_LENGTH + Long.BYTES];
    /** The closing bracket of each container that {@link #value} is in. */
    private final byte[] closers = new byte[DEPTH_MAX];

    private int windowOffset;
    private int windowLength;

    JsonScanner(UnsafeBuffer text) {
        this.text = text;
    }

    /** Must be called when the buffer holds another text. */
    void reset() {
        moveWindow(0);
    }

    /** The byte at an offset, or -1 beyond the text. */
    int peek(int at) {
        int index = at - windowOffset;
        return index >= 0 && index < windowLength ? window[index] & 0xFF : peekOutsideWindow(at);
    }

    private int peekOutsideWindow(int at) {
        if (at >= text.capacity()) {
            return -1;
        }
        moveWindow(at);
        return window[0] & 0xFF;
    }

    private void moveWindow(int offset) {
        windowOffset = offset;
        windowLength = Math.min(WINDOW_LENGTH, text.capacity() - offset);
        text.getBytes(offset, window, 0, windowLength);
        window[windowLength] = 0;
    }

    int whitespace(int from) {
        int at = from;
        while (isWhitespace(peek(at))) {
            at++;
        }
        return at;
    }

    /** A punctuation mark with the whitespace around it. */
    int mark(int from, char mark) {
        int at = peek(from) == mark ? from : whitespace(from);
        return peek(at) == mark ? whitespace(at + 1) : BAD;
    }

    /**
     * Any value, which lies within {@code outerDepth} containers, and the whitespace after it. One pass of the loop
     * takes one token.
     */
    int value(int from, int outerDepth) {
        byte[] bytes = window;
        int index = indexOf(from);
        int depth = outerDepth;
        int expected = VALUE;
        while (expected != NOTHING && index >= 0) {
            int c = bytes[index] & 0xFF;
            int allowed = expected & TOKENS[c];
            if (c == '"' && allowed != NOTHING) {
                int stop = plainEnd(bytes, index + 1);
                index = bytes[stop] == '"' ? stop + 1 : indexOf(string(windowOffset + index));
                expected = allowed == NAME ? COLON : after(depth, outerDepth);
            } else if (allowed == COLON) {
                index++;
                expected = VALUE;
            } else if (allowed == COMMA) {
                index++;
                expected = closers[depth - 1] == '}' ? NAME : VALUE;
            } else if (allowed == VALUE && c != '{' && c != '[') {
                index = indexOf(scalar(windowOffset + index, c));
                expected = after(depth, outerDepth);
            } else if (allowed == VALUE && depth < DEPTH_MAX) {
                index++;
                closers[depth++] = (byte) (c == '{' ? '}' : ']');
                expected = CLOSER | (c == '{' ? NAME : VALUE);
            } else if (allowed == CLOSER && c == closers[depth - 1]) {
                index++;
                expected = after(--depth, outerDepth);
            } else if (isWhitespace(c)) {
                index++;
            } else {
                index = index == windowLength && peek(windowOffset + index) >= 0 ? 0 : -1; // peek moves the window
            }
        }
        return index < 0 ? BAD : whitespace(windowOffset + index);
    }

    /** Where an offset is in the window, which is moved if necessary; -1 for {@link #BAD}. */
    private int indexOf(int at) {
        if (at != BAD && (at < windowOffset || at > windowOffset + windowLength)) {
            moveWindow(at);
        }
        return at == BAD ? -1 : at - windowOffset;
    }

    /** What may follow a value. */
    private static int after(int depth, int outerDepth) {
        return depth == outerDepth ? NOTHING : COMMA | CLOSER;
    }

    private static byte[] tokens() {
        byte[] tokens = new byte[256];
        "{[tfn-0123456789".chars().forEach(c -> tokens[c] = VALUE);
        tokens['"'] = VALUE | NAME;
        tokens[':'] = COLON;
        tokens[','] = COMMA;
        tokens['}'] = CLOSER;
        tokens[']'] = CLOSER;
        return tokens;
    }

    private static boolean isWhitespace(int c) {
        return c <= ' ' && (c == ' ' || c == '\n' || c == '\t' || c == '\r');
    }

    private int scalar(int at, int first) {
        return switch (first) {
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
        for (int c = peek(at); c >= '0' && c <= '9'; c = peek(at)) {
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

    /** Up to the next quote, backslash or control character, or the end of the text. */
    private int plainText(int from) {
        int stop = plainEnd(window, indexOf(from));
        while (stop == windowLength && windowOffset + stop < text.capacity()) {
            moveWindow(windowOffset + stop);
            stop = plainEnd(window, 0);
        }
        return windowOffset + stop;
    }

    /** The same within the window. Most bytes of a value pass here, eight at a time. */
    private static int plainEnd(byte[] bytes, int from) {
        int index = from;
        while (true) {
            long word = (long) LONGS.get(bytes, index);
            // A byte that is less than what is subtracted borrows into its high bit. The lowest such bit is exact.
            long borrows = ((word ^ (ONES * '"')) - ONES) | ((word ^ (ONES * '\\')) - ONES) | (word - ONES * ' ');
            long stops = borrows & ~word & HIGH_BITS;
            if (stops != 0) {
                return index + (Long.numberOfTrailingZeros(stops) >>> 3);
            }
            index += Long.BYTES;
        }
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
