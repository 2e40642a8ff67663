package io.stele.server.node.identity;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.server.node.identity.PeerAdmission.Rule;
import java.util.EnumSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Searches every order of events within the bounds of each {@link Scenario}, for a broken {@link Property}. */
final class IdentityModelTest {
    @ParameterizedTest
    @EnumSource(names = {"ANY_TWO_FAULTS", "OLD_IMAGES", "ANY_TWO_FAULTS_IN_A_BOOTSTRAP"})
    void shouldKeepAllPropertiesAfterOneFault(Scenario scenario) {
        assertTrue(new Search(scenario, null, PeerAdmission.RULES).exhaust(1));
    }

    @Tag("slow")
    @ParameterizedTest
    @EnumSource
    void shouldKeepAllProperties(Scenario scenario) {
        assertTrue(new Search(scenario, null, PeerAdmission.RULES).exhaust(scenario.faultCount));
    }

    @Tag("slow")
    @ParameterizedTest
    @EnumSource
    void shouldFindEachFlaw(Flaw flaw) {
        Search search = new Search(flaw.scenario, flaw, PeerAdmission.RULES);
        assertThrows(Search.Violation.class, () -> search.exhaust(flaw.scenario.faultCount));
    }

    /** The rules that are left out here serve progress. */
    @Tag("slow")
    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.EXCLUDE,
            names = {"REMOVED_CANDIDATE", "REMOVED_PEER", "NO_SPACE", "NEW_ORIGIN", "UNANSWERED", "FORKED_LOG"})
    void shouldFindEachMissingRuleOfAdmission(Rule rule) {
        Scenario scenario = switch (rule) {
            case FOREIGN_PEER, UNRECORDED_VOTE, OUTDATED_HANDSHAKE -> Scenario.LATE_MESSAGES;
            case POSSIBLE_COPY -> Scenario.LOST_DISKS;
            case CONTRADICTING_LOG -> Scenario.BROKEN_ASSUMPTIONS;
            default -> Scenario.BOOTSTRAPS_FROM_A_BACKUP;
        };
        Search search = new Search(scenario, null, new PeerAdmission(EnumSet.complementOf(EnumSet.of(rule))));
        assertThrows(Search.Violation.class, () -> search.exhaust(scenario.faultCount));
    }
}
