package io.stele.simulator.cluster;

import static io.stele.simulator.SimTime.MS_NS;

import io.stele.consensus.RaftTrace;
import io.stele.consensus.Role;
import io.stele.index.KeyIndex;
import io.stele.index.sim.HeapKeyIndex;
import io.stele.machine.StateMachine;
import io.stele.server.node.Node;
import io.stele.server.node.NodeContext;
import io.stele.server.sim.SimHost;
import io.stele.server.sim.SimThread;
import io.stele.server.sim.Wiring;
import io.stele.simulator.Coverage.Total;
import io.stele.simulator.Decision;
import io.stele.simulator.NodeSettings;
import io.stele.simulator.ObservedLink;
import io.stele.simulator.Ports;
import io.stele.simulator.Prng;
import io.stele.simulator.Sometimes;
import io.stele.simulator.check.DiskCheck;
import io.stele.simulator.cluster.DiskDelay.Calls;
import io.stele.simulator.cluster.check.DurabilityCheck;
import io.stele.simulator.cluster.check.LogTracker;
import io.stele.simulator.workload.Identity;
import io.stele.storage.file.FileStore;
import io.stele.storage.file.StorageException;
import io.stele.storage.file.UnsupportedVersionException;
import io.stele.storage.file.sim.SimCrash;
import io.stele.storage.file.sim.SimDisk;
import io.stele.transport.client.ClientLink;
import io.stele.transport.client.sim.SimClient;
import io.stele.transport.peer.PeerLink;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Schedules the threads of one {@link SimHost} from the seed, and reports what they do to the checks. */
public final class SimMember {
    private static final long PAGES_PERIOD_NS = 20 * MS_NS;
    private static final long WRITER_PERIOD_NS = 500 * MS_NS;
    private static final int SUPERBLOCK_SYNCS = 2;

    public final int number;
    public final String name;
    public final SimHost host;
    public final SimDisk disk;
    public final LogTracker log = new LogTracker();
    final MemberRot rot;
    final OldImages images;
    final DiskDelay delay = new DiskDelay();

    /** Null if the members do not back up. */
    final MemberBackup backup;

    final List<ConnectedClient> connectedClients = new ArrayList<>();
    final NodeSettings settings;
    private final ClusterWorld world;
    private final int nodeSlot;
    private final int syncSlot;
    private final int checkpointSlot;
    private final int writerSlot;
    private final int spaceSlot;
    private final SplittableRandom random;
    /** Null if all pages stay cached. */
    private MemberPageCache pageCache;

    /** Null while no process runs, and in the seeds without them. */
    private InterleavedReads interleaved;

    DiskFaultInjector diskFaults;
    private Build build;
    private MemberClock clock;
    private int bootNumber;
    private int startsToFail;
    private long idleNs;
    private long pausedUntilNs;
    private long appendedPosition;
    private long applied;
    private long voteSaveBeganNs = -1;
    private long voteSaveNs;
    private StateMachine machineSeen;
    private int installCount;
    private long lastTurnNs;
    private long sleptNs;

    private boolean isClosing;

    /** Until when each thread, by its slot, waits for syncs of the {@link Environment}. */
    private final Map<Integer, Long> syncingUntilNs = new HashMap<>();

    /** The disk's syncs that have been charged to a thread, and what those of the current duty cycle took. */
    private long chargedSyncs;

    private long blockedNs;

    /** The syncs that each thread has waited for ahead of its next step. */
    private final Map<Integer, Integer> begunSyncs = new HashMap<>();

    /** Whether it will not start again. */
    boolean isGone;

    SimMember(ClusterWorld world, int number, SimHost host) {
        this.world = world;
        this.number = number;
        this.host = host;
        name = host.name();
        disk = host.disk();
        rot = new MemberRot(world, this);
        images = new OldImages(world, this);
        settings = world.options.settings(number);
        random = world.prng.stream(Decision.SCHEDULE, number, 0);
        nodeSlot = world.scheduler.add(() -> turn(this::stepNodeAgent));
        syncSlot = world.scheduler.add(() -> turn(this::stepSyncAgent));
        checkpointSlot = world.scheduler.add(() -> turn(this::stepCheckpointAgent));
        writerSlot = world.scheduler.add(() -> turn(this::stepWriterAgent));
        spaceSlot = world.scheduler.add(() -> turn(this::stepSpaceAgent));
        backup = world.options.backup == null ? null : new MemberBackup(world, this);
        pageCache = world.options.has(Feature.COLD_PAGE_CACHE) ? new MemberPageCache(world, this) : null;
    }

    public Node node() {
        return host.node();
    }

    /** The build that its process runs, or ran last. */
    public Build build() {
        return build;
    }

    public int bootNumber() {
        return bootNumber;
    }

    /** The seed of its current process, by which its peers know that process. */
    long bootId() {
        return Prng.hash(world.prng.seed(), Decision.BOOT, number, bootNumber) >>> 1 | 1;
    }

    public long memberId() {
        return host.memberId();
    }

    /** The applied index after its last duty cycle. */
    public long applied() {
        return applied;
    }

    /** Snapshots installed by all its processes. */
    int installCount() {
        return installCount;
    }

    /** The time on its own clock. */
    long nanoTime() {
        return clock.nanoTime();
    }

    boolean isUp() {
        return node() != null;
    }

    boolean isLeader() {
        return isUp() && node().raft().role() == Role.LEADER;
    }

    /** Starts its process, if the disk lets it. */
    void boot() {
        if (isUp() || isGone) {
            return;
        }
        bootNumber++;
        build = world.rollout.installedOn(this);
        diskFaults = new DiskFaultInjector(world, this);
        turn(() -> {
            rot.look();
            if (!rot.isDamaged()) {
                DiskCheck.beforeStart(disk);
            }
            SimDisk before = disk.copy();
            try {
                open();
            } catch (UnsupportedVersionException e) {
                world.levels.onRefusedStart(this, before, e);
                stopAsTooOld(e);
            }
        });
    }

    private void open() {
        long nowNs = world.time.nanoTime();
        long currentBootNumber = bootNumber;
        long driftMax = world.options.driftPpmMax;
        SplittableRandom clocks = world.prng.stream(Decision.CLOCK, number, currentBootNumber);
        long driftPpm = driftMax == 0 ? 0 : clocks.nextLong(2 * driftMax + 1) - driftMax;
        clock = new MemberClock(world.time, 1 + clocks.nextLong(1L << 40), driftPpm);
        idleNs = world.options.heartbeatMs * MS_NS / 5;
        delay.end();
        pausedUntilNs = 0;
        lastTurnNs = nowNs;
        sleptNs = 0;
        world.log(name + ": boot " + bootNumber + " begins");
        failStarts();
        disk.plan(diskFaults);
        chargedSyncs = disk.syncCount();
        world.onOpening(this);
        host.limitClients(settings.clientInFlightMax, settings.clientQueueBytes);
        Observers observers = new Observers();
        host.start(context(), observers);
        if (world.options.has(Feature.PROBED_READS) && world.hasOneHistory()) {
            interleaved = new InterleavedReads(world, this, observers.observed.readers());
        }
        host.copyLentValuesOn(new LateCopies(world, this));
        appendedPosition = -1;
        applied = node().machine().appliedIndex();
        machineSeen = node().machine();
        world.onOpened(this);
        if (backup != null) {
            backup.onOpened(node());
        }
        if (pageCache != null) {
            pageCache.onOpened(node());
        }
        world.scheduler.set(nodeSlot, nowNs + random.nextLong(idleNs));
        world.scheduler.set(syncSlot, nowNs + world.options.fsyncNs);
        world.scheduler.set(checkpointSlot, nowNs + random.nextLong(PAGES_PERIOD_NS));
        world.scheduler.set(writerSlot, nowNs + WRITER_PERIOD_NS);
        world.scheduler.set(spaceSlot, nowNs);
        begunSyncs.clear();
        // No thread runs until the syncs of the recovery have returned.
        List.of(nodeSlot, syncSlot, checkpointSlot, writerSlot, spaceSlot).forEach(slot -> block(slot, blockedNs()));
    }

    /** Its next boot begins with so many starts that end before they meet a peer. */
    void failNextStarts(int count) {
        startsToFail = count;
    }

    private void failStarts() {
        for (; startsToFail > 0; startsToFail--) {
            host.failStart(context(), new Observers());
            world.log(name + ": boot " + bootNumber + " fails");
            world.coverage.note(
                    rot.isOnUndetectedImage() ? Sometimes.START_FAILED_ON_OLD_IMAGE : Sometimes.START_FAILED);
            bootNumber++;
        }
    }

    /** It is about to vote, for itself or for another member. */
    public void onVote() {
        rot.requireDetection("votes");
    }

    private NodeContext context() {
        return settings.tune(new NodeContext())
                .config(world.config(this, false))
                .featureLevel(build.supportedLevel())
                .cycleQuotaNs(world.options.cycleQuotaNs(bootNumber))
                .lineageQuery(world.testbed::query)
                .clock(world.ports.clock(clock))
                .backup(backup == null ? null : backup.context())
                .lineageQuery(world.testbed::query)
                .trace(world.hasOneHistory() ? world.raft.trace(this) : RaftTrace.NONE)
                .watchLimits(world.options.watchLimits(number))
                .machine(limits -> world.options.machineLimits(limits, number))
                .walRetainedBytes(world.options.walRetainedBytes)
                .leaseCheckpointMs(world.options.leaseCheckpointMs)
                .seed(bootId());
    }

    private void onAnswerBegun(long correlationId, boolean isLate) {
        world.answers.onAnswerBegun(node().machine().appliedIndex(), correlationId, isLate);
    }

    SimClient connect() {
        return host.connect().caller(Identity.ROOT.caller());
    }

    /** Sends a request on one of its connections, and has it served at once. */
    void send(SimClient connection, byte[] request) {
        connection.send(new UnsafeBuffer(request), 0, request.length);
        wake(world.time.nanoTime());
    }

    /** Schedules a duty cycle, because input has arrived. */
    void wake(long timeNs) {
        if (isUp()) {
            world.scheduler.sooner(nodeSlot, timeNs);
        }
    }

    void pause(long untilNs) {
        pausedUntilNs = untilNs;
    }

    /** Lets uncached data be read outside the node's thread, in a seed that has no cold page cache. Before a boot. */
    void useReaderThreads() {
        pageCache = pageCache == null ? new MemberPageCache(world, this) : pageCache;
    }

    /** Ends a pause or a disk stall early. */
    void resume() {
        syncingUntilNs.clear();
        pausedUntilNs = 0;
        delay.end();
        if (isUp()) {
            long nowNs = world.time.nanoTime();
            world.scheduler.sooner(nodeSlot, nowNs);
            world.scheduler.sooner(syncSlot, nowNs);
            world.scheduler.sooner(checkpointSlot, nowNs);
            world.scheduler.sooner(writerSlot, nowNs);
            world.scheduler.sooner(spaceSlot, nowNs);
            if (pageCache != null) {
                pageCache.resume();
            }
        }
    }

    /** How long the running thread has waited for syncs in this turn. What it sends now leaves that much later. */
    long blockedNs() {
        blockedNs += world.environment.syncsNs(this, disk.syncCount() - chargedSyncs, random);
        chargedSyncs = disk.syncCount();
        return blockedNs;
    }

    private void block(int slot, long durationNs) {
        syncingUntilNs.put(slot, world.time.nanoTime() + durationNs);
    }

    private boolean isSyncing(int slot) {
        return isLate(slot, syncingUntilNs.getOrDefault(slot, 0L));
    }

    private void turn(Runnable move) {
        chargedSyncs = disk.syncCount();
        blockedNs = 0;
        try {
            move.run();
        } catch (SimCrash crash) {
            reportApplied();
            world.log(name + ": " + crash.getMessage());
            crashProcess();
        } catch (StorageException e) {
            reportApplied();
            world.onStopped(this, e);
            crashProcess();
        } catch (UnsupportedVersionException e) {
            reportApplied();
            world.levels.onStopped(this, rot.isDamaged(), e);
            stopAsTooOld(e);
        }
    }

    private void stopAsTooOld(UnsupportedVersionException e) {
        world.rollout.onTooOld(this);
        end("stops: " + e.getMessage(), host::kill);
    }

    private boolean isLate(int process, long untilNs) {
        if (untilNs > world.time.nanoTime()) {
            world.scheduler.set(process, untilNs);
            return true;
        }
        return false;
    }

    private boolean isLate(int process, Calls calls) {
        return isLate(process, pausedUntilNs)
                || isSyncing(process)
                || isLate(process, delay.endOfCallNs(calls, world.time.nanoTime()));
    }

    private void stepNodeAgent() {
        if (!isUp() || isLate(nodeSlot, pausedUntilNs) || isSyncing(nodeSlot)) {
            return;
        }
        world.onNodeTurn(this);
        boolean isLong = beginLongTurn();
        int work = interleaved == null ? runCycle() : interleaved.stepNode();
        if (isLong) {
            clock.pass(0, 0);
        }
        block(nodeSlot, blockedNs());
        world.ports.afterTurn(node());
        long nowNs = world.time.nanoTime();
        observe();
        if (pageCache != null) {
            pageCache.afterCycle(node());
        }
        if (node().log().appendedPosition() != appendedPosition) {
            appendedPosition = node().log().appendedPosition();
            world.levels.check(this);
            wakeSyncAgent();
        }
        if (node().syncAgent().isSavePending()) {
            wakeSyncAgent();
        }
        if (node().log().wantsWork()) {
            world.scheduler.sooner(spaceSlot, nowNs + world.options.fsyncNs);
        }
        long waitNs = work > 0 ? world.options.cycleNs : node().nodeAgent().dueNs(sleepNs());
        world.scheduler.sooner(nodeSlot, nowNs + waitNs);
        deliverReplies();
    }

    /** A pause ends here, and not before a read that surrounds the cycle: in a long turn, that read takes time. */
    int runCycle() {
        noteGap();
        return host.step(SimThread.NODE);
    }

    /** Gives the I/O thread a turn between two duty cycles. It runs even while the node thread waits for a sync. */
    void runIoThread() {
        if (pausedUntilNs <= world.time.nanoTime() && host.runIoThread()) {
            deliverReplies();
        }
    }

    /** A Raft message is about to leave. */
    void onRaftMessage(DirectBuffer frame, int offset, int length) {
        if (interleaved != null) {
            interleaved.onRaftMessage(frame, offset, length);
        }
    }

    private void onIndexAccess() {
        if (interleaved != null) {
            interleaved.onIndexAccess();
        }
    }

    private void deliverReplies() {
        for (int i = 0; i < connectedClients.size(); i++) {
            connectedClients.get(i).receive();
        }
    }

    private void wakeSyncAgent() {
        if (world.scheduler.timeOf(syncSlot) == Scheduler.NEVER) {
            world.scheduler.set(syncSlot, world.time.nanoTime() + ClusterOptions.around(random, world.options.fsyncNs));
        }
    }

    private long sleepNs() {
        return world.options.has(Feature.SLEEP_UNTIL_DUE) ? node().nodeAgent().sleepNs() : idleNs;
    }

    /** Simulates a slow apply that is too short to count as a process pause. */
    private boolean beginLongTurn() {
        int oneIn = world.options.longTurnOneIn;
        boolean isLong = oneIn > 0 && !world.isFaultPhaseOver && random.nextInt(oneIn) == 0;
        if (isLong) {
            long atMostNs = world.options.electionMs * MS_NS / 4;
            clock.pass(1 + random.nextLong(atMostNs / 2), atMostNs);
        }
        return isLong;
    }

    /** A gap of half an election timeout between duty cycles is a process pause, which stops the lease clock. */
    private void noteGap() {
        sleptNs += gapNs(clock.nextReadingNs());
        lastTurnNs = clock.nextReadingNs();
    }

    /** The time since the last duty cycle, if that counts as a pause; otherwise 0. */
    private long gapNs(long nowNs) {
        long sinceNs = nowNs - lastTurnNs;
        long longNs = world.options.electionMs * MS_NS / 2;
        return sinceNs > longNs + longNs * world.options.driftPpmMax / 1_000_000 + MS_NS ? sinceNs : 0;
    }

    /** The total time for which this process has been paused. */
    long sleptNs() {
        return sleptNs + gapNs(world.time.nanoTime());
    }

    boolean isStalled() {
        return delay.isActive(world.time.nanoTime());
    }

    boolean isPaused() {
        return Math.max(pausedUntilNs, syncingUntilNs.getOrDefault(nodeSlot, 0L)) > world.time.nanoTime();
    }

    private void observe() {
        if (!world.hasOneHistory()) {
            return;
        }
        long now = node().machine().appliedIndex();
        if (node().machine() != machineSeen) {
            machineSeen = node().machine();
            applied = machineSeen.installedIndex();
            installCount++;
            world.onInstalled(this, applied);
        }
        long from = applied;
        applied = now;
        world.onMoved(this, from, now);
        if (interleaved != null) {
            interleaved.checkHits();
        }
    }

    /** The last duty cycle was interrupted, but clients may have replies for the entries that it applied. */
    private void reportApplied() {
        if (world.hasOneHistory() && node() != null && node().machine() == machineSeen) {
            long from = applied;
            applied = Math.max(from, node().machine().appliedIndex());
            if (applied > from) {
                world.coverage.note(Sometimes.STOPPED_IN_CYCLE_THAT_APPLIED);
            }
            world.onApplied(this, from, applied);
        }
    }

    /** How long this member's last save of a term or vote took, or has taken so far. */
    long voteSaveNs() {
        return voteSaveBeganNs < 0 ? voteSaveNs : world.time.nanoTime() - voteSaveBeganNs;
    }

    private void timeVoteSave() {
        voteSaveNs = voteSaveNs();
        if (!isUp() || !node().superblock().hasNotedVote()) {
            voteSaveBeganNs = -1;
        } else if (voteSaveBeganNs < 0) {
            voteSaveBeganNs = world.time.nanoTime();
        }
    }

    private void stepSyncAgent() {
        timeVoteSave();
        if (!isUp() || isLate(syncSlot, Calls.WAL_SYNCS)) {
            return;
        }
        boolean savesSuperblock = node().syncAgent().isSavePending();
        if (node().syncAgent().hasWork() && beginsSyncs(syncSlot, savesSuperblock ? SUPERBLOCK_SYNCS : 1)) {
            return;
        }
        begunSyncs.remove(syncSlot);
        if (host.step(SimThread.SYNC) > 0) {
            timeVoteSave();
            wake(world.time.nanoTime());
        }
        if (node().syncAgent().hasWork()) {
            wakeSyncAgent();
        }
    }

    /** Makes a thread wait before a step, so that its result is neither durable nor visible until the time is over. */
    private boolean beginsSyncs(int slot, int count) {
        if (begunSyncs.getOrDefault(slot, 0) >= count) {
            return false;
        }
        begunSyncs.put(slot, count);
        block(slot, world.environment.syncsNs(this, count, random));
        return isSyncing(slot);
    }

    private void stepSpaceAgent() {
        if (!isUp() || isLate(spaceSlot, Calls.CHECKPOINTS)) {
            return;
        }
        if (node().superblock().hasNotes()) {
            if (beginsSyncs(spaceSlot, SUPERBLOCK_SYNCS)) {
                return;
            }
            chargedSyncs += SUPERBLOCK_SYNCS;
        }
        begunSyncs.remove(spaceSlot);
        afterBackgroundStep(spaceSlot, host.step(SimThread.SPACE));
    }

    private void stepCheckpointAgent() {
        if (!isUp() || isLate(checkpointSlot, Calls.CHECKPOINTS)) {
            return;
        }
        afterBackgroundStep(checkpointSlot, host.step(SimThread.CHECKPOINT));
    }

    private void afterBackgroundStep(int slot, int work) {
        block(slot, blockedNs());
        long nowNs = world.time.nanoTime();
        if (work > 0) {
            wake(nowNs);
        }
        world.scheduler.sooner(
                slot, nowNs + (work > 0 ? ClusterOptions.around(random, world.options.fsyncNs) : PAGES_PERIOD_NS));
    }

    /** The agent runs late, so that reads, views and checkpoints meet values that are not in the file yet. */
    private void wakeWriterAgent() {
        world.scheduler.sooner(
                writerSlot, world.time.nanoTime() + ClusterOptions.around(random, world.options.fsyncNs));
    }

    private void stepWriterAgent() {
        if (!isUp() || isLate(writerSlot, Calls.VALUE_WRITES)) {
            return;
        }
        if (host.step(SimThread.WRITER) > 0) {
            wakeWriterAgent();
        }
        block(writerSlot, blockedNs());
        world.scheduler.sooner(writerSlot, world.time.nanoTime() + WRITER_PERIOD_NS);
    }

    /** The machine loses its power. */
    void powerCut() {
        end("power cut", () -> host.cutPower(random.nextLong()));
    }

    /** Kills the process. The page cache survives. */
    void kill() {
        world.coverage.note(Sometimes.PROCESS_KILLED);
        end("killed", host::kill);
    }

    /**
     * Cuts the power or kills the process. After a failed msync it always cuts the power, as {@code World} explains.
     */
    private void crashProcess() {
        if (random.nextBoolean() || diskFaults.pageSyncFailed()) {
            powerCut();
        } else {
            kill();
        }
    }

    private void end(String how, Runnable onHost) {
        world.coverage.note(Total.CRASHES);
        if (!isClosing) {
            world.onEnding(this);
        }
        world.log(name + ": " + how);
        onHost.run();
        forget();
        world.ports.node(number).afterCrash(disk);
        world.onEnded(this);
    }

    /** Stops the process cleanly. */
    void close() {
        if (!isUp()) {
            return;
        }
        turn(() -> {
            world.coverage.note(Sometimes.CLEAN_STOP);
            world.onEnding(this);
            isClosing = true;
            host.stop();
            log.onAllSynced();
            world.log(name + ": clean stop");
            forget();
            world.onEnded(this);
        });
    }

    private void forget() {
        isClosing = false;
        machineSeen = null;
        interleaved = null;
        world.scheduler.set(nodeSlot, Scheduler.NEVER);
        world.scheduler.set(syncSlot, Scheduler.NEVER);
        world.scheduler.set(checkpointSlot, Scheduler.NEVER);
        world.scheduler.set(writerSlot, Scheduler.NEVER);
        world.scheduler.set(spaceSlot, Scheduler.NEVER);
        for (ConnectedClient client : new ArrayList<>(connectedClients)) {
            client.lose();
        }
    }

    @Override
    public String toString() {
        return name;
    }

    /** Connects a process to the checks, the scheduler and any planted bug. */
    private final class Observers implements Wiring {
        private final Ports ports = world.ports.node(number);
        private ObservedLink observed;

        @Override
        public FileStore files(FileStore files) {
            return ports.files(files, bootNumber);
        }

        @Override
        public KeyIndex index(KeyIndex index) {
            return ports.index(((HeapKeyIndex) index).hook(SimMember.this::onIndexAccess));
        }

        @Override
        public ClientLink clients(ClientLink link) {
            observed = new ObservedLink(link, world.coverage, SimMember.this::onAnswerBegun);
            return ports.clients(observed);
        }

        @Override
        public PeerLink peers(PeerLink link) {
            if (!world.hasOneHistory()) {
                return link;
            }
            DurabilityCheck durability = new DurabilityCheck(SimMember.this, world.raft, diskFaults::takeVoteSynced);
            return world.ports.peers(new ObservedPeers(link, durability, SimMember.this, world));
        }

        @Override
        public void beforeAgents(Node node) {
            node.writerAgent().wakers(() -> wake(world.time.nanoTime()), SimMember.this::wakeWriterAgent);
        }
    }
}
