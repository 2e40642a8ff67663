package io.stele.protocol;

import java.util.HexFormat;
import java.util.List;

/**
 * A span that others continue: the content of the {@code traceparent} header of W3C Trace Context.
 *
 * @param state the unparsed {@code tracestate} header that came with it, or empty
 */
public record TraceParent(long traceIdHigh, long traceIdLow, long spanId, boolean isSampled, String state) {
    public static final String HEADER = "traceparent";
    public static final String STATE_HEADER = "tracestate";

    /** The length that the standard asks a receiver to pass on. */
    private static final int STATE_LENGTH_MAX = 512;

    /** Version, trace ID, span ID and flags. */
    private static final String LAYOUT = "vv-hhhhhhhhhhhhhhhhllllllllllllllll-ssssssssssssssss-ff";

    public TraceParent(long traceIdHigh, long traceIdLow, long spanId, boolean isSampled) {
        this(traceIdHigh, traceIdLow, spanId, isSampled, "");
    }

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

    /** Likewise with the values of the {@code tracestate} header. Its last entries are dropped if it is too long. */
    public static TraceParent parse(CharSequence header, List<? extends CharSequence> states) {
        TraceParent parent = parse(header);
        if (parent == null || states.isEmpty()) {
            return parent;
        }
        String state = String.join(",", states);
        if (state.length() > STATE_LENGTH_MAX) {
            state = state.substring(0, Math.max(0, state.lastIndexOf(',', STATE_LENGTH_MAX)));
        }
        return new TraceParent(parent.traceIdHigh, parent.traceIdLow, parent.spanId, parent.isSampled, state);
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
                && isSampled == that.isSampled
                && state.equals(that.state);
    }

    @Override
    public int hashCode() {
        return Long.hashCode(spanId);
    }

    private static long field(CharSequence header, char letter) {
        return HexFormat.fromHexDigitsToLong(header, LAYOUT.indexOf(letter), LAYOUT.lastIndexOf(letter) + 1);
    }
}
