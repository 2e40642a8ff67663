package io.stele.admin.backup;

import io.stele.admin.files.FileAccess;
import io.stele.admin.files.Owner;
import io.stele.admin.lifecycle.FormerTimeline;
import io.stele.backup.snapshot.RestoreSource;
import io.stele.node.recovery.rules.RevisionJump;
import io.stele.node.recovery.rules.SupersededTimelines;
import io.stele.node.snapshot.SnapshotRestore;
import io.stele.server.config.DefaultDataDirectory;
import io.stele.server.directory.SetAside;
import io.stele.server.directory.StoredRevision;
import io.stele.server.directory.WalDirectory;
import io.stele.settings.ClusterConfig;
import io.stele.settings.InitialMember;
import io.stele.settings.ListenUrl;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import picocli.CommandLine.Option;

/** The flags that describe the member which a restore creates. etcdutl's flags. */
final class RestoreOptions {
    @Option(
            names = "--data-dir",
            description = "Data directory to create; must be empty or absent (default: the one that a member"
                    + " of this name uses, which is stele.data for the default name).")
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

    @Option(names = "--wal-dir", description = "Directory for the WAL (default: --data-dir).")
    private Path walDirectory;

    @Option(
            names = "--set-aside",
            description = "Restore into directories that hold a stopped member, and keep its data in a subdirectory"
                    + " before-restore-N of each.")
    private boolean setsAside;

    @Option(
            names = "--allow-auth-disabled",
            description = "Replace a cluster that has authentication enabled with data that has it disabled.")
    private boolean allowsAuthDisabled;

    /** From {@code stele restore} on a host whose set-up has enabled authentication. */
    @Option(names = "--replaces-protected", hidden = true)
    private boolean replacesProtected;

    /**
     * Set by {@code stele restore} and {@code stele cluster restore}, whose operator has declared the other members
     * lost.
     */
    @Option(names = "--supersede", hidden = true)
    private boolean supersedes;

    /** From {@code stele restore}: its host's record of the former member. */
    @Option(names = "--former-member", hidden = true)
    private Path formerMember;

    /** From {@code stele restore}: the highest revision that it has found outside the directories. */
    @Option(names = "--known-revision", hidden = true)
    private long knownRevision = RevisionJump.UNKNOWN;

    @Option(names = "--initial-memory-map-size", hidden = true)
    @SuppressWarnings("UnusedVariable") // tunes etcd's bbolt
    private String memoryMapSize;

    /** Throws if the flags are invalid; call it before the long work. */
    void check() throws IOException {
        cluster().checkFor(name);
        if (hasWalDirectory() && !setsAside) {
            FileAccess.use(walDirectory, wal -> {
                WalDirectory.requireUnused(wal);
                return null;
            });
        }
    }

    /** Creates the data directory. For {@code bump} and {@code ofBackup}, see {@link RevisionJump.Restore}. */
    SnapshotRestore.Result restore(RestoreSource source, Long bump, long ofBackup) throws IOException {
        if (dataDirectory == null) {
            dataDirectory = DefaultDataDirectory.of(name, Path.of(""));
        }
        try (FileAccess data = FileAccess.to(dataDirectory);
                FileAccess wal = FileAccess.to(hasWalDirectory() ? walDirectory : dataDirectory)) {
            Owner account = data.account().isOther() ? data.account() : wal.account();
            Path dataPath = pathFor(account, data);
            Path walPath = hasWalDirectory() ? pathFor(account, wal) : null;
            Owner.Work<SnapshotRestore.Result> work = () -> account.call(
                    walPath == null ? List.of(dataPath) : List.of(dataPath, walPath),
                    () -> restoreInto(
                            dataPath,
                            walPath,
                            plan(guarded(source, dataPath, walPath), bump, ofBackup, dataPath, walPath)));
            return data.naming(() -> wal.naming(work));
        }
    }

    boolean supersedes() {
        return supersedes;
    }

    String describe(SnapshotRestore.Result result) {
        return "restored " + result.keyCount() + " keys as of revision " + result.revision() + " into " + dataDirectory
                + ": member " + Long.toHexString(result.identity().memberId())
                + " of cluster " + Long.toHexString(result.identity().clusterId());
    }

    /** If only one of the member's directories is the service's, the service gets the other too while that is empty. */
    private static Path pathFor(Owner account, FileAccess directory) throws IOException {
        if (!account.isOther() || directory.account().isOther()) {
            return directory.path();
        }
        Path real = directory.realPath();
        Owner.CALLER.createDirectories(real.getParent(), Owner.PUBLIC_DIRECTORY);
        account.createDirectories(real, Owner.PRIVATE_DIRECTORY);
        if (Owner.entries(real).isEmpty()) {
            account.take(real);
        }
        return real;
    }

    private RestoreSource guarded(RestoreSource source, Path data, Path wal) throws IOException {
        boolean needsAuth =
                !allowsAuthDisabled && (replacesProtected || (setsAside && ProtectedRestore.isNeeded(data, wal)));
        return needsAuth ? new ProtectedRestore(source) : source;
    }

    private SnapshotRestore plan(RestoreSource source, Long bump, long ofBackup, Path data, Path wal)
            throws IOException {
        long ofHost = Math.max(knownRevision, setsAside ? StoredRevision.of(data, wal) : RevisionJump.UNKNOWN);
        if (bump == null && ofBackup != RevisionJump.UNKNOWN && !cluster().hasPeers()) {
            // Several members need the same result, and a snapshot's restore follows etcdutl.
            ofHost = Math.max(ofHost, RevisionJump.ofClock(System.currentTimeMillis()));
        }
        RevisionJump.Restore jump =
                new RevisionJump.Restore(bump, ofBackup, ofHost, cluster().hasPeers());
        return new SnapshotRestore(source, cluster(), name, jump::amount).supersedesSource(supersedes);
    }

    private SnapshotRestore.Result restoreInto(Path data, Path wal, SnapshotRestore restore) throws IOException {
        SupersededTimelines former = formerTimeline(data);
        Function<Path, SnapshotRestore.Result> fill = directory -> {
            SnapshotRestore.Result filled = restore.into(directory);
            FormerTimeline.addTo(directory, former);
            return filled;
        };
        SnapshotRestore.Result result = setsAside ? SetAside.restore(data, wal, fill) : fill.apply(data);
        if (wal != null) {
            WalDirectory.moveTo(wal, walDirectory, data);
        }
        return result;
    }

    private SupersededTimelines formerTimeline(Path data) throws IOException {
        if (formerMember == null) {
            return SupersededTimelines.NONE;
        }
        List<String> urls =
                cluster().advertisePeerUrls().stream().map(ListenUrl::toString).toList();
        return FormerTimeline.ofDirectory(data, urls)
                .with(FileAccess.use(formerMember, file -> FormerTimeline.ofRecord(file, urls)));
    }

    private ClusterConfig cluster() {
        List<ListenUrl> urls = ListenUrl.parseList("--initial-advertise-peer-urls", advertisePeerUrls);
        List<InitialMember> members = initialCluster == null
                ? List.of(new InitialMember(name, urls))
                : InitialMember.parseList("--initial-cluster", initialCluster);
        return ClusterConfig.of(token, urls, members);
    }

    private boolean hasWalDirectory() {
        return walDirectory != null && !walDirectory.toString().isEmpty();
    }
}
