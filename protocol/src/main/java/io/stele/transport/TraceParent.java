package io.stele.transport;

import java.util.HexFormat;

/** A span that others continue: the content of the {@code traceparent} header of W3C Trace Context. */
public record TraceParent(long traceIdHigh, long traceIdLow, long spanId, boolean isSampled) {
    public static final String HEADER = "traceparent";

    /** Version, trace ID, span ID and flags. */
    private static final String LAYOUT = "vv-hhhhhhhhhhhhhhhhllllllllllllllll-ssssssssssssssss-ff";

    /** Returns null if one of the two IDs is zero, which stands for no span. */
    public static TraceParent of(long traceIdHigh, long traceIdLow, long spanId, boolean isSampled) {
        boolean isValid = (traceIdHigh | traceIdLow) != 0 && spanId != 0;
        return isValid ? new TraceParent(traceIdHigh, traceIdLow, spanId, isSampled) : null;
    }

    /** Returns null if the header is null or invalid. The standard asks a receiver to ignore such a header. */
    public static TraceParent parse(CharSequence header) {
        if (header == null || header.length() < LAYOUT.length()) {
            return null;
        }
        for (int i = 0; i < LAYOUT.length(); i++) {
            char c = header.charAt(i);
            boolean isDigit = (c >= '0' && c <= '9') || (c >= 'a' && c <= 'f');
            if (LAYOUT.charAt(i) == '-' ? c != '-' : !isDigit) {
                return null;
            }
        }
        long version = field(header, 'v');
        boolean hasValidEnd =
                header.length() == LAYOUT.length() || (version > 0 && header.charAt(LAYOUT.length()) == '-');
        if (version == 0xFF || !hasValidEnd) { // later versions may add fields
            return null;
        }
        return of(field(header, 'h'), field(header, 'l'), field(header, 's'), (field(header, 'f') & 1) != 0);
    }

    public String traceIdHex() {
        return HexFormat.of().toHexDigits(traceIdHigh) + HexFormat.of().toHexDigits(traceIdLow);
    }

    public String spanIdHex() {
        return HexFormat.of().toHexDigits(spanId);
    }

    /** The header's value. */
    @Override
    public String toString() {
        return "00-" + traceIdHex() + "-" + spanIdHex() + (isSampled ? "-01" : "-00");
    }

    /** Written out, because linking the generated methods of a process's first record delays a request. */
    @Override
    public boolean equals(Object other) {
        return other instanceof TraceParent that
                && spanId == that.spanId
                && traceIdLow == that.traceIdLow
                && traceIdHigh == that.traceIdHigh
                && isSampled == that.isSampled;
    }

    @Override
    public int hashCode() {
        return Long.hashCode(spanId);
    }

    private static long field(CharSequence header, char letter) {
        return HexFormat.fromHexDigitsToLong(header, LAYOUT.indexOf(letter), LAYOUT.lastIndexOf(letter) + 1);
    }
}
