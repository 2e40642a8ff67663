package io.stele.perf.report;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** One side of a comparison: its runs, in the order of their latency, and what the report calls it. */
record Contender(String name, List<Summary> runs) {
    /** The server's name, with its protocol if the two differ, or else with its role if the names are the same. */
    static Contender of(List<Summary> runs, String role, Summary other) {
        Summary run = runs.get(0);
        if (!protocol(run).equals(protocol(other))) {
            return new Contender(run.server() + protocol(run), runs);
        }
        return new Contender(run.server() + (run.server().equals(other.server()) ? " (" + role + ")" : ""), runs);
    }

    /** Such as " over gRPC". Empty if the report does not name its client. */
    static String protocol(Summary run) {
        return switch (run.options().getOrDefault("target", "")) {
            case "etcd" -> " over gRPC";
            case "stele" -> " over the native protocol";
            case "stele-buffer" -> " over the native protocol's buffer API";
            default -> "";
        };
    }

    Summary middle() {
        return runs.get(runs.size() / 2);
    }

    /** The conditions that its runs had to meet. Old reports have none. */
    Stream<Verdict.Check> checks() {
        return runs.stream().flatMap(run -> Stream.ofNullable(run.verdict())).flatMap(each -> each.checks().stream());
    }

    /** A condition is met only if every run met it. */
    Optional<Verdict.Check> check(String condition) {
        return checks().filter(check -> check.condition().equals(condition))
                .min(Comparator.comparingInt(check -> check.holds() ? 2 : check.undecided() ? 1 : 0));
    }

    boolean misses(String condition) {
        return checks().anyMatch(check -> check.condition().equals(condition) && check.status() == Verdict.Status.FAIL);
    }

    Optional<String> invalid() {
        return runs.stream()
                .flatMap(run -> run.invalid().stream())
                .findFirst()
                .map(reason -> "Some figures of " + name + " are not valid: " + reason);
    }
}
