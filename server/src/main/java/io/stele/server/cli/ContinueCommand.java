package io.stele.server.cli;

import io.stele.node.continuation.Continuation;
import io.stele.server.host.FileAccess;
import io.stele.server.host.Impersonation;
import io.stele.server.lifecycle.ContinueRequests;
import io.stele.server.lifecycle.Volume;
import io.stele.settings.ClusterConfig;
import io.stele.settings.ConfigException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code stele continue}. The running member takes the decision, so one command serves every kind of installation. */
@Command(
        name = "continue",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = "When /health says 'writes may be missing': give up those writes, and continue with all members"
                + " from this host's, which must have the newest log. All members must be running.")
final class ContinueCommand implements Callable<Integer> {
    @Option(
            names = "--data-dir",
            paramLabel = "DIR",
            description =
                    "The running member's data directory (default: in a pod its own, else that of --config-file).")
    private Path directory;

    @Mixin
    private HostFile file;

    @Option(
            names = "--bump-revision",
            paramLabel = "N",
            defaultValue = "" + ClusterConfig.REVISION_BUMP_DEFAULT,
            description = "How far the revision jumps beyond the highest known one; more than the lost writes can have"
                    + " used (default: ${DEFAULT-VALUE}).")
    private long revisionBump;

    @Option(
            names = "--set-aside",
            description = "On a sole voter whose disk is an old image: keep its data in a file, and continue from the"
                    + " other members' data instead.")
    private boolean setsAside;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (revisionBump < 1 || revisionBump > ClusterConfig.REVISION_BUMP_MAX) {
            throw new ConfigException(
                    "--bump-revision must be from 1 to " + ClusterConfig.REVISION_BUMP_MAX + ", got " + revisionBump);
        }
        if (setsAside && spec.commandLine().getParseResult().hasMatchedOption("--bump-revision")) {
            throw new ConfigException("--set-aside keeps the other members' revision, so it takes no --bump-revision");
        }
        Continuation.Outcome outcome;
        try (FileAccess data = FileAccess.to(dataDirectory())) {
            Path path = data.path();
            Impersonation.become(data.account(), List.of(path));
            outcome = ContinueRequests.send(path, setsAside ? ContinueRequests.SET_ASIDE : revisionBump);
        }
        if (!outcome.isContinued()) {
            throw new IllegalStateException(outcome.text());
        }
        file.print(outcome.text());
        return 0;
    }

    private Path dataDirectory() {
        if (directory != null) {
            return directory;
        }
        String volume = System.getenv("STELE_VOLUME");
        if (volume != null && !spec.commandLine().getParseResult().hasMatchedOption("--config-file")) {
            return new Volume(Path.of(volume)).data();
        }
        if (Files.notExists(file.path())) {
            throw new ConfigException(file.path() + " does not exist; give the member's --data-dir or --config-file");
        }
        return HostFile.hostOf(file.server()).config().dataDirectory();
    }
}
