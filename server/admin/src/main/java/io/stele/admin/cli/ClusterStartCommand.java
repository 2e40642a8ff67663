package io.stele.admin.cli;

import io.stele.admin.pod.PodStart;
import io.stele.admin.pod.RosterOptions;
import io.stele.admin.pod.RunningPod;
import io.stele.admin.pod.Volume;
import io.stele.settings.ListenUrl;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code stele cluster start -- FLAGS}: decides how this pod's member starts, and runs it in this process. */
@Command(
        name = "start",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        showEndOfOptionsDelimiterInUsageHelp = true,
        description = "Run this pod's member. It resumes from its data, joins the quorum with an empty volume, or waits"
                + " and logs why. It begins a cluster only after 'bootstrap', 'recover', 'restore' or 'move'."
                + " Run it again whenever it exits, also with code 0.")
final class ClusterStartCommand implements Callable<Integer> {
    @Mixin
    private RosterOptions roster;

    @Option(
            names = "--volume",
            required = true,
            paramLabel = "DIR",
            description = "The directory that the pod keeps across restarts. The data directory is DIR/data.")
    private Path directory;

    @Option(
            names = "--bootstrap-url",
            paramLabel = "URL",
            description = "Where 'stele cluster bootstrap' listens during an installation, as http://HOST:PORT.")
    private String bootstrapUrl;

    @Parameters(paramLabel = "FLAG", description = "The server's flags. --name must be a name from --roster.")
    private final List<String> serverFlags = new ArrayList<>();

    @Override
    public Integer call() throws IOException, InterruptedException {
        ListenUrl job = bootstrapUrl == null ? null : ListenUrl.parse("--bootstrap-url", bootstrapUrl);
        Volume volume = new Volume(directory);
        PodSettings pod = PodSettings.read(roster.roster(), volume, serverFlags);
        volume.saveServerFlags(serverFlags);
        List<String> flags = new ArrayList<>(serverFlags);
        PodStart start = new PodStart(pod.self(), volume, pod.surveyor(), pod.config(), job);
        flags.addAll(start.awaitFlags());
        RunningPod running = new RunningPod(pod.self(), volume, pod.surveyor(), start.keptMembers());
        running.watchRequests(() -> System.exit(0));
        running.watchReplacement(() -> System.exit(0));
        return Main.run(flags.toArray(String[]::new), running);
    }
}
