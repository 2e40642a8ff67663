package io.stele.protocol;

/** Makes text from a peer or a file safe to put into a log line or an error message. */
public final class PrintableText {
    private static final int LENGTH_MAX = 600;

    private PrintableText() {}

    /** One line of bounded length. */
    public static String of(String text) {
        String bounded = text.length() > LENGTH_MAX ? text.substring(0, LENGTH_MAX) + "..." : text;
        return bounded.replaceAll("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]", "?");
    }
}
