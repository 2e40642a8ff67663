package io.stele.node.snapshot;

import io.stele.backup.snapshot.RestoreSource;
import io.stele.machine.MachineRestore;
import io.stele.machine.cluster.MemberTable;
import io.stele.machine.record.MachineMetadata;
import io.stele.machine.record.MemberRecord;
import io.stele.machine.record.TreeIds;
import io.stele.node.log.NodeIdentity;
import io.stele.node.platform.LinuxPageCache;
import io.stele.node.platform.NativeLibraries;
import io.stele.node.recovery.rules.MemberTimeline;
import io.stele.node.recovery.rules.SupersededTimelines;
import io.stele.node.recovery.rules.TimelineFile;
import io.stele.node.recovery.rules.TimelineReport;
import io.stele.protocol.snapshot.SnapshotException;
import io.stele.settings.ClusterConfig;
import io.stele.settings.ListenUrl;
import io.stele.storage.file.DiskFileStore;
import io.stele.storage.page.BulkLoad;
import io.stele.storage.page.PageStore;
import io.stele.storage.page.PageStoreContext;
import io.stele.storage.wal.TimelineId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.function.LongUnaryOperator;
import java.util.stream.Stream;

/**
 * Creates the data directory of a member of a new cluster from a snapshot. Each member restores the same file and gets
 * the same state, which depends only on the file and the cluster's configuration.
 *
 * <p>The directory is filled in place, because a mount point cannot be replaced by a rename. An interrupted restore has
 * no superblock, so it cannot be started as a member.
 */
public final class SnapshotRestore {
    private final RestoreSource snapshot;
    private final ClusterConfig cluster;
    private final String name;
    private final LongUnaryOperator revisionBump;
    private boolean supersedesSource;

    /**
     * {@code revisionBump} gives what to add to the snapshot's revision, so that it exceeds any that clients saw in
     * the old cluster. A bump marks earlier revisions as compacted, so that watchers resynchronize.
     */
    public SnapshotRestore(RestoreSource snapshot, ClusterConfig cluster, String name, LongUnaryOperator revisionBump) {
        this.snapshot = snapshot;
        this.cluster = cluster;
        this.name = name;
        this.revisionBump = revisionBump;
    }

    /** Whether to declare the snapshot's other members lost, if the new member has the peer URL of one of them. */
    public SnapshotRestore supersedesSource(boolean value) {
        supersedesSource = value;
        return this;
    }

    /** The new member and what it starts with. */
    public record Result(NodeIdentity identity, long keyCount, long revision) {}

    /** Throws a {@link SnapshotException} if the directory holds anything, or the snapshot is damaged. */
    public Result into(Path directory) {
        boolean isNew = !Files.exists(directory);
        if (!isNew) {
            checkEmpty(directory);
        }
        DiskFileStore files = DiskFileStore.open(directory).pageCache(LinuxPageCache.INSTANCE);
        try (files) {
            return fill(files, directory);
        } catch (RuntimeException e) {
            empty(directory, isNew, e);
            throw e;
        }
    }

    private static void checkEmpty(Path directory) {
        try (Stream<Path> entries = Files.list(directory)) {
            if (entries.anyMatch(
                    entry -> !DiskFileStore.isFileSystems(entry.getFileName().toString()))) {
                throw new SnapshotException("data-dir \"" + directory + "\" not empty or could not be read");
            }
        } catch (IOException e) {
            throw new SnapshotException("data-dir \"" + directory + "\" not empty or could not be read", e);
        }
    }

    private Result fill(DiskFileStore files, Path directory) {
        NativeLibraries.chooseDirectory(directory);
        LinuxPageCache.INSTANCE.load(false); // for fallocate
        try (PageStore store = PageStore.open(files, new PageStoreContext());
                MemberDirectory member = new MemberDirectory(files, task -> new Thread(task, "stele-space").start())) {
            BulkLoad writer = new BulkLoad(store);
            try (writer) {
                snapshot.load(store);
            }
            long bump = revisionBump.applyAsLong(MachineRestore.revision(store));
            // Members that were restored with different revisions must not form a cluster.
            NodeIdentity identity = NodeIdentity.of(cluster, name, new SecureRandom().nextLong())
                    .restoredFrom(snapshot.fingerprint() + (bump == 0 ? "" : "/" + bump));
            if (supersedesSource) {
                supersedeSource(store, files);
            }
            MachineRestore.begin(store, identity.initialMembers(cluster), bump, bump > 0);
            store.checkpoint();
            LinuxPageCache.INSTANCE.load(true); // an exit during the load would leave a temporary file
            MachineMetadata metadata = new MachineMetadata(store.userMetadata());
            member.complete(identity, metadata.appliedIndex(), metadata.appliedTerm(), metadata.featureLevel());
            return new Result(identity, store.tree(TreeIds.KEYS).entryCount(), metadata.revision());
        }
    }

    /** A snapshot has no timeline ID, so only its member IDs identify its timeline. */
    private void supersedeSource(PageStore store, DiskFileStore files) {
        List<MemberRecord> members = MemberTable.in(store).members();
        List<String> urls =
                cluster.advertisePeerUrls().stream().map(ListenUrl::toString).toList();
        int level = new MachineMetadata(store.userMetadata()).featureLevel();
        members.stream()
                .map(member -> new MemberTimeline(0, TimelineId.UNDRAWN, member.memberId(), urls, members, level))
                .filter(former -> !former.isCopy())
                .findFirst()
                .ifPresent(former -> new TimelineFile(files)
                        .save(new TimelineReport(former, SupersededTimelines.NONE.after(former))));
    }

    /** Returns the directory to its previous state: missing or empty. */
    private static void empty(Path directory, boolean isNew, RuntimeException cause) {
        try (Stream<Path> entries = Files.list(directory)) {
            for (Path file : entries.filter(Files::isRegularFile).toList()) {
                Files.delete(file);
            }
            if (isNew) {
                Files.delete(directory);
            }
        } catch (IOException e) {
            cause.addSuppressed(e);
        }
    }
}
