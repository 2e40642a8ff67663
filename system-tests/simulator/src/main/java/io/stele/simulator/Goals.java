package io.stele.simulator;

import java.util.List;
import java.util.stream.Stream;

/** The faults and situations that one kind of run can reach. */
public record Goals(List<Goal> faults, List<Goal> situations) {
    public static Goals of(Sometimes.Scope scope, Stream<? extends Goal> faults) {
        return new Goals(
                faults.map(Goal.class::cast).toList(),
                Stream.of(Sometimes.values())
                        .filter(situation -> situation.isIn(scope))
                        .map(Goal.class::cast)
                        .toList());
    }

    /** The goals that no run has reached. */
    public List<Goal> unreached(Coverage coverage) {
        return Stream.concat(faults.stream(), situations.stream())
                .filter(goal -> coverage.count(goal) == 0)
                .toList();
    }

    /** The goals that no run has reached, although there were enough runs. */
    public List<Goal> missed(Coverage coverage) {
        return unreached(coverage).stream()
                .filter(goal -> coverage.count(Coverage.Total.RUNS) >= goal.rate().requiredFromRuns)
                .toList();
    }
}
