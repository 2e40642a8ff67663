package io.stele.admin.lifecycle.rules;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.admin.lifecycle.rules.Event.Violation;
import io.stele.admin.lifecycle.rules.ModelCheck.Start;
import io.stele.harness.Tier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the rules of {@code stele cluster} in a model of a release. {@link Steps} names what must never happen. */
class LifecycleModelTest {
    @Test
    @Tag("slow")
    void shouldHoldInEveryOrderForThreeServingPodsAndThreeDisturbances() {
        exhaust(Start.SERVING, 3, 100_000);
    }

    @Test
    void shouldHoldInEveryOrderOfAnInstallationWithOneDisturbance() {
        exhaust(Start.INSTALLING, 1, 5_000);
    }

    @Test
    @Tag("slow")
    void shouldHoldInEveryOrderOfAnInstallationWithTwoDisturbances() {
        exhaust(Start.INSTALLING, 2, 300_000);
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void shouldHoldInLongSequencesFromSeeds(int podCount) {
        walk(podCount, null, Integer.getInteger("stele.lifecycle.seeds", Tier.count(100, 1_000)));
    }

    @ParameterizedTest
    @EnumSource(OldFault.class)
    @Tag("slow")
    void shouldFindTheFaultsOfEarlierReleases(OldFault fault) {
        Executable search = fault == OldFault.SHRINK_RACES_INVITATIONS
                ? () -> new ModelCheck(3, fault).exhaust(Start.INSTALLING, 2) // too rare for a random order
                : () -> walk(fault == OldFault.COMMIT_INDEX_DECIDES ? 5 : 3, fault, 20_000);
        String found = assertThrows(Violation.class, search).getMessage();
        boolean isExpected = switch (fault) {
            case ROLLBACK_REPEATS_BOOTSTRAP, ALWAYS_STAYS, BOOTSTRAP_JOB_IS_RETRIED, PERMIT_OUTLIVES_BOOTSTRAP ->
                found.startsWith(Steps.UNMEANT);
            case FILE_FORCES_UNCHECKED ->
                found.startsWith(Steps.UNMEANT)
                        || found.startsWith(Steps.BESIDE_ANOTHER)
                        || found.startsWith(Steps.UNSEEN)
                        || found.startsWith(Steps.FEWER_WRITES);
            case REFUSED_IS_EMPTY -> found.startsWith(Steps.UNSEEN);
            case COMMIT_INDEX_DECIDES -> found.startsWith(Steps.FEWER_WRITES);
            case PAGES_ARE_NO_DATA -> found.startsWith(Steps.BESIDE_ANOTHER);
            case COPY_RESUMES -> found.startsWith(Steps.COPY_RAN);
            case OPEN_PORT_IS_A_MEMBER -> found.startsWith(Steps.NO_RETURN);
            case RESTARTS_UNCHECKED, STOPS_RACE -> found.startsWith(Steps.STOPPED_NEEDED);
            case HOOK_HIDES_FAILURE, SHRINK_RACES_INVITATIONS -> found.startsWith(Steps.HOOK_LIED);
            case SURVIVOR_KEEPS_RUNNING -> found.startsWith(Steps.LEFT_OUT);
        };
        assertTrue(isExpected, found);
    }

    /** The lower bound keeps a change to the model from emptying the search unnoticed. */
    private static void exhaust(Start start, int disturbanceCount, int stateCountMin) {
        int stateCount = new ModelCheck(3, null).exhaust(start, disturbanceCount);
        assertTrue(stateCount >= stateCountMin, "only " + stateCount + " states");
    }

    private static void walk(int podCount, OldFault fault, int seedCount) {
        ModelCheck check = new ModelCheck(podCount, fault);
        for (int seed = 0; seed < seedCount; seed++) {
            check.walk(seed, 15);
        }
    }
}
