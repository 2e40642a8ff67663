package io.stele.admin.migrate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.admin.migrate.ModelTakeOver.Fault;
import io.stele.admin.migrate.ModelTakeOver.Place;
import io.stele.admin.migrate.ModelTakeOver.Strike;
import io.stele.admin.migrate.Roster.Seat;
import io.stele.harness.Tier;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/**
 * Seeded faults at each step of a take-over. Stele never serves beside etcd or without one of its acknowledged writes.
 * The alarm is disarmed after a failure before the point of no return, and never after it. The actions that the command
 * names lead to a Stele that serves.
 */
final class TakeOverModelTest {
    private static final int TRACE_LINES_MAX = 25;

    private final Set<Strike> struck = new HashSet<>();

    @Test
    void shouldEndWithOneClusterAndAllWrites() throws InterruptedException {
        Map<String, String> failures = search(Tier.count(800, 5000), roster -> roster);
        assertTrue(failures.isEmpty(), String.join("\n", failures.values()));
        assertEquals(Place.values().length * Fault.values().length, struck.size(), "each fault at each step");
    }

    @Test
    void shouldFindTheLossOfAGuardThatAsksOnlyOneMember() throws InterruptedException {
        UnaryOperator<Roster> onlyFirst = roster -> new Roster(roster.seats().stream()
                .map(seat -> seat.member().id() == 1 ? seat : new Seat(seat.member(), List.of(), seat.ports(), ""))
                .toList());
        Set<String> broken = search(400, onlyFirst).keySet();
        assertTrue(broken.contains("an acknowledged write is lost"), broken.toString());
    }

    /** For each rule that is broken, the first seed and its trace. */
    private Map<String, String> search(int seedCount, UnaryOperator<Roster> guarded) throws InterruptedException {
        Map<String, String> failures = new LinkedHashMap<>();
        for (long seed = 1; seed <= seedCount; seed++) {
            ModelTakeOver model = new ModelTakeOver(seed, struck, guarded);
            try {
                model.play();
            } catch (AssertionError e) {
                String rule = e.getMessage().split(" ==> ", 2)[0];
                List<String> lines =
                        model.trace.stream().distinct().limit(TRACE_LINES_MAX).toList();
                failures.putIfAbsent(rule, "seed " + seed + ": " + rule + "\n  " + String.join("\n  ", lines));
            }
        }
        return failures;
    }
}
