package io.stele.node.read;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stele.node.queue.Account;
import io.stele.node.queue.Accounts;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReplyTurnsTest {
    private final Accounts accounts = new Accounts(0);
    private final Account heavy = accounts.ofUser("heavy");
    private final Account light = accounts.ofUser("light");
    private final ReplyTurns<String> turns = new ReplyTurns<>();

    private List<String> cycle(int countMax) {
        List<String> visited = new ArrayList<>();
        turns.beginCycle();
        for (String turn = turns.next(); turn != null; turn = visited.size() < countMax ? turns.next() : null) {
            visited.add(turn);
        }
        return visited;
    }

    @Test
    void shouldGiveEachAccountTheSameNumberOfSlicesWhenTimeIsShort() {
        List.of("a", "b", "c").forEach(turn -> turns.add(heavy, turn));
        turns.add(light, "x");

        List<String> visited = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
            visited.addAll(cycle(1));
        }

        assertEquals(List.of("x", "a", "x", "b", "x", "c"), visited);
    }

    @Test
    void shouldVisitEachTurnOnceWhenThereIsTime() {
        List.of("a", "b", "c").forEach(turn -> turns.add(heavy, turn));
        turns.add(light, "x");
        assertEquals(List.of("x", "a", "b", "c"), cycle(100));

        turns.remove(light, "x");
        turns.moveToFront(heavy, "c");
        assertEquals(List.of("c", "a", "b"), cycle(100));
    }
}
