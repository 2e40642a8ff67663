package io.stele.admin.lifecycle;

import io.stele.admin.check.StoredSurvivor;
import io.stele.admin.lifecycle.rules.ListedMember;
import io.stele.admin.lifecycle.rules.PodStatus;
import io.stele.admin.lifecycle.rules.Survey;
import io.stele.admin.lifecycle.rules.VolumeReport;
import io.stele.admin.lifecycle.rules.VolumeState.Data;
import io.stele.machine.FeatureLevel;
import io.stele.machine.cluster.MemberTable;
import io.stele.machine.record.MemberRecord;
import io.stele.node.log.MemberMetadata;
import io.stele.node.recovery.DirectoryVersions;
import io.stele.node.recovery.rules.DiskSpace;
import io.stele.node.recovery.rules.LogEnd;
import io.stele.node.recovery.rules.Survivor;
import io.stele.node.state.SetAsideStates;
import io.stele.protocol.PrintableText;
import io.stele.server.directory.WalDirectory;
import io.stele.storage.file.DiskFileStore;
import io.stele.storage.file.FileStore;
import io.stele.storage.file.StorageException;
import io.stele.storage.page.PageStore;
import io.stele.storage.page.PageStoreContext;
import io.stele.storage.wal.Superblock;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads whose data a stopped member's directory holds. The stored member list binds a volume to its roster: it names
 * the peers that the member would contact. A member without a readable list asks the pods of the present roster.
 */
public final class StoredMember {
    private static final Logger LOG = LoggerFactory.getLogger(StoredMember.class);

    private StoredMember() {}

    /** {@code isHere} tests the member's peer URLs. Damage is left to the server; other failures are thrown. */
    public static Data read(Path directory, Path walDirectory, Roster roster, Predicate<List<String>> isHere) {
        Data known = Data.UNREADABLE;
        List<MemberRecord> members;
        List<ListedMember> voters;
        try (DiskFileStore files = DiskFileStore.openExisting(directory)) {
            if (!Superblock.exists(files)) {
                return known;
            }
            DirectoryVersions.check(files, FeatureLevel.CURRENT);
            try (MemberMetadata metadata = MemberMetadata.open(files)) {
                known = new Data(true, metadata.clusterId(), metadata.memberId(), false, null);
            }
            PageStoreContext context = new PageStoreContext().fileName(SetAsideStates.pageFile(files));
            if (!files.exists(context.fileName())) {
                return known;
            }
            try (PageStore store = PageStore.open(files, context)) {
                MemberTable table = MemberTable.in(store);
                members = table.members();
                voters = members.stream()
                        .filter(member -> table.membership().isVoter(member.memberId()))
                        .map(member -> new ListedMember(
                                member.memberId(), ListedMember.NO_POD, true, true, PrintableText.of(member.name())))
                        .toList();
            }
        } catch (StorageException e) {
            if (e.kind() != StorageException.Kind.CORRUPT) {
                throw e;
            }
            LOG.warn("cannot read the member's identity and address: {}", e.getMessage());
            return known;
        }
        long id = known.memberId();
        MemberRecord own = members.stream()
                .filter(member -> member.memberId() == id)
                .findAny()
                .orElse(null);
        // A member that is joining, or was removed, is missing from its own list.
        boolean belongs = own == null
                ? members.isEmpty()
                        || members.stream().anyMatch(member -> roster.podOf(member.peerUrls()) != ListedMember.NO_POD)
                : isHere.test(own.peerUrls());
        if (belongs) {
            return new Data(true, known.clusterId(), id, !members.isEmpty(), null);
        }
        String url = own == null ? "an address of another roster" : PrintableText.of(String.join(",", own.peerUrls()));
        Survivor survivor = survivor(directory, walDirectory);
        LogEnd log = survivor.log();
        return new Data(
                true,
                known.clusterId(),
                id,
                true,
                new VolumeReport(known.clusterId(), id, url, log.term(), log.index(), voters, survivor.timelineId()));
    }

    /** The member list as of the last checkpoint. Throws {@link StorageException} if it is damaged or in use. */
    public static List<MemberRecord> members(Path directory) {
        try (DiskFileStore files = DiskFileStore.openExisting(directory)) {
            DirectoryVersions.check(files, FeatureLevel.CURRENT);
            PageStoreContext context = new PageStoreContext().fileName(SetAsideStates.pageFile(files));
            if (!files.exists(context.fileName())) {
                return List.of();
            }
            try (PageStore store = PageStore.open(files, context)) {
                return MemberTable.in(store).members();
            }
        }
    }

    /** For a recovery: adds what this pod's disk has to a survey in which its member is stopped and others run. */
    public static Survey addTo(Survey survey, int self, Path directory, Path walDirectory, Roster roster) {
        if (survey.pod(self).state() != PodStatus.State.NO_MEMBER || !survey.hasMember()) {
            return survey;
        }
        Data data = read(directory, walDirectory, roster, peerUrls -> true);
        if (data.clusterId() == 0) {
            return survey;
        }
        Survivor survivor = survivor(directory, walDirectory);
        List<ListedMember> listed = List.of();
        boolean hasVoteFloor;
        try (FileStore files = DiskFileStore.openExisting(directory);
                MemberMetadata metadata = MemberMetadata.open(files)) {
            hasVoteFloor = metadata.hasVoteFloor();
            if (data.hasMembers()) {
                try (PageStore store =
                        PageStore.open(files, new PageStoreContext().fileName(SetAsideStates.pageFile(files)))) {
                    MemberTable table = MemberTable.in(store);
                    listed = table.members().stream()
                            .map(member ->
                                    roster.listed(member, table.membership().isVoter(member.memberId())))
                            .toList();
                    survivor = survivor.with(new DiskSpace(store.spaceUsed(), 0));
                }
            }
        }
        List<PodStatus> pods = new ArrayList<>(survey.pods());
        pods.set(self, survey.pod(self).withStored(data.clusterId(), data.memberId(), survivor, hasVoteFloor, listed));
        return new Survey(pods, survey.replicas(), survey.replicaPods());
    }

    private static Survivor survivor(Path directory, Path walDirectory) {
        try (FileStore files = WalDirectory.attach(DiskFileStore.openExisting(directory), directory, walDirectory, 0)) {
            return StoredSurvivor.read(files);
        }
    }
}
