package io.stele.admin.migrate;

import io.stele.admin.ErrorLine;
import io.stele.admin.ExitCode;
import io.stele.admin.files.FileAccess;
import io.stele.server.config.DefaultDataDirectory;
import io.stele.settings.ClusterConfig;
import io.stele.settings.InitialMember;
import io.stele.settings.ListenUrl;
import io.stele.transport.source.KeySource;
import io.stele.transport.source.KeySourceException;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code stele import-etcd}: creates a data directory from the contents of a running etcd. */
@Command(
        name = "import-etcd",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Creates a data directory from a running etcd, as of one revision.",
            "Copied: keys, values, versions, revisions, and leases with their IDs and TTLs.",
            "Not copied: earlier history (it counts as compacted), users, roles, alarms and members.",
            "It refuses an etcd that has authentication enabled, unless you give --allow-auth-disabled."
        })
public final class ImportCommand implements Callable<Integer> {
    private static final String AUTH_NOT_COPIED = "users and roles are not copied, and authentication is disabled in"
            + " the new cluster: create them and run 'stelectl auth enable' before opening it to clients";

    @Option(names = "--endpoint", required = true, description = "Client URL of etcd: http[s]://host:port.")
    private String endpoint;

    @Mixin
    private EtcdAccess etcd;

    @Option(
            names = "--allow-auth-disabled",
            description = "Import an etcd that has authentication enabled, although every client can then read and"
                    + " change all keys.")
    private boolean allowsAuthDisabled;

    @Option(names = "--revision", defaultValue = "0", description = "Which revision to copy (default: the newest).")
    private long revision;

    @Option(
            names = "--data-dir",
            description = "Directory to create, with a subdirectory per member of a cluster (default: stele.data, or"
                    + " NAME.stele for a single member with a name).")
    private Path directory;

    @Option(names = "--name", defaultValue = "default", description = "Member name in a single-member cluster.")
    private String name;

    @Option(names = "--initial-cluster", description = "All members: name=URL, comma-separated (default: one member).")
    private String initialCluster;

    @Option(
            names = "--initial-cluster-token",
            defaultValue = "stele-cluster",
            description = "Unique token of the new cluster (default: ${DEFAULT-VALUE}).")
    private String token;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException {
        PrintWriter out = spec.commandLine().getOut();
        PrintWriter err = spec.commandLine().getErr();
        if (directory == null) {
            directory = DefaultDataDirectory.of(initialCluster == null ? name : null, Path.of(""));
        }
        try (FileAccess target = FileAccess.to(directory)) {
            target.call(path -> {
                DataImport.checkEmpty(path);
                return null;
            });
            try (KeySource source = EtcdAccess.provider().open(endpoint, etcd.credentials(), revision, etcd.tls())) {
                printLine(
                        out,
                        source.description() + ": " + source.keyCount() + " keys at revision " + source.revision());
                if (source.isProtected()) {
                    requireConsent();
                    printLine(out, AUTH_NOT_COPIED);
                }
                printLine(out, target.call(new DataImport(source, cluster(), line -> printLine(out, line))::run));
            }
            return 0;
        } catch (KeySourceException e) {
            printLine(
                    err,
                    ErrorLine.of(
                            e.getMessage(), spec.commandLine().getParseResult().originalArgs()));
            return ExitCode.FAILED;
        }
    }

    private void requireConsent() {
        if (!allowsAuthDisabled) {
            throw new KeySourceException(endpoint + " has authentication enabled, and an import cannot copy its users,"
                    + " so the new cluster would be open to all clients; migrate a snapshot with 'stele snapshot"
                    + " restore', which keeps them, or give --allow-auth-disabled");
        }
    }

    private ClusterConfig cluster() {
        if (initialCluster == null) {
            return ClusterConfig.alone(name, token);
        }
        List<InitialMember> members = InitialMember.parseList("--initial-cluster", initialCluster);
        List<ListenUrl> own = members.get(0).peerUrls();
        return ClusterConfig.of(token, own, members);
    }

    private static void printLine(PrintWriter writer, String line) {
        writer.println(line);
        writer.flush();
    }
}
