package io.stele.admin.cli;

import io.stele.admin.lifecycle.rules.RecoveryReport;
import io.stele.admin.lifecycle.rules.RecoveryRequest;
import io.stele.admin.lifecycle.rules.RecoveryRule;
import io.stele.admin.lifecycle.rules.Survey;
import io.stele.admin.pod.PodStop;
import io.stele.admin.pod.RosterOptions;
import io.stele.admin.pod.Volume;
import io.stele.server.inquiry.KnownRevision;
import io.stele.settings.InitialMember;
import java.io.Closeable;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The {@code stele cluster} commands that run in a member's pod, beside {@code stele cluster start}. */
final class ClusterPodCommands {
    private ClusterPodCommands() {}

    private static List<String> notes(PodSettings pod) throws IOException {
        return RecoveryNotes.of(
                pod.config(), pod.surveyor().roster().replicaPods().contains(pod.self()));
    }

    /** Which pod this is. */
    static final class Place {
        @Mixin
        private RosterOptions roster;

        @Option(
                names = "--volume",
                required = true,
                paramLabel = "DIR",
                description = "As for 'stele cluster start', which has left its server flags there.")
        private Path directory;

        PodSettings read() throws IOException {
            Volume volume = new Volume(directory);
            return PodSettings.read(roster.roster(), volume, volume.serverFlags());
        }
    }

    /** A request for a new cluster. {@code stele cluster start} checks it again, and carries it out. */
    static final class NewCluster {
        @Mixin
        private Place place;

        @Option(
                names = "--lost",
                split = ",",
                paramLabel = "NAME",
                description = "Members that do not answer, and whose data can never return. If it does, they serve it"
                        + " until they reach the new cluster.")
        private final List<String> lost = new ArrayList<>();

        RecoveryReport survey(PodSettings pod, RecoveryRequest.Kind kind) {
            Survey survey = pod.surveyor().surveyVolumes();
            lost.stream()
                    .filter(name -> !survey.listsName(name))
                    .forEach(name -> pod.surveyor().roster().numberOf("--lost", name));
            return new RecoveryReport(survey, pod.self(), new RecoveryRequest(kind, lost, false), replica -> true);
        }

        /** Throws unless the request would be followed now. */
        RecoveryReport check(PodSettings pod, RecoveryRequest.Kind kind) throws IOException {
            RecoveryReport report = survey(pod, kind);
            String refusal = RecoveryRule.refusal(
                    report.request(), pod.self(), pod.volume().hasData(), report.survey());
            if (refusal != null) {
                throw new IllegalStateException("refusing to begin a new cluster: " + refusal);
            }
            return report;
        }

        /** For a request that needs no preparation. */
        void submit(RecoveryRequest.Kind kind, PrintWriter out) throws IOException {
            PodSettings pod = place.read();
            Closeable lock = pod.volume().lockRequests();
            try (lock) {
                submit(pod, kind, out);
            }
        }

        void submit(PodSettings pod, RecoveryRequest.Kind kind, PrintWriter out) throws IOException {
            RecoveryReport report = check(pod, kind);
            if (kind == RecoveryRequest.Kind.RECOVER) {
                report.consequences().forEach(out::println);
                notes(pod).forEach(out::println);
            }
            pod.volume().submit(report.request());
            out.println("accepted: " + pod.surveyor().roster().name(pod.self())
                    + " now begins a new timeline, and adds the other pods, which need no command");
            out.flush();
        }
    }

    /** {@code stele cluster wait-to-stop}. */
    @Command(
            name = "wait-to-stop",
            mixinStandardHelpOptions = true,
            sortOptions = false,
            description = "Wait until the quorum can spare this pod's member. Exits with 1 if it still cannot after"
                    + " the timeout. Pods that ask together take turns. Stop the member within two minutes.")
    static final class WaitToStop implements Callable<Integer> {
        @Mixin
        private Place place;

        @Option(
                names = "--timeout",
                defaultValue = "5m",
                paramLabel = "DURATION",
                description = "How long to wait (default: ${DEFAULT-VALUE}).")
        private String timeout;

        @Option(
                names = "--shutdown-after",
                paramLabel = "DURATION",
                description = "Give up the quorum once all voters have wanted to stop for this long (default: never).")
        private String shutdownAfter;

        @Override
        public Integer call() throws IOException, InterruptedException {
            long timeoutNs = RosterOptions.timeoutNs(timeout);
            long shutdownNs = shutdownAfter == null
                    ? Long.MAX_VALUE
                    : RosterOptions.durationNs("--shutdown-after", shutdownAfter);
            PodSettings pod = place.read();
            new PodStop(pod.self(), pod.volume(), pod.surveyor()).await(timeoutNs, shutdownNs);
            return 0;
        }
    }

    /** {@code stele cluster recover}. */
    @Command(
            name = "recover",
            mixinStandardHelpOptions = true,
            sortOptions = false,
            description = "Bring back a cluster that cannot elect a leader, from this pod's data. Writes that this"
                    + " member lacks are lost. The other pods follow by themselves. Refuses while a quorum may run.")
    static final class Recover implements Callable<Integer> {
        @Option(names = "--dry-run", description = RecoveryNotes.DRY_RUN)
        private boolean isDryRun;

        @Mixin
        private NewCluster cluster;

        @Spec
        private CommandSpec spec;

        @Override
        public Integer call() throws IOException {
            PrintWriter out = spec.commandLine().getOut();
            if (isDryRun) {
                PodSettings pod = cluster.place.read();
                cluster.survey(pod, RecoveryRequest.Kind.RECOVER)
                        .dryRun(pod.volume().hasData(), notes(pod), "")
                        .forEach(out::println);
                out.flush();
            } else {
                cluster.submit(RecoveryRequest.Kind.RECOVER, out);
            }
            return 0;
        }
    }

    /** {@code stele cluster move}. */
    @Command(
            name = "move",
            mixinStandardHelpOptions = true,
            sortOptions = false,
            description = "After the volumes of a whole cluster were copied or moved to other names: continue their"
                    + " data as a separate cluster under this roster. Run it in one pod while all pods wait. It names"
                    + " the pod with the newest data if this one is not.")
    static final class Move implements Callable<Integer> {
        @Mixin
        private NewCluster cluster;

        @Spec
        private CommandSpec spec;

        @Override
        public Integer call() throws IOException {
            cluster.submit(RecoveryRequest.Kind.MOVE, spec.commandLine().getOut());
            return 0;
        }
    }

    /** {@code stele cluster restore}. */
    @Command(
            name = "restore",
            mixinStandardHelpOptions = true,
            sortOptions = false,
            showEndOfOptionsDelimiterInUsageHelp = true,
            description = "Restore the member's continuous backup, or a snapshot, into this pod, and add the other pods"
                    + " to the new cluster. Refuses while a quorum may run.")
    static final class Restore implements Callable<Integer> {
        @Mixin
        private NewCluster cluster;

        @Mixin
        private RestoreSourceOptions source;

        @Spec
        private CommandSpec spec;

        @Override
        public Integer call() throws IOException {
            PodSettings pod = cluster.place.read();
            InitialMember member = pod.surveyor().roster().pods().get(pod.self());
            List<String> arguments =
                    source.arguments(pod.server(), member, pod.volume().staged());
            Closeable lock = pod.volume().lockRequests();
            try (lock) {
                cluster.check(pod, RecoveryRequest.Kind.RESTORE); // before the long work, and again after it
                pod.volume().discardRequest();
                arguments.add(RestoreSourceOptions.knownRevision(new KnownRevision(pod.config())
                        .readClock()
                        .readDisks()
                        .askMembers(pod.surveyor().roster().pods())));
                boolean isSubmitted = false;
                try {
                    int exitCode = Main.run(arguments.toArray(String[]::new));
                    if (exitCode == 0) {
                        cluster.submit(
                                pod,
                                RecoveryRequest.Kind.RESTORE,
                                spec.commandLine().getOut());
                        isSubmitted = true;
                    }
                    return exitCode;
                } finally {
                    if (!isSubmitted) {
                        pod.volume().discardRequest();
                    }
                }
            }
        }
    }
}
