package io.stele.admin.ca;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class OldClientsTest {
    private static final String PRESENT = "a".repeat(64);
    private static final String NEXT = "b".repeat(64);

    @Test
    void shouldNameTheUsersThatLackACertificateOfTheNextCa() {
        Instant now = Instant.ofEpochSecond(1_000);
        Instant later = now.plusSeconds(1);
        List<String> records = List.of(
                OldClients.line(NEXT, later, "moved"),
                OldClients.line(PRESENT, later, "moved"),
                OldClients.line(PRESENT, later, "forgotten"),
                OldClients.line(PRESENT, later, "lapsed"),
                OldClients.line(NEXT, now, "lapsed"),
                OldClients.line(PRESENT, later, "deleted"),
                OldClients.line(PRESENT, now, "expired"),
                "damaged");
        List<String> users = List.of("root", "moved", "forgotten", "lapsed", "expired", "unrecorded");
        assertEquals(
                new OldClients(Set.of("forgotten", "lapsed"), Set.of("unrecorded")),
                OldClients.of(records, users, PRESENT, NEXT, now));
    }
}
