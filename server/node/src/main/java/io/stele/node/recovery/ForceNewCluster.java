package io.stele.node.recovery;

import io.stele.machine.FeatureLevel;
import io.stele.machine.MachineRestore;
import io.stele.machine.StateMachine;
import io.stele.machine.record.MemberRecord;
import io.stele.membership.Membership;
import io.stele.node.log.MemberMetadata;
import io.stele.node.recovery.rules.KeptMember;
import io.stele.node.recovery.rules.MemberTimeline;
import io.stele.node.recovery.rules.RevisionJump;
import io.stele.node.recovery.rules.TimelineFile;
import io.stele.node.recovery.rules.TimelineReport;
import io.stele.node.state.OpenState;
import io.stele.settings.InitialMember;
import io.stele.settings.ListenUrl;
import io.stele.settings.ServerConfig;
import io.stele.storage.file.FileStore;
import io.stele.storage.file.StorageException;
import io.stele.storage.page.PageStore;
import io.stele.storage.wal.TimelineId;
import io.stele.storage.wal.Wal;
import java.util.Arrays;
import java.util.List;
import java.util.function.ToLongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements {@code stele recover} and {@code --force-new-cluster} before the node starts: this member begins a new
 * timeline as its only voter, with all its data. The members whose logs the command has compared with it stay, as
 * learners. Those that were voters are promoted when they have copied the data.
 *
 * <p>Whether the last entries of its log were committed is unknown. They are applied, because clients may have had them
 * acknowledged. Only then are the other members removed, whatever membership changes were in progress.
 *
 * <p>The lost members may have acknowledged further writes. As after a restore, the revision therefore jumps ahead and
 * is marked as compacted, see {@link RevisionJump}.
 */
public final class ForceNewCluster {
    /**
     * The start that begins the new cluster.
     *
     * @param knownRevision finds the highest revision that this host, its backup or those other members have seen
     */
    public record Start(
            ServerConfig config,
            FileStore files,
            ToLongFunction<List<MemberRecord>> knownRevision,
            List<KeptMember> keptMembers) {}

    private static final Logger LOG = LoggerFactory.getLogger(ForceNewCluster.class);

    private final MemberMetadata metadata;
    private final TimelineFile timelineFile;
    private final Wal wal;
    private final OpenState state;
    private final PageStore store;
    private final StateMachine machine;
    private final long memberId;

    public ForceNewCluster(MemberMetadata metadata, TimelineFile timelineFile, Wal wal, OpenState state) {
        this.timelineFile = timelineFile;
        this.metadata = metadata;
        this.wal = wal;
        this.state = state;
        store = state.store();
        machine = state.machine();
        memberId = metadata.memberId();
    }

    /** Whether a recovery has crashed after it saved its timeline ID. The old member list must not run under that. */
    public static boolean isInterrupted(FileStore files, MemberMetadata metadata) {
        TimelineReport begun = TimelineFile.read(files, TimelineFile.RECOVERY);
        return begun != null && !begun.member().timelineId().matches(metadata.timelineId());
    }

    /** Does nothing for a member that has no cluster yet. Afterwards the state must be opened again. */
    public void begin(Start start, TimelineId timelineId) {
        ServerConfig config = start.config();
        if (metadata.isFenced()) {
            throw new StorageException(
                    StorageException.Kind.CORRUPT,
                    "--force-new-cluster: the state of this member is damaged or has diverged; use"
                            + " another member or restore a snapshot");
        }
        if (machine.members().membership().isEmpty()) {
            return;
        }
        LogReplay.applyAll(wal, state);
        Membership membership = machine.members().membership();
        if (!membership.contains(memberId)) {
            throw new StorageException(
                    StorageException.Kind.CORRUPT,
                    "--force-new-cluster: this member was removed from its cluster and lacks later"
                            + " writes; use another member or restore a snapshot");
        }
        long revisionBump = revisionBump(start);
        if (!isInterrupted(start.files(), metadata)) {
            supersede(start);
            metadata.beginTimeline(timelineId); // first, so that no crash leaves the new state under the old ID
        }
        metadata.clearVoteFloor(); // of a WAL that was cut after such a crash: a sole voter with a floor never leads
        if (membership.memberIds().length > 1) {
            machine.members().keepOnly(memberId, learners(start.files()));
            MachineRestore.revokeTokens(store);
            StateMachine.markInstalled(store); // the log does not lead to this state, so a backup must not continue
            LOG.warn(
                    "beginning a new timeline after index {}; members that follow it: {}; members declared lost: {}",
                    machine.appliedIndex(),
                    others(membership, true),
                    others(membership, false));
        }
        config.cluster().movedMembers().stream()
                .filter(moved -> moved.name().equals(config.name()))
                .forEach(this::moveTo);
        if (revisionBump > 0) {
            long revision = machine.revision();
            MachineRestore.bump(store, revisionBump, true);
            StateMachine.markInstalled(store);
            LOG.warn(
                    "--force-new-cluster continues at revision {} instead of {}, and has compacted the history",
                    revision + revisionBump,
                    revision);
        }
        store.checkpoint(); // makes the applied state durable before the WAL is released
        if (machine.installedIndex() == machine.appliedIndex()) {
            // A member that replayed the old entries would not arrive at this state, so each needs a snapshot.
            wal.reset(machine.appliedIndex(), machine.appliedTerm());
            wal.sync();
        }
    }

    private long revisionBump(Start start) {
        long bump = start.config().cluster().revisionBump();
        List<MemberRecord> others = machine.members().members().stream()
                .filter(member -> member.memberId() != memberId)
                .toList();
        return bump == 0
                ? 0
                : RevisionJump.amount(machine.revision(), start.knownRevision().applyAsLong(others), bump);
    }

    /** Before the timeline ID changes, because a crash would then lose the one that is superseded. */
    private void supersede(Start start) {
        MemberTimeline former = OwnTimeline.of(start.config().cluster(), metadata, machine, List.of());
        List<KeptMember> kept = start.keptMembers().stream()
                .filter(member -> machine.members().member(member.memberId()) != null)
                .toList();
        TimelineReport report =
                new TimelineReport(former, timelineFile.read().after(former, metadata.hasUnboundedVoteFloor(), kept));
        TimelineFile.save(start.files(), TimelineFile.RECOVERY, report);
        timelineFile.save(report);
        if (former.isCopy() && former.members().size() > 1) {
            LOG.warn(
                    "--force-new-cluster runs at {}, which is not this member's listed address, so it is taken for a"
                            + " copy and does not stop the other members",
                    former.peerUrls());
        }
    }

    /** The kept members, each marked for the role that it is to have. */
    private List<MemberRecord> learners(FileStore files) {
        return TimelineFile.read(files, TimelineFile.RECOVERY).timelines().kept().stream()
                .map(this::learner)
                .toList();
    }

    private MemberRecord learner(KeptMember kept) {
        MemberRecord member = machine.members().member(kept.memberId());
        boolean votes = kept.replacesVoter() || machine.members().membership().isVoter(kept.memberId());
        return votes && machine.featureLevel() >= FeatureLevel.AUTO_PROMOTION
                ? member.withMark(MemberRecord.Mark.AUTO_PROMOTED)
                : member;
    }

    /** In the same checkpoint as the removals: at its new address, a copy must never know its original's peers. */
    private void moveTo(InitialMember moved) {
        List<String> peerUrls =
                moved.peerUrls().stream().map(ListenUrl::toString).toList();
        machine.members().move(memberId, moved.name(), peerUrls);
        StateMachine.markInstalled(store);
        LOG.warn("--force-new-cluster lists this member at {}, as --moved-members requests", peerUrls);
    }

    private List<String> others(Membership former, boolean areKept) {
        return Arrays.stream(former.memberIds())
                .filter(id -> id != memberId && machine.members().membership().contains(id) == areKept)
                .mapToObj(Long::toHexString)
                .toList();
    }
}
