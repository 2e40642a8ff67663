package io.stele.node.state;

import io.stele.machine.ApplyBatch;
import io.stele.machine.MachineView;
import io.stele.machine.StateMachine;
import io.stele.machine.kv.HistoryHash;
import io.stele.machine.kv.ReplyEncoder;
import io.stele.machine.kv.YieldHook;
import io.stele.node.log.FileGuard;
import io.stele.node.log.MemberMetadata;
import io.stele.node.platform.DiskPace.Speed;
import io.stele.node.platform.Durations;
import io.stele.storage.file.StorageException;
import io.stele.storage.page.PageStore;
import io.stele.storage.page.ReadView;
import io.stele.storage.page.checkpoint.Checkpoint;
import io.stele.storage.wal.EntryView;
import java.util.concurrent.Executor;
import org.agrona.concurrent.NanoClock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Owns the applied state: pages, key index, state machine, digests and fencing. Used by the node's thread. */
public final class StateStore implements StateView, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StateStore.class);

    /** By about this much a stored version is longer than the entry that puts it. */
    private static final int VERSION_OVERHEAD_BYTES = 64;

    private final SnapshotInstall exchange;
    private final SpaceGuard space;
    private final CheckpointAgent checkpointAgent;
    private final SpaceAgent spaceAgent;
    private final WriterAgent writerAgent;
    private final FileGuard files;
    private final NanoClock clock;
    private final StateIntegrity integrity;
    private final RecentDigests digests = new RecentDigests();
    private final BackgroundWork background;
    private OpenState current;
    private PageStore store;
    private StateMachine machine;
    private YieldHook applyYield = YieldHook.NONE;
    private Executor readers = Runnable::run;
    private Runnable onReplaced = () -> {};
    private boolean isInstallExpected;
    private long durableMemberChanges;
    private long checkpointingMemberChanges;

    public StateStore(
            SnapshotInstall exchange,
            SpaceGuard space,
            StorageAgents agents,
            BackgroundWork background,
            NanoClock clock,
            MemberMetadata metadata,
            OpenState recovered) {
        this.exchange = exchange;
        this.space = space;
        checkpointAgent = agents.checkpoint();
        spaceAgent = agents.space();
        writerAgent = agents.writer();
        files = agents.files();
        this.clock = clock;
        integrity = new StateIntegrity(metadata);
        this.background = background;
        adopt(recovered);
        durableMemberChanges = machine.members().changeCount();
    }

    /**
     * Sets the callbacks into the node.
     *
     * @param duringLongApply called repeatedly while a long entry is applied
     * @param afterInstall called when a snapshot has replaced the state
     */
    public void callbacks(YieldHook duringLongApply, Runnable afterInstall) {
        applyYield = duringLongApply;
        onReplaced = afterInstall;
        machine.yieldHook(applyYield);
    }

    @Override
    public MachineView machine() {
        return machine;
    }

    @Override
    public boolean isFenced() {
        return integrity.isFenced();
    }

    @Override
    public String lostReason() {
        return integrity.lostReason();
    }

    @Override
    public boolean isClusterCorrupt() {
        return integrity.isClusterCorrupt();
    }

    @Override
    public boolean isDiskFull() {
        return space.isExhausted();
    }

    @Override
    public boolean areFilesLost() {
        return files.isLost();
    }

    @Override
    public String lostFilesProblem() {
        return files.problem();
    }

    @Override
    public boolean arePinnedPagesNeeded() {
        return space.misses(store.spaceAwaiting());
    }

    @Override
    public boolean isDiskLow() {
        return space.isLow();
    }

    @Override
    public boolean areManyPagesPinned() {
        return space.isSignificant(store.spaceAwaiting());
    }

    @Override
    public long fileLength() {
        return store.fileLength();
    }

    @Override
    public long spaceUsed() {
        return store.spaceUsed() - machine.sweep().compactedBytes();
    }

    @Override
    public long snapshotBytes() {
        return store.spaceUsed();
    }

    @Override
    public long freeBytesToReceive(long snapshotBytes) {
        return exchange.bytesToReceive(snapshotBytes) + space.reservedBytes();
    }

    @Override
    public long spaceObtainable() {
        return store.spaceObtainable();
    }

    /** The number of changes of the member list that the last checkpoint covers. */
    public long durableMemberChanges() {
        return durableMemberChanges;
    }

    @Override
    public ReadView pin() {
        return store.pin();
    }

    @Override
    public HistoryHash historyHash(long revision) {
        return revision > 0
                ? HistoryHash.of(store, revision, machine().recentCompactions())
                : new HistoryHash(store, machine().revision());
    }

    @Override
    public long diskFreeBytes() {
        return space.freeBytes();
    }

    @Override
    public long dataFreeBytes() {
        return space.dataFreeBytes();
    }

    @Override
    public Durations commitDurations() {
        return checkpointAgent.stepDurations();
    }

    @Override
    public StorageFigures storageFigures() {
        return new StorageFigures(
                store.writes(),
                background.budget(),
                checkpointAgent.pace(),
                machine.sweep().compactedBytes(),
                store.spaceAwaiting(),
                store.spaceFree(),
                store.spaceReleased(),
                store.spaceCut(),
                store.isConverting(),
                store.pageCache().hasMissedLately(),
                exchange.hasDivergedState(),
                files.isLost(),
                files.isUnsaved(),
                clock.nanoTime());
    }

    @Override
    public long scrubbedBytes() {
        return background.scrubbedBytes();
    }

    @Override
    public long scrubPassCount() {
        return background.scrubPassCount();
    }

    public StateIntegrity integrity() {
        return integrity;
    }

    public RecentDigests digests() {
        return digests;
    }

    /** For the simulator's and the tests' checks. */
    public StateMachine inspectMachine() {
        return machine;
    }

    /** For the simulator's and the tests' checks. */
    public PageStore inspectPages() {
        return store;
    }

    /** On a full disk the page store keeps its last free pages for removals. Call once a duty cycle. */
    public void updateSpacePolicy() {
        store.onlyRemovals(space.isExhausted());
        space.indexBytes(machine.indexes().copiedBytesMax());
    }

    /** Sets what runs the reads that fill the page cache. Until then they run on the node's thread. */
    public void readers(Executor value) {
        readers = value;
        store.pageCache().readers(readers);
    }

    /** Ends the waits for disk reads that have ended. Call once a duty cycle, before anything reads the state. */
    public void pollDiskReads(long nowNs, long activeNs) {
        store.pageCache().poll(nowNs, activeNs);
        if (!isFenced()) {
            store.sharedExtents().poll();
        }
    }

    /** The batch of the current state, in which {@link #apply} is cheaper. */
    public ApplyBatch batch() {
        return machine.batch();
    }

    /** Applies the next committed entry. {@code reply} is null if no client of this member waits for it. */
    public void apply(long logIndex, EntryView entry, ReplyEncoder reply) {
        machine.apply(
                logIndex,
                entry.term(),
                entry.type(),
                entry.buffer(),
                entry.offset(),
                entry.length(),
                entry.crc(),
                reply);
        recordDigest();
    }

    /** While a received snapshot waits to be installed, no checkpoint begins. */
    public void expectInstall(boolean isExpected) {
        isInstallExpected = isExpected;
    }

    /** Replaces the state with the received snapshot. No checkpoint is in progress. */
    public void installSnapshot() {
        store.pageCache().abandonReads();
        boolean wasEmpty = machine.appliedIndex() == 0;
        if (integrity.isDiverged()) {
            saveDivergedState();
        }
        current.close();
        adopt(exchange.installIncoming(wasEmpty, integrity.isDiverged()));
        isInstallExpected = false;
        onReplaced.run();
        integrity.unfence(machine.appliedIndex());
    }

    /** The WAL is not set aside with the page file, so that file must hold the entries since the last checkpoint. */
    private void saveDivergedState() {
        try {
            store.checkpoint();
        } catch (StorageException e) {
            if (e.kind() != StorageException.Kind.CORRUPT && e.kind() != StorageException.Kind.NO_SPACE) {
                throw e;
            }
            LOG.warn("the diverged state is kept only as of its last checkpoint: {}", e.getMessage());
        }
    }

    public boolean isCheckpointing() {
        return checkpointAgent.isBusy();
    }

    /** The progress of the running checkpoint; 1 once its root is durable, or if there is none. */
    public double checkpointProgress() {
        return checkpointAgent.progress();
    }

    /** Sets the speed of the running checkpoint. It is urgent regardless if an incoming snapshot waits for it. */
    public void paceCheckpoint(Speed speed) {
        checkpointAgent.pace().speed(isInstallExpected || checkpointAgent.isSavingIncoming() ? Speed.URGENT : speed);
    }

    /** False during another checkpoint, while a snapshot is about to be installed, and after a loss of files. */
    public boolean mayCheckpoint() {
        return !isCheckpointing() && !isInstallExpected && !areFilesLost();
    }

    /** Whether a checkpoint would persist changes or free space. */
    public boolean isCheckpointUseful() {
        return store.checkpointWanted();
    }

    /** Hands a checkpoint to the checkpoint agent; false, with nothing changed, if the disk is too full. */
    public boolean beginCheckpoint() {
        Checkpoint checkpoint;
        try {
            checkpoint = store.begin();
        } catch (StorageException e) {
            if (e.kind() == StorageException.Kind.NO_SPACE && space.isExhausted()) {
                return false;
            }
            throw e;
        }
        checkpointingMemberChanges = machine.members().changeCount();
        checkpointAgent.submit(checkpoint);
        checkpointAgent.wake();
        return true;
    }

    /** Returns true once for each checkpoint that has become durable. */
    public boolean pollCheckpoint() {
        Checkpoint done;
        try {
            done = checkpointAgent.pollDone();
        } catch (StorageException e) {
            if (e.kind() != StorageException.Kind.CORRUPT || !isFenced()) {
                throw e;
            }
            LOG.warn("abandoned a checkpoint of the fenced state: {}", e.getMessage());
            return false;
        }
        if (done == null) {
            return false;
        }
        store.complete(done);
        durableMemberChanges = checkpointingMemberChanges;
        return true;
    }

    /** Whether an entry of this length can be applied without waiting for the page file; if not, a wake-up follows. */
    public boolean isReadyFor(int entryLength) {
        return writerAgent.isReady(store, entryLength + VERSION_OVERHEAD_BYTES);
    }

    /** A client's request has arrived, so the node is not idle. */
    public void onRequest(long nowNs) {
        background.budget().onRequest(nowNs);
    }

    /** Compaction in step with the writes; page reclamation and the scrub in a bounded share of the time. */
    public int doBackgroundWork(boolean isNodeBusy, BackgroundWork.Need need, long nowNs) {
        if (spaceAgent.isWanted()) {
            spaceAgent.wake();
        }
        if (isNodeBusy) {
            background.budget().onForegroundWork(nowNs);
        }
        if (isFenced() || areFilesLost()) {
            background.suspend();
            return 0;
        }
        store.checkWrites();
        writerAgent.wakeFor(store);
        return background.doWork(space.isExhausted(), need, nowNs);
    }

    /** Whether background work or a disk read is under way, which needs duty cycles to continue. */
    public boolean hasBackgroundWork() {
        return background.isUnderWay() || store.pageCache().isReading();
    }

    /** The time after which {@link #doBackgroundWork} should be called again; 0 if it can wait for the next tick. */
    public long backgroundDelayNs() {
        return background.delayNs();
    }

    /** Writes a checkpoint on the calling thread, after the agents have stopped. */
    public void finalCheckpoint() {
        paceCheckpoint(Speed.URGENT);
        while (checkpointAgent.isBusy()) {
            checkpointAgent.doWork();
            pollCheckpoint();
        }
        store.checkpoint();
    }

    @Override
    public void close() {
        current.close();
    }

    private void adopt(OpenState state) {
        current = state;
        store = state.store();
        writerAgent.current(store);
        store.pageCache().readers(readers);
        background.restart(state);
        machine = state.machine();
        machine.yieldHook(applyYield);
        digests.clear();
        recordDigest();
    }

    /** A joining member has no state before its first snapshot, and so no digest to compare. */
    private void recordDigest() {
        if (!machine.members().membership().isEmpty()) {
            digests.note(machine.appliedIndex(), machine.digestLow(), machine.digestHigh());
        }
    }
}
