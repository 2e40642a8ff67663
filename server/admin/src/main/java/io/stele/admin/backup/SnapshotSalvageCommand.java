package io.stele.admin.backup;

import io.stele.admin.files.OutputFile;
import io.stele.protocol.snapshot.SnapshotHeader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code stele snapshot salvage IN OUT}: reads a state that a repair has set aside. */
@Command(
        name = "salvage",
        mixinStandardHelpOptions = true,
        description = "Make a snapshot from a state that a member has set aside. The member may be running.")
final class SnapshotSalvageCommand implements Callable<Integer> {
    @Parameters(index = "0", paramLabel = "IN", description = "A set-aside state, such as 'set-aside.diverged'.")
    private Path input;

    @Parameters(
            index = "1",
            paramLabel = "OUT",
            description = "The file to create. Its directory needs free space of twice the size of IN.")
    private Path output;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException {
        SnapshotHeader header = OutputFile.convert(
                input, output, SnapshotSalvage::open, (content, to) -> SnapshotSalvage.write(input, content, to));
        spec.commandLine()
                .getOut()
                .println("wrote " + output + ": " + header.keyCount() + " keys at revision " + header.revision());
        return 0;
    }
}
