package io.stele.node.recovery.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Searches every order of events within the bounds of each {@link Scenario}, for a broken {@link Property}. */
final class IdentityModelTest {
    @ParameterizedTest
    @EnumSource(names = {"ANY_TWO_FAULTS", "OLD_IMAGES", "ANY_TWO_FAULTS_IN_A_BOOTSTRAP"})
    void shouldKeepAllPropertiesAfterOneFault(Scenario scenario) {
        assertTrue(new Search(scenario, null).exhaust(1));
    }

    @Tag("slow")
    @ParameterizedTest
    @EnumSource(
            names = {
                "BOOTSTRAPS_FROM_A_BACKUP",
                "LOST_DISKS",
                "RECOVERIES",
                "GROWTH",
                "REPLACEMENT",
                "KEPT_MEMBERS",
                "FOLLOWING_AGAIN"
            })
    void shouldKeepAllPropertiesInSmallScenarios(Scenario scenario) {
        assertTrue(new Search(scenario, null).exhaust(scenario.faultCount));
    }

    @Tag("slow")
    @Tag("long")
    @ParameterizedTest
    @EnumSource
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void shouldKeepAllProperties(Scenario scenario) {
        boolean hasServed = new Search(scenario, null).exhaust(scenario.faultCount);
        assertEquals(scenario != Scenario.COPY_WITH_A_NEW_VOTER, hasServed);
    }

    @Tag("slow")
    @Tag("long")
    @ParameterizedTest
    @EnumSource
    void shouldFindEachFlaw(Flaw flaw) {
        Search search = new Search(flaw.scenario, flaw);
        assertThrows(Search.Violation.class, () -> search.exhaust(flaw.scenario.faultCount));
    }

    /** Release 0.7.0 ignored the members that its list lacked. */
    @Tag("slow")
    @Test
    void shouldFindThatAnOldImageServesAloneIfUnlistedMembersAreIgnored() {
        assertEquals(Property.REACHED_MEMBER_STOPS_SERVING, violation(Scenario.GROWTH, false));
    }

    @Tag("slow")
    @Test
    void shouldFindThatAnAbsentMemberCannotVoteIfUnlistedMembersAreIgnored() {
        assertEquals(Property.INTACT_MAJORITY_SERVES, violation(Scenario.REPLACEMENT, true));
    }

    /** These three are the faults of release 0.8.0. */
    @ParameterizedTest
    @CsvSource({
        "COPY_GROWS, COPY_LEAVES_ORIGINAL_ALONE",
        "STOPS_IF_A_LIST_LACKS_IT, ONLY_REMOVED_MEMBERS_STOP",
        "RECOVERY_EXPECTS_AN_ELECTION, NAMED_COMMAND_WORKS"
    })
    void shouldFindWhatAMemberDidWithoutProof(Flaw flaw, Property property) {
        Search search = new Search(flaw.scenario, flaw);
        assertEquals(property, assertThrows(Search.Violation.class, () -> search.exhaust(1)).property);
    }

    @Test
    void shouldGrowACopyThatHasItsOwnUrl() {
        Search search = new Search(Scenario.GROWING_COPY, null);
        search.exhaust(0);
        assertTrue(search.hasMadeAllChanges());
    }

    private static Property violation(Scenario scenario, boolean checksProgress) {
        Search search = new Search(scenario, Flaw.IGNORES_UNLISTED_MEMBERS, checksProgress);
        return assertThrows(Search.Violation.class, () -> search.exhaust(scenario.faultCount)).property;
    }
}
