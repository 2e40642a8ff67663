package io.stele.admin.check;

import io.stele.admin.ExitCode;
import io.stele.admin.files.FileAccess;
import io.stele.admin.files.Owner;
import io.stele.server.directory.WalDirectory;
import io.stele.storage.file.DiskFileStore;
import io.stele.storage.file.FileStore;
import io.stele.storage.wal.Superblock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code stele check DIR}: verifies a data directory offline. Exit code 0 when it is intact, 1 when it is not. */
@Command(
        name = "check",
        mixinStandardHelpOptions = true,
        description = "Verify every WAL record and page of a stopped member's data directory.")
public final class CheckCommand implements Callable<Integer> {
    @Parameters(paramLabel = "DIR", description = "The data directory of a stopped member.")
    private Path directory;

    @Option(names = "--wal-dir", paramLabel = "DIR", description = "The WAL directory (default: the one last used).")
    private Path walDirectory;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException {
        try (FileAccess data = FileAccess.to(directory)) {
            Path wal = walDirectory == null ? data.call(WalDirectory::recordedIn) : walDirectory;
            if (wal == null) {
                return data.call(this::check);
            }
            try (FileAccess log = FileAccess.to(wal)) {
                Owner account = data.account().isOther() ? data.account() : log.account();
                Path path = data.path();
                return account.call(
                        log.account().uid() == account.uid() ? List.of(path, wal) : List.of(path),
                        () -> data.naming(() -> check(path)));
            }
        }
    }

    private int check(Path data) {
        var out = spec.commandLine().getOut();
        if (!Files.exists(data.resolve(Superblock.NAME))) { // before a lock file is left in a foreign directory
            out.println(directory + " is not a data directory: it holds no file '" + Superblock.NAME + "'");
            out.flush();
            return ExitCode.FAILED;
        }
        List<String> problems;
        try (FileStore files = WalDirectory.attach(DiskFileStore.openExisting(data), data, walDirectory, 0)) {
            problems = new DirectoryCheck(files, line -> {
                        out.println(line);
                        out.flush();
                    })
                    .run();
        }
        for (String problem : problems) {
            out.println("PROBLEM " + problem);
        }
        out.println(
                problems.isEmpty()
                        ? directory + ": no damage found"
                        : directory + ": " + problems.size() + " problems");
        out.flush();
        return problems.isEmpty() ? 0 : ExitCode.FAILED;
    }
}
