package io.stele.simulator.planted;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stele.simulator.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Searches runs with a planted bug for a violation of the check that is meant to find it. */
final class Search {
    private Search() {}

    /**
     * Takes runs until one violates an expected check. A run ends at its first violation, so a violation of another
     * check proves nothing about the expected one, and the search continues.
     *
     * @param checks what the violation's message starts with: a check's name, optionally followed by more text
     */
    static void assertFound(String bug, List<String> checks, Stream<Verdict> runs) {
        List<String> others = new ArrayList<>();
        boolean isFound = runs.filter(verdict -> !verdict.passed()).anyMatch(verdict -> {
            others.add(verdict.violation().check());
            return checks.stream().anyMatch(verdict.violation().getMessage()::startsWith);
        });
        assertTrue(isFound, "'" + bug + "' was not found by " + checks + "; other violations: " + others);
    }
}
