package io.stele.perf.cli;

import io.stele.perf.dev.crash.ClusterCrashLoop;
import io.stele.perf.process.MemberHosts;
import io.stele.perf.process.ScratchDirectory;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code stele-bench crash}: kill -9 under load, restart, check every acknowledged write; many times. */
@Command(
        name = "crash",
        description =
                "Kills a node under load with SIGKILL, restarts it and checks every acknowledged write, repeatedly.")
final class CrashCommand extends ConsoleCommand {
    @Option(names = "--rounds", description = "Number of faults. Default: ${DEFAULT-VALUE}")
    private int rounds = 200;

    @Option(
            names = "--seed",
            description = "Random seed for keys, sizes and timing. Default: taken from the clock and printed")
    private long seed = System.nanoTime();

    @Option(
            names = "--checkpoint-bytes",
            description = "The node's checkpoint interval; keep it small so that kills hit checkpoints.")
    private long checkpointBytes = 4 * 1024 * 1024;

    @Option(names = "--members", description = "Cluster size; faults hit the leader. Default: ${DEFAULT-VALUE}")
    private int members = 3;

    @Option(
            names = "--faults",
            split = ",",
            description = "With --members: faults to apply in rotation, from ${COMPLETION-CANDIDATES}")
    private List<ClusterCrashLoop.Fault> faults = List.of(ClusterCrashLoop.Fault.KILL);

    @Option(
            names = "--rest",
            paramLabel = "TIME",
            description = "With --members: extra pause between faults. Default: none")
    private Duration rest = Duration.ZERO;

    @Option(names = "--flag", description = "With --members: an extra server flag, such as --election-timeout=300")
    private List<String> serverFlags = List.of();

    @Option(
            names = "--namespaces",
            description = "Prefix of the network namespaces for CUT faults; see system-tests/scripts/partitions.")
    private String namespaces;

    @Override
    public Integer call() throws IOException, InterruptedException {
        List<String> flags = List.of("--checkpoint-bytes=" + checkpointBytes, "--wal-segment-bytes=" + 4 * 1024 * 1024);
        try (ScratchDirectory directory = new ScratchDirectory("stele-crash")) {
            print("crash loop in " + directory.path() + ", seed " + seed);
            return runCluster(directory, flags);
        }
    }

    private int runCluster(ScratchDirectory directory, List<String> commonFlags)
            throws IOException, InterruptedException {
        List<String> flags = new ArrayList<>(commonFlags);
        flags.addAll(serverFlags);
        MemberHosts hosts = new MemberHosts(namespaces);
        ClusterCrashLoop loop = new ClusterCrashLoop(directory.path(), hosts, members, seed, flags, this::print);
        List<String> violations = loop.run(rounds, faults, rest);
        violations.stream().limit(20).forEach(violation -> print("VIOLATION " + violation));
        print(loop.faultCount() + " faults of " + faults + ", " + loop.acknowledgedCount()
                + " acknowledged writes, "
                + loop.readCount() + " reads, " + violations.size() + " violations; no write for ms: median "
                + loop.gapMs(0.5) + ", p90 " + loop.gapMs(0.9) + ", p99 " + loop.gapMs(0.99) + ", max "
                + loop.gapMs(1));
        if (!violations.isEmpty()) {
            return 1;
        }
        directory.onPassed();
        return 0;
    }
}
