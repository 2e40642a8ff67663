package io.stele.backup.restore;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.Month;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.TimeZone;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Times as the backup commands print and accept them. Without a zone, a time is in the host's. */
public final class Times {
    private static final DateTimeFormatter FORMAT =
            DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSXXX", Locale.ROOT);

    private static final String WEEKDAY = "(?:(?:MON|TUE|WED|THU|FRI|SAT|SUN),? )?";
    private static final String CLOCK =
            "(?<hour>\\d{1,2}):(?<minute>\\d\\d)(?::(?<second>\\d\\d)(?:[.,](?<fraction>\\d{1,9}))?)?"
                    + "(?: (?<half>[AP]M)\\b)?";

    /** Go prints both an offset and a name. */
    private static final String ZONE =
            " ?(?:(?:UTC|GMT)?(?<offset>[+-]\\d\\d(?::?\\d\\d)?)(?: [A-Z]{3,5}| [+-]\\d{2,4})?|(?<zone>Z|[A-Z]{2,5}))?";

    private static final List<Pattern> FORMS = List.of(
            // RFC 3339, most logs, systemd
            Pattern.compile(WEEKDAY + "(?:(?<year>\\d{4})[-/](?<month>\\d\\d)[-/](?<day>\\d\\d)[T ])?" + CLOCK + ZONE),
            // date in the C locale, git
            Pattern.compile(WEEKDAY + "(?<month>[A-Z]{3}) (?<day>\\d{1,2}) " + CLOCK + ZONE + " (?<year>\\d{4})"),
            Pattern.compile(WEEKDAY + "(?<month>[A-Z]{3}) (?<day>\\d{1,2}) " + CLOCK + " (?<year>\\d{4})" + ZONE),
            // date -R, date in English locales, access logs
            Pattern.compile(WEEKDAY + "(?<day>\\d{1,2})[ /](?<month>[A-Z]{3})[ /](?<year>\\d{4})[ :]" + CLOCK + ZONE));

    private Times() {}

    /** RFC 3339. */
    public static String format(long timeMs) {
        return FORMAT.format(Instant.ofEpochMilli(timeMs).atZone(ZoneId.systemDefault()));
    }

    /**
     * Accepts RFC 3339, the forms that {@code date} and logs print, {@code @SECONDS}, and a time of day for today.
     * Throws {@link IllegalArgumentException}.
     */
    public static long parse(String text) {
        return parse(text, ZoneId.systemDefault());
    }

    static long parse(String text, ZoneId hostZone) {
        String normal = text.strip().toUpperCase(Locale.ROOT).replaceAll("\\s+", " ");
        if (normal.matches("@\\d{1,12}")) {
            return Long.parseLong(normal.substring(1)) * 1000;
        }
        String refusal = "'" + text + "' is not a time such as 2026-03-01T14:05:00Z, '2026-03-01 14:05 +0200' or 14:05";
        try {
            for (Pattern form : FORMS) {
                Matcher match = form.matcher(normal);
                if (match.matches()) {
                    return instant(match, text, hostZone).toEpochMilli();
                }
            }
        } catch (DateTimeException e) {
            throw new IllegalArgumentException(refusal, e);
        }
        throw new IllegalArgumentException(refusal);
    }

    private static Instant instant(Matcher match, String text, ZoneId hostZone) {
        String name = match.group("zone");
        boolean isUtc = name != null && name.matches("Z|UTC?|GMT");
        ZoneId zone = isUtc ? ZoneOffset.UTC : hostZone;
        if (match.group("offset") != null) {
            zone = ZoneOffset.of(match.group("offset"));
        }
        LocalDateTime local = (match.group("day") == null ? LocalDate.now(zone) : date(match)).atTime(clock(match));
        // A name such as CST stands for several zones, so only the host's own names are taken.
        List<Instant> instants = zone.getRules().getValidOffsets(local).stream()
                .map(local::toInstant)
                .filter(instant -> name == null || isUtc || name.equals(abbreviation(hostZone, instant)))
                .toList();
        if (instants.size() != 1) {
            throw new IllegalArgumentException("'" + text + "' is ambiguous in this host's time zone " + hostZone
                    + "; give an offset such as +02:00");
        }
        return instants.get(0);
    }

    private static String abbreviation(ZoneId zone, Instant instant) {
        return TimeZone.getTimeZone(zone)
                .getDisplayName(zone.getRules().isDaylightSavings(instant), TimeZone.SHORT, Locale.US);
    }

    private static LocalDate date(Matcher match) {
        String month = match.group("month");
        int number = Character.isDigit(month.charAt(0))
                ? Integer.parseInt(month)
                : Arrays.stream(Month.values())
                        .filter(each -> each.name().startsWith(month))
                        .mapToInt(Month::getValue)
                        .findFirst()
                        .orElse(0);
        return LocalDate.of(Integer.parseInt(match.group("year")), number, Integer.parseInt(match.group("day")));
    }

    private static LocalTime clock(Matcher match) {
        int hour = Integer.parseInt(match.group("hour"));
        if (match.group("half") != null) {
            if (hour < 1 || hour > 12) {
                throw new DateTimeException("hour " + hour + " with AM or PM");
            }
            hour = hour % 12 + (match.group("half").equals("PM") ? 12 : 0);
        }
        String second = match.group("second");
        String fraction = match.group("fraction");
        return LocalTime.of(
                hour,
                Integer.parseInt(match.group("minute")),
                second == null ? 0 : Integer.parseInt(second),
                fraction == null ? 0 : Integer.parseInt((fraction + "00000000").substring(0, 9)));
    }
}
