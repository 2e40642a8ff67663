package io.stele.backup.restore;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/** Times as the backup commands print and accept them: RFC 3339, in the host's time zone unless one is given. */
public final class Times {
    private static final DateTimeFormatter FORMAT =
            DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSXXX", Locale.ROOT);

    private Times() {}

    public static String format(long timeMs) {
        return FORMAT.format(Instant.ofEpochMilli(timeMs).atZone(ZoneId.systemDefault()));
    }

    /** Also accepts a space for the T, and a time of day alone for today. Throws {@link IllegalArgumentException}. */
    public static long parse(String text) {
        String normal = text.strip().toUpperCase(Locale.ROOT).replaceFirst(" ", "T");
        ZoneId zone = ZoneId.systemDefault();
        try {
            if (normal.matches(".*T.*([+-]\\d\\d:\\d\\d|Z)")) {
                return OffsetDateTime.parse(normal).toInstant().toEpochMilli();
            }
            LocalDateTime local = normal.contains("T")
                    ? LocalDateTime.parse(normal)
                    : LocalTime.parse(normal).atDate(LocalDate.now(zone));
            if (zone.getRules().getValidOffsets(local).size() != 1) {
                throw new IllegalArgumentException(
                        "'" + text + "' is ambiguous in " + zone + "; add an offset such as +02:00");
            }
            return local.atZone(zone).toInstant().toEpochMilli();
        } catch (DateTimeException | ArithmeticException e) {
            throw new IllegalArgumentException(
                    "'" + text + "' is not a time such as 2026-03-01T14:05:00Z, '2026-03-01 14:05' or 14:05", e);
        }
    }
}
