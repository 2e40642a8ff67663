package io.stele.server.cli;

import io.stele.server.WalDirectory;
import io.stele.server.config.ClusterConfig;
import io.stele.server.config.ConfigException;
import io.stele.server.config.InitialMember;
import io.stele.server.config.ListenUrl;
import io.stele.server.migration.EtcdSnapshot;
import io.stele.server.node.snapshot.SnapshotRestore;
import io.stele.transport.snapshot.SnapshotReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code stele snapshot restore FILE}: the data directory of one member of a new cluster. etcdutl's flags. */
@Command(
        name = "restore",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = "Create a data directory for a new cluster from a Stele or etcd snapshot."
                + " Run it once for each"
                + " member, with the same file, --initial-cluster and --initial-cluster-token.")
final class SnapshotRestoreCommand implements Callable<Integer> {
    @Parameters(paramLabel = "FILE", description = "The snapshot.")
    private Path file;

    @Option(
            names = "--data-dir",
            defaultValue = "stele.data",
            description = "Data directory to create; must be empty or absent (default: ${DEFAULT-VALUE}).")
    private Path dataDirectory;

    @Option(
            names = "--name",
            defaultValue = "default",
            description = "Name of this member (default: ${DEFAULT-VALUE}).")
    private String name;

    @Option(
            names = "--initial-cluster",
            description = "All members of the new cluster, as name=URL,name=URL (default: only this member).")
    private String initialCluster;

    @Option(
            names = "--initial-cluster-token",
            defaultValue = "stele-cluster",
            description = "Token that makes the new cluster ID unique (default: ${DEFAULT-VALUE}).")
    private String token;

    @Option(
            names = "--initial-advertise-peer-urls",
            defaultValue = "http://127.0.0.1:2380",
            description = "Peer URLs that other members use to reach this one (default: ${DEFAULT-VALUE}).")
    private String advertisePeerUrls;

    @Option(
            names = "--skip-hash-check",
            description = "Do not verify the SHA-256 at the end of the file. Other checksums are still verified.")
    private boolean skipHashCheck;

    @Option(
            names = "--bump-revision",
            defaultValue = "0",
            description = "Add this to the revision, so that clients never see it decrease. Needs --mark-compacted.")
    private long bumpRevision;

    @Option(
            names = "--mark-compacted",
            description =
                    "Compact at the increased revision, so that watchers must list again." + " Needs --bump-revision.")
    private boolean markCompacted;

    @Option(names = "--wal-dir", description = "Directory for the WAL (default: --data-dir).")
    private Path walDirectory;

    @Option(names = "--initial-memory-map-size", hidden = true)
    @SuppressWarnings("UnusedVariable") // tunes etcd's bbolt
    private String memoryMapSize;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException {
        if (bumpRevision < 0 || (bumpRevision > 0) != markCompacted) {
            throw new ConfigException("--mark-compacted and a positive --bump-revision must be used together");
        }
        List<ListenUrl> urls = ListenUrl.parseList("--initial-advertise-peer-urls", advertisePeerUrls);
        List<InitialMember> members = initialCluster == null
                ? List.of(new InitialMember(name, urls))
                : InitialMember.parseList("--initial-cluster", initialCluster);
        ClusterConfig cluster = new ClusterConfig(token, urls, urls, members, false);
        cluster.checkFor(name);
        if (hasWalDirectory()) {
            WalDirectory.requireUnused(walDirectory);
        }
        if (EtcdSnapshot.recognizes(file)) {
            try (EtcdSnapshot snapshot = EtcdSnapshot.open(file, !skipHashCheck, this::print)) {
                run(new SnapshotRestore(snapshot, cluster, name, bumpRevision, markCompacted));
            }
        } else {
            try (SnapshotReader snapshot = SnapshotReader.open(file, !skipHashCheck)) {
                run(new SnapshotRestore(snapshot, cluster, name, bumpRevision, markCompacted));
            }
        }
        return 0;
    }

    private void run(SnapshotRestore restore) throws IOException {
        SnapshotRestore.Result result = restore.into(dataDirectory);
        if (hasWalDirectory()) {
            WalDirectory.moveTo(walDirectory, dataDirectory);
        }
        print("restored " + result.keyCount() + " keys as of revision " + result.revision() + " into " + dataDirectory
                + ": member " + Long.toHexString(result.identity().memberId())
                + " of cluster " + Long.toHexString(result.identity().clusterId()));
    }

    private boolean hasWalDirectory() {
        return walDirectory != null && !walDirectory.toString().isEmpty();
    }

    private void print(String line) {
        spec.commandLine().getOut().println(line);
        spec.commandLine().getOut().flush();
    }
}
