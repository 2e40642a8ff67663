package io.stele.admin.cli;

import io.stele.admin.ExitCode;
import io.stele.protocol.DirectoryTree;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code stele local}: a cluster of real processes on this machine until Ctrl-C. */
@Command(
        name = "local",
        mixinStandardHelpOptions = true,
        description = "Starts a cluster on free ports of this machine and stops it on Ctrl-C.")
final class LocalCommand implements Callable<Integer> {
    @Option(
            names = "--members",
            paramLabel = "N",
            description = "Number of members (default: ${DEFAULT-VALUE}).",
            defaultValue = "3")
    private int members;

    @Option(
            names = "--data-dir",
            paramLabel = "DIR",
            defaultValue = Option.NULL_VALUE,
            description = "Directory for the members' data, reused by the next start (default: a temporary"
                    + " directory, deleted on exit).")
    private Path directory;

    @Option(names = "--keep", description = "Do not delete the temporary directory on exit.", defaultValue = "false")
    private boolean keep;

    @Option(
            names = "--secure",
            defaultValue = "false",
            description = "Create a CA and certificates, and require mutual TLS from clients and peers.")
    private boolean secure;

    @Spec
    private CommandSpec spec;

    /** 0 by default, since a signal is the normal way to stop. */
    private volatile int exitCode;

    @Override
    public Integer call() throws IOException, InterruptedException {
        boolean isTemporary = directory == null;
        Path home = isTemporary ? Files.createTempDirectory("stele-local") : directory.toAbsolutePath();
        LocalCluster cluster = new LocalCluster(home, members, secure, this::printLine);
        Thread hook = new Thread(() -> stop(cluster, isTemporary && !keep ? home : null), "stele-local-stop");
        Runtime.getRuntime().addShutdownHook(hook);
        if (!cluster.start()) {
            printLine("a member failed to start; its log is above");
            exitCode = ExitCode.FAILED;
            return exitCode; // the hook stops the others
        }
        printLine("ready: " + members + " members, data in " + home);
        printLine("endpoints: " + cluster.endpoints());
        printLine("try: stelectl " + cluster.clientFlags() + " endpoint status -w table");
        if (cluster.awaitEnd()) {
            exitCode = ExitCode.FAILED; // the members exited by themselves
        }
        return exitCode;
    }

    private synchronized void printLine(String line) {
        PrintWriter out = spec.commandLine().getOut();
        out.println(line);
        out.flush();
    }

    private void stop(LocalCluster cluster, Path toDelete) {
        cluster.close();
        if (toDelete != null) {
            try {
                DirectoryTree.delete(toDelete);
            } catch (IOException e) {
                printLine("cannot delete " + toDelete + ": " + e.getMessage());
            }
        }
        Runtime.getRuntime().halt(exitCode);
    }
}
