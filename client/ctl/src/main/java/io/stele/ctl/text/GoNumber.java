package io.stele.ctl.text;

import io.stele.protocol.GoDuration;
import io.stele.protocol.GoLiteral;

/**
 * Parses and formats numbers, booleans and durations as Go does, because etcdctl's users and their scripts rely on
 * that. Invalid text throws IllegalArgumentException with Go's error text.
 */
public final class GoNumber {
    private GoNumber() {}

    /** See {@link GoLiteral#parseLong}. */
    public static long parseLong(String text, int radix) {
        try {
            return GoLiteral.parseLong(text, radix);
        } catch (NumberFormatException e) {
            throw invalid("ParseInt", text, "invalid syntax");
        } catch (ArithmeticException e) {
            throw invalid("ParseInt", text, "value out of range");
        }
    }

    public static boolean parseBoolean(String text) {
        return GoLiteral.parseBoolean(text).orElseThrow(() -> invalid("ParseBool", text, "invalid syntax"));
    }

    private static IllegalArgumentException invalid(String function, String text, String reason) {
        return new IllegalArgumentException("strconv." + function + ": parsing " + GoQuote.quote(text) + ": " + reason);
    }

    /** Nanoseconds of "1m30s", "1.5h", "300ms", "0". */
    public static long parseDurationNs(String octets) {
        return GoDuration.parseSignedNs(Octets.text(octets), text -> GoQuote.quote(Octets.utf8(text)));
    }

    /** "1.778401ms", "5.0003s", "1m30s": as Go prints a duration. */
    public static String formatDuration(long ns) {
        if (ns < 0) {
            return "-" + formatDuration(-ns);
        }
        if (ns < 1_000_000_000L) {
            return ns == 0
                    ? "0s"
                    : ns < 1_000
                            ? ns + "ns"
                            : ns < 1_000_000 ? decimal(ns, 3) + "\u00c2\u00b5s" : decimal(ns, 6) + "ms";
        }
        long minutes = ns / 60_000_000_000L;
        String seconds = decimal(ns % 60_000_000_000L, 9) + "s";
        if (minutes == 0) {
            return seconds;
        }
        return minutes < 60 ? minutes + "m" + seconds : minutes / 60 + "h" + minutes % 60 + "m" + seconds;
    }

    private static String decimal(long value, int places) {
        long scale = 1;
        for (int i = 0; i < places; i++) {
            scale *= 10;
        }
        String fraction = String.valueOf(scale + value % scale).substring(1);
        int end = fraction.length();
        while (end > 0 && fraction.charAt(end - 1) == '0') {
            end--;
        }
        return end == 0 ? String.valueOf(value / scale) : value / scale + "." + fraction.substring(0, end);
    }

    /** Formats a size in powers of 1,000, such as "25 kB", with one decimal below ten. */
    public static String formatBytes(long bytes) {
        if (bytes < 10) {
            return bytes + " B";
        }
        String[] units = {"B", "kB", "MB", "GB", "TB", "PB", "EB"};
        int unit = 0;
        double value = bytes;
        while (value >= 1000 && unit < units.length - 1) {
            value /= 1000;
            unit++;
        }
        long tenths = (long) Math.floor(value * 10 + 0.5);
        return (tenths < 100 ? tenths / 10 + "." + tenths % 10 : String.valueOf((long) Math.rint(tenths / 10.0))) + " "
                + units[unit];
    }

    public static String hex16(long value) {
        StringBuilder out = new StringBuilder(16);
        GoQuote.hex(out, value, 16);
        return out.toString();
    }
}
