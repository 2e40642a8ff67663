package io.stele.node.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.storage.file.sim.SimDisk;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

final class SetAsideStatesTest {
    private final SimDisk disk = new SimDisk();

    @Test
    void shouldKeepTheFirstAndTheLatestDivergedStateOnAFullDisk() {
        disk.replace("pages", new byte[] {0});
        SetAsideStates states = new SetAsideStates(disk.mount(), false);
        for (byte i = 1; i <= 6; i++) {
            disk.replace("incoming", new byte[] {i});
            states.replacePages("incoming", i <= 4);
        }
        assertFalse(states.reclaim(false));
        assertEquals(
                Map.of(
                        "pages",
                        6,
                        SetAsideStates.FIRST_DIVERGED,
                        0,
                        SetAsideStates.LAST_DIVERGED,
                        3,
                        SetAsideStates.REPLACED,
                        5),
                contents());
        assertTrue(states.reclaim(true));
        assertEquals(Map.of("pages", 6, SetAsideStates.FIRST_DIVERGED, 0, SetAsideStates.LAST_DIVERGED, 3), contents());

        assertTrue(states.hasDiverged());
        disk.lose(SetAsideStates.FIRST_DIVERGED);
        disk.lose(SetAsideStates.LAST_DIVERGED);
        states.reclaim(false);
        assertFalse(states.hasDiverged());
    }

    @Test
    void shouldUndoAReplacementThatACrashInterruptedEarly() {
        disk.replace("pages.outgoing", new byte[] {1});
        assertFalse(new SetAsideStates(disk.mount(), true).hasDiverged());
        assertEquals(Map.of("pages", 1), contents());
    }

    @Test
    void shouldCompleteAReplacementThatACrashInterruptedLate() {
        disk.replace("pages.outgoing", new byte[] {1});
        disk.replace("pages", new byte[] {2});
        assertTrue(new SetAsideStates(disk.mount(), true).hasDiverged());
        assertEquals(Map.of("pages", 2, SetAsideStates.FIRST_DIVERGED, 1), contents());
    }

    private Map<String, Integer> contents() {
        return disk.names().stream().collect(Collectors.toMap(name -> name, name -> (int) disk.bytes(name)[0]));
    }
}
