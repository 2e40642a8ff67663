package io.stele.admin.lifecycle;

import io.stele.machine.cluster.MemberTable;
import io.stele.machine.record.MachineMetadata;
import io.stele.node.log.MemberMetadata;
import io.stele.node.recovery.rules.MemberTimeline;
import io.stele.node.recovery.rules.SupersededTimelines;
import io.stele.node.recovery.rules.TimelineFile;
import io.stele.node.recovery.rules.TimelineReport;
import io.stele.node.recovery.rules.TimelineReportDescriptor;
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
public final class FormerTimeline {
    private static final Logger LOG = LoggerFactory.getLogger(FormerTimeline.class);

    private FormerTimeline() {}

    /** From the data directory of a stopped member, if there is one. */
    public static SupersededTimelines ofDirectory(Path directory, List<String> peerUrls) {
        if (!Files.exists(directory.resolve(Superblock.NAME))) {
            return SupersededTimelines.NONE;
        }
        try (FileStore files = DiskFileStore.openExisting(directory)) {
            MemberTimeline former = withMembers(identity(files), files, directory);
            return new TimelineFile(files).read().after(former.at(peerUrls));
        } catch (StorageException | UnsupportedVersionException e) {
            warn(directory, e);
            return SupersededTimelines.NONE;
        }
    }

    /** From a file with a {@link #text}, if there is one. */
    public static SupersededTimelines ofRecord(Path file, List<String> peerUrls) {
        if (!Files.exists(file)) {
            return SupersededTimelines.NONE;
        }
        try {
            TimelineReport former = TimelineReportDescriptor.decode(
                    Base64.getDecoder().decode(Files.readString(file).strip()));
            return former.timelines().after(former.member().at(peerUrls));
        } catch (IOException | IllegalArgumentException e) {
            warn(file, e);
            return SupersededTimelines.NONE;
        }
    }

    /** A running member's report, to be kept apart from its data disk. */
    public static String text(TimelineReport report) {
        return Base64.getEncoder().encodeToString(TimelineReportDescriptor.encode(report));
    }

    /** Adds to the superseded timelines of a restored directory that has not started yet. */
    public static void addTo(Path restored, SupersededTimelines former) {
        if (former.equals(SupersededTimelines.NONE)) {
            return;
        }
        try (FileStore files = DiskFileStore.openExisting(restored)) {
            TimelineFile file = new TimelineFile(files);
            file.save(new TimelineReport(identity(files), file.read().with(former)));
        }
    }

    private static MemberTimeline identity(FileStore files) {
        try (MemberMetadata metadata = MemberMetadata.open(files)) {
            return MemberTimeline.of(metadata.clusterId(), metadata.timelineId(), metadata.memberId());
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
                    member.timelineId(),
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
