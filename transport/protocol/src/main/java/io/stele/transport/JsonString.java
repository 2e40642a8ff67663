package io.stele.transport;

import java.util.HexFormat;

/** Writes text as a JSON string, with the escapes that etcd's encoders choose. */
public final class JsonString {
    private JsonString() {}

    /** Escapes only what JSON requires. */
    public static String quoted(String text) {
        return quote(text, false);
    }

    /** As Go's {@code encoding/json}, which also escapes the characters that could end an HTML script. */
    public static String quotedForHtml(String text) {
        return quote(text, true);
    }

    private static String quote(String text, boolean isForHtml) {
        StringBuilder out = new StringBuilder(text.length() + 2).append('"');
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            switch (c) {
                case '"', '\\' -> out.append('\\').append(c);
                case '\n' -> out.append("\\n");
                case '\r' -> out.append("\\r");
                case '\t' -> out.append("\\t");
                case '\b' -> out.append("\\b");
                case '\f' -> out.append("\\f");
                default -> {
                    if (c < ' ' || (isForHtml && endsScript(c))) {
                        out.append("\\u").append(HexFormat.of().toHexDigits(c));
                    } else {
                        out.append(c);
                    }
                }
            }
        }
        return out.append('"').toString();
    }

    private static boolean endsScript(char c) {
        return c == '<' || c == '>' || c == '&' || c == 0x2028 || c == 0x2029;
    }
}
