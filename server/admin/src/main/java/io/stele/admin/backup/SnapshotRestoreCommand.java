package io.stele.admin.backup;

import io.stele.admin.files.FileAccess;
import io.stele.backup.etcd.EtcdSnapshot;
import io.stele.backup.snapshot.RestoreSource;
import io.stele.backup.snapshot.SteleSnapshotSource;
import io.stele.machine.MachineRestore;
import io.stele.node.platform.EvictionBehind;
import io.stele.node.recovery.rules.RevisionJump;
import io.stele.protocol.snapshot.SnapshotReader;
import io.stele.settings.ConfigException;
import io.stele.storage.page.PageStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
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
    private Path input;

    @Mixin
    private RestoreOptions member;

    @Option(
            names = "--skip-hash-check",
            description = "Do not verify the SHA-256 at the end of the file. Other checksums are still verified.")
    private boolean skipHashCheck;

    @Option(
            names = "--bump-revision",
            description = "Add this to the revision, so that clients never see it decrease. Needs --mark-compacted. 0"
                    + " keeps the revision and the history (default: 0, unless --set-aside finds later revisions).")
    private Long bumpRevision;

    @Option(
            names = "--mark-compacted",
            description =
                    "Compact at the increased revision, so that watchers must list again." + " Needs --bump-revision.")
    private boolean markCompacted;

    @Option(
            names = "--follow-etcd",
            description = "For an etcd snapshot: the cluster follows that etcd, and serves no clients until 'stele"
                    + " migrate take-over'.")
    private boolean followsEtcd;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException {
        long bump = bumpRevision == null ? 0 : bumpRevision;
        if (bump < 0 || (bump > 0) != markCompacted) {
            throw new ConfigException("--mark-compacted and a positive --bump-revision must be used together");
        }
        if (followsEtcd && bump > 0) {
            throw new ConfigException("--follow-etcd keeps etcd's revisions, so it cannot have --bump-revision");
        }
        member.check();
        return FileAccess.use(input, this::restore);
    }

    private int restore(Path file) throws IOException {
        if (EtcdSnapshot.recognizes(file)) {
            try (EtcdSnapshot snapshot = EtcdSnapshot.open(file, !skipHashCheck, this::print)) {
                run(followsEtcd ? new Following(snapshot) : snapshot);
            }
        } else if (followsEtcd && Files.exists(file)) {
            throw new ConfigException("--follow-etcd needs a snapshot from 'etcdctl snapshot save'");
        } else {
            try (SnapshotReader snapshot =
                    skipHashCheck ? SnapshotReader.open(file, false) : SnapshotReader.stream(file)) {
                EvictionBehind eviction = new EvictionBehind(file, snapshot::consumedLength);
                try (eviction) {
                    run(new SteleSnapshotSource(snapshot));
                }
            }
        }
        return 0;
    }

    private void run(RestoreSource source) throws IOException {
        print(member.describe(
                member.restore(source, followsEtcd ? Long.valueOf(0) : bumpRevision, RevisionJump.UNKNOWN)));
    }

    /** Its fingerprint differs, so that members which were restored with and without the flag form no cluster. */
    private record Following(RestoreSource source) implements RestoreSource {
        @Override
        public String fingerprint() {
            return source.fingerprint() + "/follow";
        }

        @Override
        public void load(PageStore store) {
            source.load(store);
            MachineRestore.followEtcd(store);
        }
    }

    private void print(String line) {
        spec.commandLine().getOut().println(line);
        spec.commandLine().getOut().flush();
    }
}
