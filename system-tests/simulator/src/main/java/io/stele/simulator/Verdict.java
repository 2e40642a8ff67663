package io.stele.simulator;

/**
 * The result of a run.
 *
 * @param violation the failed check; null if there is none
 * @param traceHash a hash of all events, equal for every run of the same seed
 */
public record Verdict(String name, Violation violation, long traceHash, Coverage coverage) {
    public boolean passed() {
        return violation == null;
    }
}
