package io.stele.backup.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import java.time.ZoneId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TimesTest {
    private static final ZoneId BERLIN = ZoneId.of("Europe/Berlin");

    @ParameterizedTest
    @ValueSource(
            strings = {
                "2026-07-01T12:05:00Z",
                "2026-07-01t12:05z",
                "2026-07-01 14:05",
                "2026-07-01 12:05:00 UTC",
                "2026-07-01 12:05 GMT",
                "2026-07-01 14:05:00 +02:00",
                "2026-07-01 14:05:00+02",
                "2026-07-01 07:05:00 -0500",
                "2026-07-01T14:05:00.000+0200",
                "2026-07-01T14:05:00,000000000+02:00",
                "2026-07-01 14:05:00 UTC+02:00",
                "2026/07/01 14:05:00",
                "2026-07-01 08:05:00.000 -0400 EDT",
                "Wed 2026-07-01 14:05:00 CEST",
                "Wed Jul  1 12:05:00 UTC 2026",
                "Wed Jul  1 02:05:00 PM CEST 2026",
                "Wed Jul  1 09:05:00 -03 2026",
                "Wed Jul 1 14:05:00 2026 +0200",
                "Wed, 01 Jul 2026 14:05:00 +0200",
                "Wed 01 Jul 2026 12:05:00 PM UTC",
                "01/Jul/2026:14:05:00 +0200",
                "@1782907500"
            })
    void shouldReadTimesAsLogsAndDatePrintThem(String text) {
        assertEquals(Instant.parse("2026-07-01T12:05:00Z"), Instant.ofEpochMilli(Times.parse(text, BERLIN)));
    }

    @Test
    void shouldTellTheRepeatedHourApartByTheZonesName() {
        assertEquals(
                3_600_000, Times.parse("2026-10-25 02:30 CET", BERLIN) - Times.parse("2026-10-25 02:30 CEST", BERLIN));
    }

    @Test
    void shouldReadWhatItPrints() {
        assertEquals(1_782_907_500_123L, Times.parse(Times.format(1_782_907_500_123L)));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "yesterday",
                "25:00",
                "13:00 PM",
                "2026-02-30 10:00",
                "Foo 1 10:00 2026",
                "2026-07-01 14:05 +25:00",
                "2026-07-01 14:05 CST",
                "2026-10-25 02:30",
                "2026-03-29 02:30"
            })
    void shouldRefuseWhatIsNotOneInstant(String text) {
        String message = assertThrows(IllegalArgumentException.class, () -> Times.parse(text, BERLIN))
                .getMessage();
        assertTrue(message.startsWith("'" + text + "' is "), message);
    }
}
