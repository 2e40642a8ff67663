package io.stele.admin.backup;

import io.stele.admin.ExitCode;
import io.stele.backup.restore.BackupTimeline;
import io.stele.backup.restore.Verification;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code stele backup verify}: replays a whole backup and compares the digests. */
@Command(
        name = "verify",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = "Read every file, replay the log from each snapshot, and compare the state with the recorded"
                + " digests. Names each gap and each damaged file, and then exits with 1.")
final class BackupVerifyCommand implements Callable<Integer> {
    @Mixin
    private BackupSelection backup;

    @Option(
            names = "--work-dir",
            defaultValue = "${sys:java.io.tmpdir}",
            paramLabel = "DIR",
            description = "Directory with room for one copy of the data (default: ${DEFAULT-VALUE}).")
    private Path workDirectory;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException {
        int exitCode = 0;
        try (LongTask task = new LongTask(spec.commandLine())) {
            Verification verification = new Verification(task, replay -> LongTask.replayIn(workDirectory, replay));
            for (BackupTimeline timeline : backup.all(backup.read(task))) {
                List<String> problems = verification.problemsOf(timeline);
                problems.forEach(task::warn);
                timeline.shortfall().ifPresent(task::warn);
                if (problems.isEmpty()) {
                    task.print("verified " + timeline.name() + ": " + timeline.summary());
                } else {
                    task.warn(timeline.name() + " failed verification");
                    exitCode = ExitCode.FAILED;
                }
            }
        }
        return exitCode;
    }
}
