package io.stele.harness;

/**
 * Sizes a test's search. A run that leaves out the tests tagged {@code slow} searches a little. Every other run
 * searches in full: the profile {@code slow}, a test that is named, and a test in an IDE.
 */
public final class Tier {
    private Tier() {}

    /** The number of seeds, steps or rounds for this run. */
    public static int count(int quick, int full) {
        return "slow".equals(System.getProperty("test.excludedTags")) ? quick : full;
    }
}
