package io.stele.server.directory;

import io.stele.machine.cluster.MemberTable;
import io.stele.machine.record.MachineMetadata;
import io.stele.node.lineage.Lineage;
import io.stele.node.lineage.LineageDescriptor;
import io.stele.node.lineage.LineageFile;
import io.stele.node.lineage.LineageReport;
import io.stele.node.lineage.MemberTimeline;
import io.stele.node.metadata.MemberMetadata;
import io.stele.node.state.SetAsideStates;
import io.stele.storage.file.DiskFileStore;
import io.stele.storage.file.FileStore;
import io.stele.storage.file.StorageException;
import io.stele.storage.file.UnsupportedVersionException;
import io.stele.storage.page.PageStore;
import io.stele.storage.page.PageStoreContext;
import io.stele.storage.wal.Superblock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the timeline that a restore supersedes, in what its host has left of the former member. Damage there is a
 * reason to restore, so it only causes a warning. {@code peerUrls} are those of the restored member.
 */
public final class FormerLineage {
    private static final Logger LOG = LoggerFactory.getLogger(FormerLineage.class);

    private FormerLineage() {}

    /** From the data directory of a stopped member, if there is one. */
    public static Lineage ofDirectory(Path directory, List<String> peerUrls) {
        if (!Files.exists(directory.resolve(Superblock.NAME))) {
            return Lineage.NONE;
        }
        try (FileStore files = DiskFileStore.openExisting(directory)) {
            MemberTimeline former = withMembers(identity(files), files, directory);
            return new LineageFile(files).read().after(former.at(peerUrls));
        } catch (StorageException | UnsupportedVersionException e) {
            warn(directory, e);
            return Lineage.NONE;
        }
    }

    /** From a file with a {@link #text}, if there is one. */
    public static Lineage ofRecord(Path file, List<String> peerUrls) {
        if (!Files.exists(file)) {
            return Lineage.NONE;
        }
        try {
            LineageReport former = LineageDescriptor.decode(
                    Base64.getDecoder().decode(Files.readString(file).strip()));
            return former.lineage().after(former.member().at(peerUrls));
        } catch (IOException | IllegalArgumentException e) {
            warn(file, e);
            return Lineage.NONE;
        }
    }

    /** A running member's report, to be kept apart from its data disk. */
    public static String text(LineageReport report) {
        return Base64.getEncoder().encodeToString(LineageDescriptor.encode(report));
    }

    /** Adds to the lineage of a restored directory that has not started yet. */
    public static void addTo(Path restored, Lineage former) {
        if (former.equals(Lineage.NONE)) {
            return;
        }
        try (FileStore files = DiskFileStore.openExisting(restored)) {
            LineageFile file = new LineageFile(files);
            file.save(new LineageReport(identity(files), file.read().with(former)));
        }
    }

    private static MemberTimeline identity(FileStore files) {
        try (MemberMetadata metadata = MemberMetadata.open(files)) {
            return MemberTimeline.of(metadata.clusterId(), metadata.origin(), metadata.memberId());
        }
    }

    private static MemberTimeline withMembers(MemberTimeline member, FileStore files, Path directory) {
        PageStoreContext context = new PageStoreContext().fileName(SetAsideStates.pageFile(files));
        if (!files.exists(context.fileName())) {
            return member;
        }
        try (PageStore store = PageStore.open(files, context)) {
            return new MemberTimeline(
                    member.clusterId(),
                    member.origin(),
                    member.memberId(),
                    List.of(),
                    MemberTable.in(store).members(),
                    new MachineMetadata(store.userMetadata()).featureLevel());
        } catch (StorageException | UnsupportedVersionException e) {
            warn(directory, e);
            return member;
        }
    }

    private static void warn(Path source, Exception cause) {
        LOG.warn(
                "cannot read the former cluster from {}: {}; its members may not stop by themselves",
                source,
                cause.getMessage());
    }
}
