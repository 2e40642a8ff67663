package io.stele.admin.backup;

import io.stele.admin.files.FileAccess;
import io.stele.backup.etcd.EtcdSnapshot;
import io.stele.protocol.snapshot.SnapshotSummary;
import io.stele.settings.ConfigException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code stele snapshot status FILE}: verifies the whole file and prints a summary. */
@Command(
        name = "status",
        mixinStandardHelpOptions = true,
        description = "Verify a Stele or etcd snapshot and print its hash, revision, key count, size and format.")
final class SnapshotStatusCommand implements Callable<Integer> {
    @Parameters(paramLabel = "FILE", description = "The snapshot.")
    private Path input;

    @Option(
            names = {"-w", "--write-out"},
            defaultValue = "simple",
            description = "Output format: simple, json, fields or table (default: ${DEFAULT-VALUE}).")
    private String format;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() {
        if (!SnapshotSummary.FORMATS.contains(format)) {
            throw new ConfigException("--write-out must be simple, json, fields or table, got '" + format + "'");
        }
        FileAccess.read(input, SnapshotStatusCommand::summary)
                .lines(format)
                .forEach(spec.commandLine().getOut()::println);
        spec.commandLine().getOut().flush();
        return 0;
    }

    private static SnapshotSummary summary(Path file) {
        if (!EtcdSnapshot.recognizes(file)) {
            return SnapshotSummary.of(file);
        }
        try (EtcdSnapshot snapshot = EtcdSnapshot.open(file, true, progress -> {})) {
            return snapshot.summary();
        }
    }
}
