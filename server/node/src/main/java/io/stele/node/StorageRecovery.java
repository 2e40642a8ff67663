package io.stele.node;

import io.stele.backup.agent.Bookmark;
import io.stele.machine.FeatureLevel;
import io.stele.machine.record.MachineLimits;
import io.stele.machine.record.MemberRecord;
import io.stele.node.log.MemberMetadata;
import io.stele.node.log.NodeIdentity;
import io.stele.node.log.RaftSetup;
import io.stele.node.recovery.DirectoryVersions;
import io.stele.node.recovery.ForceFlag;
import io.stele.node.recovery.ForceNewCluster;
import io.stele.node.recovery.LegacySetAsideRequest;
import io.stele.node.recovery.LogReplay;
import io.stele.node.recovery.rules.TimelineFile;
import io.stele.node.recovery.rules.TimelineIdRules;
import io.stele.node.recovery.rules.TimelineReport;
import io.stele.node.state.OpenState;
import io.stele.node.state.SetAsideStates;
import io.stele.node.state.SnapshotInstall;
import io.stele.node.state.SpaceGuard;
import io.stele.node.state.StateIntegrity;
import io.stele.protocol.PrintableText;
import io.stele.settings.ClusterConfig;
import io.stele.settings.ConfigException;
import io.stele.settings.ServerConfig;
import io.stele.settings.Version;
import io.stele.storage.file.BallastedFileStore;
import io.stele.storage.file.DiskWrites;
import io.stele.storage.file.StorageException;
import io.stele.storage.page.PageStoreContext;
import io.stele.storage.wal.Superblock;
import io.stele.storage.wal.TimelineId;
import io.stele.storage.wal.Wal;
import io.stele.storage.wal.WalContext;
import io.stele.storage.wal.WalSalvage;
import java.util.List;
import java.util.function.UnaryOperator;
import org.agrona.CloseHelper;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens the superblock, the WAL and the state. A member that has other voters starts despite damage:
 *
 * <ul>
 *   <li>Damaged WAL: the member persists the last entry it may have acknowledged as its vote floor, then truncates the
 *       WAL at the damage. Until its log has reached the floor again, it does not campaign or vote for a shorter log.
 *   <li>Damaged pages: the member is fenced until it has installed a snapshot, see {@link StateIntegrity}.
 * </ul>
 *
 * A sole voter stops instead, because no other copy exists.
 */
final class StorageRecovery implements AutoCloseable {
    private static final int FOUND_VERSIONS_HEAP_SHARE = 32;

    private static final Logger LOG = LoggerFactory.getLogger(StorageRecovery.class);

    private static final int SPARE_SEGMENTS_MAX = 64;
    private static final long BALLAST_PAGE_BYTES = 32L * 1024 * 1024;

    private final NodeContext context;
    private final ServerConfig config;
    private final DiskWrites writes = new DiskWrites();
    private final WalContext walContext;
    private BallastedFileStore files;
    private MemberMetadata metadata;
    private NodeIdentity identity;
    private SnapshotInstall exchange;
    private Wal wal;
    private OpenState state;
    private List<MemberRecord> seedMembers = List.of();

    /**
     * The opened storage.
     *
     * @param seedMembers the members to contact while the state names none
     * @param appliedIndex where Raft resumes
     */
    record Recovered(
            NodeIdentity identity,
            MemberMetadata metadata,
            TimelineFile timelineFile,
            Wal wal,
            SnapshotInstall exchange,
            OpenState state,
            SpaceGuard space,
            List<MemberRecord> seedMembers,
            long appliedIndex) {}

    StorageRecovery(NodeContext context) {
        this.context = context;
        config = context.config;
        walContext = context.log.apply(new WalContext()
                .segmentLength(config.walSegmentBytes())
                .spareSegmentMax(spareSegmentMax(config))
                .writes(writes)
                .entryLengthMax(RaftSetup.ENTRY_BYTES_MAX)
                .salt(context.seed));
    }

    /**
     * Whether a start without this file would lack a write, a vote or the member's identity. Only exact names count,
     * because a data directory may hold unrelated files, such as an operator's copies.
     */
    static boolean needs(String name) {
        return Wal.isOwnFile(name)
                || SetAsideStates.isPageFile(name)
                || name.equals(Superblock.NAME)
                || name.equals(TimelineFile.NAME);
    }

    /** As many as one checkpoint releases at most: it covers up to three intervals. */
    private static int spareSegmentMax(ServerConfig config) {
        return (int) Math.min(SPARE_SEGMENTS_MAX, 1 + 3 * (config.checkpointBytes() / config.walSegmentBytes()));
    }

    Recovered recover() {
        DirectoryVersions.check(context.files, context.featureLevel);
        openMetadata();
        files = new BallastedFileStore(context.files, ballastBytes());
        MachineLimits limits = context.machine.apply(new MachineLimits()
                .requestLengthMax(config.maxRequestBytes())
                .txnOperationsMax(config.maxTxnOps())
                .withFeatureLevelMax(context.featureLevel)
                .foundVersionsLength(Runtime.getRuntime().maxMemory() / FOUND_VERSIONS_HEAP_SHARE)
                .keySeed(context.seed)
                .clusterVersion(Version.CLUSTER));
        SetAsideStates setAside = new SetAsideStates(context.files, metadata.isDiverged());
        exchange = new SnapshotInstall(
                files, context.files, pageSettings(context, writes), context.index, limits, setAside);
        boolean forcesNew = ForceFlag.isDue(config, context.files, context.recovers)
                || ForceNewCluster.isInterrupted(files, metadata);
        TimelineFile timelineFile = new TimelineFile(files);
        followSetAsideRequest(setAside, forcesNew);
        followSuccessor(setAside, timelineFile, forcesNew);
        openLogAndState();
        metadata.saveTimelineId(timelineId());
        if (forcesNew) {
            resetBackupBookmark();
            bootstrapForReplay();
            var start = new ForceNewCluster.Start(config, context.files, context.knownRevision, context.keptMembers);
            new ForceNewCluster(metadata, timelineFile, wal, state)
                    .begin(start, drawTimelineId(TimelineId.Status.SETTLED));
            state.close();
            state = exchange.open();
        }
        ForceFlag.record(config, context.files);
        deleteIfExists(TimelineFile.RECOVERY);
        bootstrap();
        long backupBytes = context.backup == null ? 0 : context.backup.config().walBytesMax();
        wal.releaseTo(appliedIndex(), Math.max(context.walRetainedBytes, backupBytes));
        SpaceGuard space =
                new SpaceGuard(files, reserveBytes(), ballastBytes() > 0, context.spaceListener, setAside::reclaim);
        return new Recovered(
                identity, metadata, timelineFile, wal, exchange, state, space, seedMembers, appliedIndex());
    }

    private void followSetAsideRequest(SetAsideStates setAside, boolean forcesNew) {
        if (LegacySetAsideRequest.isDue(files, metadata.isFenced(), forcesNew)) {
            setDataAside(setAside);
        }
        LegacySetAsideRequest.FILES.forEach(this::deleteIfExists);
    }

    /** Moves this member into the timeline of the recovery that has kept it, unless it is itself being recovered. */
    private void followSuccessor(SetAsideStates setAside, TimelineFile timelineFile, boolean forcesNew) {
        TimelineReport successor = TimelineFile.read(files, TimelineFile.SUCCESSOR);
        if (successor != null && (metadata.isFenced() || !forcesNew)) {
            LOG.warn(
                    "following the recovery, as the member at {} reports it: this member sets its data aside and copies"
                            + " the new timeline's, and needs no command",
                    PrintableText.of(String.join(",", successor.member().peerUrls())));
            setDataAside(setAside);
            resetBackupBookmark();
            metadata.joinTimeline(successor.member().timelineId());
            timelineFile.save(successor);
            seedMembers = successor.member().members();
        }
        deleteIfExists(TimelineFile.SUCCESSOR);
    }

    private void deleteIfExists(String name) {
        if (files.exists(name)) {
            files.delete(name);
        }
    }

    /**
     * Keeps all that the member has in its log as a diverged state, and leaves it empty and fenced. A start after a
     * crash continues with the steps that remain.
     */
    private void setDataAside(SetAsideStates setAside) {
        if (!metadata.isFenced()) {
            openLogAndState();
            bootstrapForReplay();
            if (!metadata.isFenced()) {
                LogReplay.applyAll(wal, state);
                state.store().checkpoint();
            }
            CloseHelper.closeAll(state, wal);
            state = null;
            wal = null;
        }
        metadata.fenceDiverged();
        setAside.keepDiverged();
        Wal.filesToDelete(files).forEach(files::delete);
    }

    /** Static, because the result must not keep the first state in memory after a snapshot has replaced it. */
    private static UnaryOperator<PageStoreContext> pageSettings(NodeContext context, DiskWrites writes) {
        return pages -> context.pages.apply(pages.writes(writes));
    }

    /** A new directory draws a timeline ID. A sole voter needs no other member's agreement. */
    private TimelineId timelineId() {
        TimelineId stored = metadata.timelineId();
        boolean isAlone = !hasOthers() && !config.cluster().existing();
        return stored.equals(TimelineId.UNDRAWN)
                ? drawTimelineId(isAlone ? TimelineId.Status.SETTLED : TimelineId.Status.PROVISIONAL)
                : stored;
    }

    private TimelineId drawTimelineId(TimelineId.Status status) {
        return TimelineId.draw(context.seed, status);
    }

    /** The lost members may have backed up other entries than this one is about to apply. */
    private void resetBackupBookmark() {
        if (context.files.exists(Bookmark.NAME)) {
            context.files.delete(Bookmark.NAME);
            context.files.create(Bookmark.NAME, 0).close();
        }
    }

    /** Closes what was opened; for a start that fails. */
    @Override
    public void close() {
        CloseHelper.closeAll(state, wal, metadata, context.files);
    }

    private void openMetadata() {
        if (Superblock.exists(context.files)) {
            metadata = MemberMetadata.open(context.files);
        } else if (context.files.list().stream().anyMatch(name -> name.startsWith("wal") || name.startsWith("pages"))) {
            throw new StorageException(
                    StorageException.Kind.CORRUPT,
                    "the data directory holds a WAL or pages but no superblock, so its member ID is unknown;"
                            + " move the directory away to recover from the other members");
        } else {
            NodeIdentity fresh = config.cluster().existing()
                    ? context.joining.get().identity()
                    : NodeIdentity.of(config.cluster(), config.name(), context.seed);
            metadata = MemberMetadata.create(context.files, fresh.clusterId(), fresh.memberId(), 0, FeatureLevel.BASE);
        }

        identity = new NodeIdentity(metadata.clusterId(), metadata.memberId());
    }

    /** No log entry holds the initial membership. It is persisted before peers are contacted, and overrides flags. */
    private void bootstrap() {
        if (!hasNoMembers() || metadata.isFenced()) {
            return;
        }
        if (config.cluster().existing()) {
            seedMembers = context.joining.get().members();
            return;
        }
        state.machine().members().begin(identity.initialMembers(config.cluster()));
        if (config.cluster().hasPeers()) {
            state.store().checkpoint();
        }
    }

    /** A member that began alone has no member list in its pages before its first checkpoint. */
    private void bootstrapForReplay() {
        if (wal.lastIndex() > 0 && !config.cluster().existing()) {
            bootstrap();
        }
    }

    private long reserveBytes() {
        return context.reserveBytes >= 0 ? context.reserveBytes : config.diskReserveBytes();
    }

    /** Covers the requests and page regions in flight when the disk fills up. The next WAL segment exists already. */
    private long ballastBytes() {
        return context.ballastBytes >= 0 ? context.ballastBytes : 4L * config.maxRequestBytes() + BALLAST_PAGE_BYTES;
    }

    private void openLogAndState() {
        StorageException logDamage = openLog();
        SnapshotInstall.clean(files);
        StorageException stateDamage = openState();
        boolean isMismatched = false;
        if (logDamage == null && stateDamage == null) {
            logDamage = gap();
            isMismatched = logDamage != null;
        }
        StorageException damage = stateDamage == null ? logDamage : stateDamage;
        if (damage == null) {
            if (metadata.isFenced() && hasNoMembers() && seedMembers.isEmpty()) { // the damaged pages were deleted
                seedMembers = discoverMembers();
            }
            return;
        }
        if (!hasOthers()) {
            throw damage;
        }
        if (stateDamage != null) {
            LOG.error("the page file is damaged: {}; recovering from the other members", stateDamage.getMessage());
            metadata.fence();
            seedMembers = discoverMembers();
            state = exchange.openPlaceholder();
        }
        if (logDamage != null) {
            salvageLog(logDamage, isMismatched);
        }
    }

    private StorageException openLog() {
        try {
            wal = Wal.open(files, walContext);
            return null;
        } catch (StorageException e) {
            return ifDamage(e);
        }
    }

    private StorageException openState() {
        try {
            state = exchange.open();
            return null;
        } catch (StorageException e) {

            return ifDamage(e);
        }
    }

    private static StorageException ifDamage(StorageException e) {
        if (e.kind() != StorageException.Kind.CORRUPT) {
            throw e;
        }
        return e;
    }

    /** Checks that the WAL continues from the page store's applied index without a gap; returns the damage, or null. */
    private StorageException gap() {
        long applied = state.machine().appliedIndex();
        if (SnapshotInstall.logStartsOver(state.machine(), wal.lastIndex(), wal.term(applied))) {
            startOver();
        }
        return continuesState()
                ? null
                : new StorageException(
                        StorageException.Kind.CORRUPT,
                        "the log holds entries " + wal.firstIndex() + " to " + wal.lastIndex()
                                + " but the pages hold the state after entry " + applied
                                + ": one of them is an older copy");
    }

    private boolean continuesState() {
        long applied = state.machine().appliedIndex();
        return wal.firstIndex() <= applied + 1
                && wal.lastIndex() >= applied
                && (applied < wal.firstIndex()
                        || wal.term(applied) == state.machine().appliedTerm());
    }

    private void startOver() {
        wal.reset(state.machine().appliedIndex(), state.machine().appliedTerm());
        wal.sync();
    }

    private boolean hasOthers() {
        return hasNoMembers()
                ? config.cluster().hasPeers()
                : !state.machine().members().membership().isSoleVoter(identity.memberId());
    }

    private boolean hasNoMembers() {
        return state == null || state.machine().members().membership().isEmpty();
    }

    /** Prefers the list of a peer: --initial-cluster may name members that were removed since. */
    private List<MemberRecord> discoverMembers() {
        ClusterConfig cluster = config.cluster();
        try {
            return context.joining.get().members();
        } catch (IllegalStateException | ConfigException e) {
            if (metadata.isDiverged()) {
                LOG.info("no peer returned the member list ({}); waiting for the peers to connect", e.getMessage());
                return cluster.existing() ? List.of() : identity.initialMembers(cluster);
            }
            if (cluster.existing()) {
                throw e;
            }
            LOG.info("no peer returned the member list ({}); using --initial-cluster", e.getMessage());
            return identity.initialMembers(cluster);
        }
    }

    private void salvageLog(StorageException damage, boolean isMismatched) {
        CloseHelper.close(wal);
        wal = null;
        WalSalvage salvage = WalSalvage.examine(files);
        boolean isEndKnown = salvage.lastIndex() != WalSalvage.UNKNOWN && !isMismatched;
        metadata.raiseVoteFloor(
                isEndKnown ? salvage.lastIndex() : WalSalvage.UNKNOWN,
                isEndKnown ? salvage.lastTerm() : metadata.term());
        if (state.machine().appliedIndex() > 0 && !metadata.timelineId().equals(TimelineId.UNDRAWN)) {
            // Without the entries that it has applied, the directory would be mistaken for a restored one.
            metadata.saveTimelineId(TimelineIdRules.afterCommit(metadata.timelineId()));
        }
        salvage.cut();
        wal = Wal.open(files, walContext);
        boolean endsBeforeState = wal.lastIndex() < state.machine().appliedIndex();
        if (endsBeforeState || (!metadata.isFenced() && !continuesState())) {
            startOver();
        }
        LOG.error(
                "the WAL is damaged: {}; truncated it after index {}. This member does not campaign"
                        + " until the leader has repaired it (up to index {})",
                damage.getMessage(),
                wal.lastIndex(),
                isEndKnown ? Long.toString(salvage.lastIndex()) : "?");
    }

    /** The applied index for Raft. Without a state it is the last released entry, which had been applied. */
    private long appliedIndex() {
        long applied = state.machine().appliedIndex();
        assert applied >= wal.firstIndex() - 1 || metadata.isFenced() : applied;
        return Math.max(applied, wal.firstIndex() - 1);
    }
}
