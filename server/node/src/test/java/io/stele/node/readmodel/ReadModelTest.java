package io.stele.node.readmodel;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.node.readmodel.Proofs.Proof;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Searches every order of events within each {@link Scenario}, for a stale read without a heartbeat round. */
@Tag("slow")
final class ReadModelTest {
    @ParameterizedTest
    @EnumSource
    void shouldLetNoStaleReadStand(Scenario scenario) {
        Search search = new Search(scenario, null);
        List<View> views = search.views();
        for (Flaw.Rule rule : Flaw.Rule.values()) {
            List<Proof> proofs = proofs(rule, scenario, null, views);
            assertEquals(Optional.empty(), search.staleRead(proofs), "among " + search.stateCount() + " states");
            assertTrue(
                    proofs.stream().anyMatch(proof -> proof.readIndex() > 1),
                    "a rule that refuses every read would be safe too");
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldFindAStaleReadForEachFlaw(Flaw flaw) {
        Search search = new Search(flaw.scenario, flaw);
        assertTrue(search.staleRead(proofs(flaw.rule, flaw.scenario, flaw, search.views()))
                .isPresent());
    }

    private static List<Proof> proofs(Flaw.Rule rule, Scenario scenario, Flaw flaw, List<View> views) {
        return switch (rule) {
            case CLIENT -> Proofs.ofClients(scenario, flaw, views);
            case FOLLOWER -> Proofs.ofFollowers(scenario, flaw, views);
        };
    }
}
