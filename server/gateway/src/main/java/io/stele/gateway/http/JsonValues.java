package io.stele.gateway.http;

import com.google.protobuf.InvalidProtocolBufferException;
import java.util.Locale;

/**
 * Splits a text into consecutive JSON values, and reports syntax errors with the texts of Go's parser, as etcd does. It
 * is not recursive, so deep nesting cannot overflow the stack.
 */
final class JsonValues {
    private static final String END = "unexpected EOF";

    private final String text;
    private final StringBuilder open = new StringBuilder();
    private int position;
    private int count;

    JsonValues(String text) {
        this.text = text;
    }

    /** The values read so far, nested ones included. */
    int count() {
        return count;
    }

    /** Whether anything but whitespace remains. */
    boolean hasNext() {
        skipSpaces();
        return position < text.length();
    }

    /** The next value, without surrounding whitespace. Throws if there is none. */
    String nextValue() throws InvalidProtocolBufferException {
        next();
        int start = position;
        do {
            value();
        } while (!open.isEmpty());
        return text.substring(start, position);
    }

    /** Reads a scalar or the opening of an object or array, and any closing brackets that follow. */
    private void value() throws InvalidProtocolBufferException {
        char first = next();
        count++;
        if (first == '{' || first == '[') {
            open.append(first);
            position++;
            if (next() != closing()) {
                name();
                return;
            }
        } else {
            scalar(first);
        }
        while (!open.isEmpty() && next() == closing()) {
            open.setLength(open.length() - 1);
            position++;
        }
        if (!open.isEmpty()) {
            expect(',', isInObject() ? "after object key:value pair" : "after array element");
            name();
        }
    }

    private boolean isInObject() {
        return open.charAt(open.length() - 1) == '{';
    }

    private char closing() {
        return isInObject() ? '}' : ']';
    }

    /** Reads an object member's name and its colon. */
    private void name() throws InvalidProtocolBufferException {
        if (isInObject()) {
            expect('"', "looking for beginning of object key string");
            string();
            expect(':', "after object key");
        }
    }

    private void scalar(char first) throws InvalidProtocolBufferException {
        switch (first) {
            case '"' -> {
                position++;
                string();
            }
            case 't' -> literal("true");
            case 'f' -> literal("false");
            case 'n' -> literal("null");
            default -> {
                if (first != '-' && !isDigit(first)) {
                    throw invalid("looking for beginning of value");
                }
                number();
            }
        }
    }

    private void literal(String word) throws InvalidProtocolBufferException {
        for (int i = 0; i < word.length(); i++) {
            if (current() != word.charAt(i)) {
                throw invalid("in literal " + word + " (expecting '" + word.charAt(i) + "')");
            }
            position++;
        }
    }

    private void number() throws InvalidProtocolBufferException {
        skip("-");
        if (!skip("0")) {
            digits("in numeric literal");
        }
        if (skip(".")) {
            digits("after decimal point in numeric literal");
        }
        if (skip("eE")) {
            skip("+-");
            digits("in exponent of numeric literal");
        }
    }

    private void digits(String where) throws InvalidProtocolBufferException {
        if (!isDigit(current())) {
            throw invalid(where);
        }
        while (position < text.length() && isDigit(text.charAt(position))) {
            position++;
        }
    }

    /** Reads a string after its opening quote. */
    private void string() throws InvalidProtocolBufferException {
        for (char c = current(); c != '"'; c = current()) {
            if (c < ' ') {
                throw invalid("in string literal");
            }
            position++;
            if (c == '\\') {
                escaped();
            }
        }
        position++;
    }

    private void escaped() throws InvalidProtocolBufferException {
        if ("bfnrtu\\/\"".indexOf(current()) < 0) {
            throw invalid("in string escape code");
        }
        int end = position + (current() == 'u' ? 5 : 1);
        for (position++; position < end; position++) {
            if ("0123456789abcdefABCDEF".indexOf(current()) < 0) {
                throw invalid("in \\u hexadecimal character escape");
            }
        }
    }

    private void expect(char expected, String where) throws InvalidProtocolBufferException {
        if (next() != expected) {
            throw invalid(where);
        }
        position++;
    }

    /** Skips the current character if it is one of these. */
    private boolean skip(String some) {
        boolean isHere = position < text.length() && some.indexOf(text.charAt(position)) >= 0;
        position += isHere ? 1 : 0;
        return isHere;
    }

    /** The next character after any whitespace. */
    private char next() throws InvalidProtocolBufferException {
        skipSpaces();
        return current();
    }

    private void skipSpaces() {
        while (skip(" \t\r\n")) {}
    }

    private char current() throws InvalidProtocolBufferException {
        if (position == text.length()) {
            throw new InvalidProtocolBufferException(END);
        }
        return text.charAt(position);
    }

    private static boolean isDigit(char c) {
        return '0' <= c && c <= '9';
    }

    private InvalidProtocolBufferException invalid(String where) {
        int c = text.codePointAt(position);
        String shown = switch (c) {
            case '\'', '\\' -> "\\" + (char) c;
            case '\n' -> "\\n";
            case '\r' -> "\\r";
            case '\t' -> "\\t";
            default -> c < ' ' ? String.format(Locale.ROOT, "\\x%02x", c) : Character.toString(c);
        };
        return new InvalidProtocolBufferException("invalid character '" + shown + "' " + where);
    }
}
