package io.stele.admin.backup;

import io.stele.admin.files.OutputFile;
import io.stele.backup.etcd.SnapshotConversion;
import io.stele.settings.ConfigException;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code stele snapshot convert IN OUT --format etcd}: the way back to etcd. */
@Command(
        name = "convert",
        mixinStandardHelpOptions = true,
        description = {
            "Convert a Stele snapshot to a file that 'etcdutl snapshot restore' of etcd 3.5 to 3.7 accepts.",
            "It has the keys, history, leases, users, roles and the auth setting. Lease TTLs restart and clients log in"
                    + " again. Anything else that etcd cannot hold, such as label indexes, is named in a warning."
        })
final class SnapshotConvertCommand implements Callable<Integer> {
    @Parameters(index = "0", paramLabel = "IN", description = "The Stele snapshot.")
    private Path input;

    @Parameters(
            index = "1",
            paramLabel = "OUT",
            description = "The file to create. Its directory needs free space of about three times the size of IN.")
    private Path output;

    @Option(names = "--format", required = true, paramLabel = "FORMAT", description = "Format of OUT: etcd.")
    private String format;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException {
        if (!format.equals("etcd")) {
            throw new ConfigException("--format must be etcd, got '" + format + "'");
        }
        PrintWriter out = spec.commandLine().getOut();
        PrintWriter err = spec.commandLine().getErr();
        return OutputFile.convert(input, output, SnapshotConversion::open, (from, to) -> {
            print(out, "verifying " + input);
            new SnapshotConversion(
                            line -> print(out, line.replace(to.toString(), output.toString())),
                            line -> print(err, "warning: " + line))
                    .toEtcd(from, to);
            return 0;
        });
    }

    private static void print(PrintWriter stream, String line) {
        stream.println(line);
        stream.flush();
    }
}
