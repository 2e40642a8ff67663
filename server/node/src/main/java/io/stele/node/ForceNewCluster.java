package io.stele.node;

import io.stele.machine.MachineRestore;
import io.stele.machine.StateMachine;
import io.stele.machine.cluster.MemberTable;
import io.stele.machine.record.MemberRecord;
import io.stele.membership.Membership;
import io.stele.node.lineage.Lineage;
import io.stele.node.lineage.LineageFile;
import io.stele.node.lineage.LineageReport;
import io.stele.node.lineage.MemberTimeline;
import io.stele.node.metadata.MemberMetadata;
import io.stele.node.snapshot.RevisionJump;
import io.stele.node.state.OpenState;
import io.stele.settings.InitialMember;
import io.stele.settings.ListenUrl;
import io.stele.settings.ServerConfig;
import io.stele.storage.file.FileStore;
import io.stele.storage.file.StorageException;
import io.stele.storage.page.PageStore;
import io.stele.storage.wal.ClusterOrigin;
import io.stele.storage.wal.Wal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements {@code --force-new-cluster} before the node starts: after permanent quorum loss, this member continues
 * as the only voter, with all its data. The replicas that {@code stele recover} has compared with it stay members.
 *
 * <p>Whether the last entries of its log were committed is unknown. They are applied, because clients may have had them
 * acknowledged. Only then are the other members removed, whatever membership changes were in progress.
 *
 * <p>The lost members may have acknowledged further writes. As after a restore, the revision therefore jumps ahead and
 * is marked as compacted, see {@link RevisionJump}.
 */
public final class ForceNewCluster {
    private static final Logger LOG = LoggerFactory.getLogger(ForceNewCluster.class);

    /** With the recovered member, the fewest voters that tolerate a fault. */
    private static final int PROMOTED_COUNT = 2;

    private final MemberMetadata metadata;
    private final LineageFile lineage;
    private final Wal wal;
    private final OpenState state;
    private final PageStore store;
    private final StateMachine machine;
    private final long memberId;

    ForceNewCluster(MemberMetadata metadata, LineageFile lineage, Wal wal, OpenState state) {
        this.lineage = lineage;
        this.metadata = metadata;
        this.wal = wal;
        this.state = state;
        store = state.store();
        machine = state.machine();
        memberId = metadata.memberId();
    }

    /** Whether a recovery has crashed after it saved its origin. The old member list must not run under that. */
    static boolean isInterrupted(FileStore files, MemberMetadata metadata) {
        LineageReport begun = LineageFile.read(files, LineageFile.RECOVERY);
        return begun != null && !begun.member().origin().matches(metadata.origin());
    }

    /** Does nothing for a member that has no cluster yet. Afterwards the state must be opened again. */
    void begin(NodeContext context, ClusterOrigin origin) {
        ServerConfig config = context.config;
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
        long revisionBump = revisionBump(context);
        if (!isInterrupted(context.files, metadata)) {
            supersede(context);
            metadata.saveOrigin(origin); // before the state, so that no crash leaves that under the old origin
        }
        clearVoteFloor(); // before the state too, because a sole voter with a vote floor never leads
        if (membership.memberIds().length > 1) {
            machine.members().keepOnly(memberId, learners(context.files));
            StateMachine.markInstalled(store); // the log does not lead to this state, so a backup must not continue
            LOG.warn(
                    "--force-new-cluster removed members {}; move their data directories away before they start again",
                    others(membership));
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
    }

    private long revisionBump(NodeContext context) {
        long bump = context.config.cluster().revisionBump();
        List<MemberRecord> others = machine.members().members().stream()
                .filter(member -> member.memberId() != memberId)
                .toList();
        return bump == 0 ? 0 : RevisionJump.amount(machine.revision(), context.knownRevision.applyAsLong(others), bump);
    }

    /** Before the origin changes, because a crash would then lose the one that is superseded. */
    private void supersede(NodeContext context) {
        MemberTimeline former = OwnTimeline.of(context.config.cluster(), metadata, machine, List.of());
        List<MemberRecord> kept = context.keptReplicas.stream()
                .filter(id -> machine.members().isReplica(id) && !former.isCopy())
                .map(machine.members()::member)
                .toList();
        LineageFile.save(context.files, LineageFile.RECOVERY, new LineageReport(former.with(kept), Lineage.NONE));
        lineage.save(new LineageReport(former, lineage.read().after(former, metadata.hasUnboundedVoteFloor())));
        if (former.isCopy() && former.members().size() > 1) {
            LOG.warn(
                    "--force-new-cluster runs at {}, which is not this member's listed address, so it is taken for a"
                            + " copy and does not stop the other members",
                    former.peerUrls());
        }
    }

    /** The kept replicas. After a recovery from a replica the first two become voters, once they have started again. */
    private List<MemberRecord> learners(FileStore files) {
        MemberTable members = machine.members();
        List<MemberRecord> kept = LineageFile.read(files, LineageFile.RECOVERY).member().members().stream()
                .map(member -> members.member(member.memberId()))
                .collect(Collectors.toCollection(ArrayList::new));
        for (int i = 0; i < promotedCount(members.isReplica(memberId), kept.size()); i++) {
            kept.set(i, new MemberRecord(kept.get(i).memberId(), "", kept.get(i).peerUrls(), List.of(), true));
        }
        return kept;
    }

    /** How many of the kept replicas become voters. Two voters would tolerate no fault, and have two ways to fail. */
    public static int promotedCount(boolean isReplica, int keptCount) {
        return isReplica && keptCount >= PROMOTED_COUNT ? PROMOTED_COUNT : 0;
    }

    /** In the same checkpoint as the removals: at its new address, a copy must never know its original's peers. */
    private void moveTo(InitialMember moved) {
        List<String> peerUrls =
                moved.peerUrls().stream().map(ListenUrl::toString).toList();
        machine.members().move(memberId, moved.name(), peerUrls);
        StateMachine.markInstalled(store);
        LOG.warn("--force-new-cluster lists this member at {}, as --moved-members requests", peerUrls);
    }

    /** Clears the vote floor: the lost entries could only have come from the removed members. */
    private void clearVoteFloor() {
        if (metadata.hasVoteFloor()) {
            LOG.error("the WAL was damaged earlier: acknowledged entries after index {} are lost", wal.lastIndex());
            metadata.clearVoteFloor();
        }
    }

    private String others(Membership membership) {
        return Arrays.stream(membership.memberIds())
                .filter(id -> !machine.members().membership().contains(id))
                .mapToObj(Long::toHexString)
                .collect(Collectors.joining(", "));
    }
}
