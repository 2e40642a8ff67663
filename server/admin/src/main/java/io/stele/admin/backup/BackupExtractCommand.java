package io.stele.admin.backup;

import io.stele.admin.files.OutputFile;
import io.stele.backup.BackupException;
import io.stele.backup.IoFailures;
import io.stele.backup.destination.StoredSnapshot;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code stele backup extract}: an ordinary snapshot file from a backup, however that is stored. */
@Command(
        name = "extract",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = "Save the backup's newest snapshot, decrypted and verified, for the 'stele snapshot' commands."
                + " It lacks the writes in the log after it.")
final class BackupExtractCommand implements Callable<Integer> {
    @Parameters(paramLabel = "FILE", description = "The snapshot file to create.")
    private Path file;

    @Mixin
    private BackupSelection backup;

    @Option(
            names = "--max-revision",
            paramLabel = "REVISION",
            description = "Take the newest snapshot at or before this revision.")
    private long revisionMax = Long.MAX_VALUE;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() {
        try (LongTask task = new LongTask(spec.commandLine())) {
            StoredSnapshot snapshot = StoredSnapshot.newest(backup.one(backup.read(task)), revisionMax);
            OutputFile.create(file, target -> {
                snapshot.saveTo(target, task);
                return null;
            });
            task.print("saved the snapshot at revision " + snapshot.file().revision() + " to " + file);
        } catch (IOException e) {
            throw new BackupException("cannot extract the snapshot: " + IoFailures.describe(e), e);
        }
        return 0;
    }
}
