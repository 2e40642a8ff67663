package io.stele.simulator.cluster;

import static io.stele.simulator.SimTime.MS_NS;

import io.stele.consensus.RaftTrace;
import io.stele.consensus.Role;
import io.stele.index.KeyIndex;
import io.stele.index.sim.HeapKeyIndex;
import io.stele.node.Node;
import io.stele.node.NodeContext;
import io.stele.node.recovery.rules.KeptMember;
import io.stele.node.sim.SimHost;
import io.stele.node.sim.SimThread;
import io.stele.node.sim.Wiring;
import io.stele.simulator.Build;
import io.stele.simulator.Coverage.Total;
import io.stele.simulator.Decision;
import io.stele.simulator.NodeSettings;
import io.stele.simulator.ObservedLink;
import io.stele.simulator.Ports;
import io.stele.simulator.Prng;
import io.stele.simulator.Sometimes;
import io.stele.simulator.check.DiskCheck;
import io.stele.simulator.cluster.check.DurabilityCheck;
import io.stele.simulator.cluster.check.TrackedMember;
import io.stele.simulator.workload.Identity;
import io.stele.storage.file.FileStore;
import io.stele.storage.file.StorageException;
import io.stele.storage.file.UnsupportedVersionException;
import io.stele.storage.file.sim.DiskFault;
import io.stele.storage.file.sim.SimCrash;
import io.stele.storage.file.sim.SimDisk;
import io.stele.transport.peer.PeerLink;
import io.stele.transport.server.ClientLink;
import io.stele.transport.server.sim.SimClient;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Starts and ends the processes of one {@link SimHost}, runs their node thread, and reports both to the checks. */
final class SimMember {
    final int number;
    final String name;
    final SimHost host;
    final SimDisk disk;
    final TrackedMember tracked;
    final MemberThreads threads;
    final DiskAgents diskAgents;
    final MemberRot rot;
    final NodeSettings settings;
    final List<ConnectedClient> connectedClients = new ArrayList<>();

    /** Null if the members do not back up. */
    final MemberBackup backup;

    /** It has joined as a read replica, or the administrator has tried to demote it. */
    boolean mayBeReplica;

    boolean hasClusterKeys = true;

    /** Whether it will not start again. */
    boolean isGone;

    /** Unless null, its next start follows a request of {@code stele recover} that keeps these members. */
    List<KeptMember> recovery;

    private final ClusterWorld world;
    private final SplittableRandom random;

    /** Null if all pages stay cached. */
    private MemberPageCache pageCache;

    private boolean hasKnownLeader;
    private long catchUpIndex;
    private int startsToFail;
    private long slowCycleNs;
    private long slowUntilNs;

    // The parts of the current process.
    DiskFaultInjector diskFaults;
    private MemberClock clock;
    private PauseMeter pauses;
    private boolean isClosing;

    /** Null while no process runs, and without {@link Feature#PROBED_READS}. */
    private InterleavedReads interleaved;

    SimMember(ClusterWorld world, int number, SimHost host) {
        this.world = world;
        this.number = number;
        this.host = host;
        name = host.name();
        disk = host.disk();
        tracked = new TrackedMember(number, host);
        rot = new MemberRot(world.run, tracked);
        settings = world.options.settings(number);
        random = world.prng.stream(Decision.SCHEDULE, number, 0);
        threads = new MemberThreads(world.run, tracked, random);
        diskAgents = new DiskAgents(world.run, tracked, threads, random);
        threads.add(SimThread.NODE, () -> turn(this::stepNode));
        threads.add(SimThread.SYNC, () -> turn(diskAgents::stepSync));
        threads.add(SimThread.CHECKPOINT, () -> turn(diskAgents::stepCheckpoint));
        threads.add(SimThread.WRITER, () -> turn(diskAgents::stepWriter));
        threads.add(SimThread.SPACE, () -> turn(diskAgents::stepSpace));
        backup = world.options.backup == null ? null : new MemberBackup(world.run, world.backups, tracked, threads);
        if (world.options.has(Feature.COLD_PAGE_CACHE)) {
            useReaderThreads();
        }
    }

    Node node() {
        return host.node();
    }

    long memberId() {
        return host.memberId();
    }

    Build build() {
        return tracked.build();
    }

    int bootNumber() {
        return tracked.bootNumber();
    }

    /** The oldest state from which it may answer a request that arrives now. */
    long oldestServedIndex() {
        return Math.max(applied(), catchUpIndex);
    }

    /** A member with an empty log must catch up with all that was applied before it first heard of a leader. */
    void noteCatchUpIndex() {
        hasKnownLeader |= node().raft().leaderId() != 0;
        if (!hasKnownLeader && node().log().lastIndex() == 0) {
            catchUpIndex = world.prefix.lastIndex();
        }
    }

    long applied() {
        return tracked.applied();
    }

    /** The seed of its current process, by which its peers know that process. */
    long bootId() {
        return Prng.hash(world.prng.seed(), Decision.BOOT, number, bootNumber()) >>> 1 | 1;
    }

    boolean isUp() {
        return tracked.isUp();
    }

    boolean isLeader() {
        return isUp() && node().raft().role() == Role.LEADER;
    }

    boolean isPaused() {
        return threads.isNodeBlocked();
    }

    /** The total time for which this process has been paused. */
    long sleptNs() {
        return pauses.pausedNs(world.time.nanoTime());
    }

    /** Lets uncached data be read outside the node's thread. Call it before a boot. */
    void useReaderThreads() {
        pageCache = pageCache == null ? new MemberPageCache(world.run, tracked, threads) : pageCache;
    }

    /** Its next boot begins with so many starts that end before they meet a peer. */
    void failNextStarts(int count) {
        startsToFail = count;
    }

    /** Starts its process, if the disk lets it. */
    void boot() {
        boot(0, DiskFault.NONE);
    }

    /** Likewise, with a fault after so many disk calls. */
    void boot(long calls, DiskFault fault) {
        if (isUp() || isGone) {
            return;
        }
        tracked.onStarting(world.rollout.installedOn(this));
        diskFaults = new DiskFaultInjector(world.run, name);
        diskFaults.arm(calls, fault);
        turn(() -> {
            rot.checkRepair();
            if (!rot.isDamaged()) {
                DiskCheck.beforeStart(disk);
            }
            SimDisk before = disk.copy();
            try {
                open();
            } catch (UnsupportedVersionException e) {
                world.levels.onRefusedStart(tracked, before, e);
                stopAsTooOld(e);
            }
        });
    }

    private void open() {
        long nowNs = world.time.nanoTime();
        long driftMax = world.options.driftPpmMax;
        SplittableRandom clocks = world.prng.stream(Decision.CLOCK, number, bootNumber());
        long driftPpm = driftMax == 0 ? 0 : clocks.nextLong(2 * driftMax + 1) - driftMax;
        if (driftPpm != 0) {
            world.coverage.note(BackgroundFault.CLOCK_DRIFT);
        }
        clock = new MemberClock(world.time, 1 + clocks.nextLong(1L << 40), driftPpm);
        pauses = new PauseMeter(world.options, nowNs);
        threads.onStarting();
        world.log(name + ": boot " + bootNumber() + " begins");
        failStarts();
        disk.plan(diskFaults);
        threads.beginTurn(); // the syncs of the failed starts take no time
        world.raft.onOpening();
        host.limitClients(settings.clientInFlightMax, settings.clientQueueBytes);
        Observers observers = new Observers();
        host.start(context(), observers);
        if (world.options.has(Feature.PROBED_READS) && world.hasOneTimeline()) {
            interleaved = new InterleavedReads(world, tracked, this::runCycle, observers.observed.readers());
        }
        host.copyLentValuesOn(new LateCopies(world.run, tracked, threads));
        tracked.onOpened();
        world.onOpened(this);
        if (backsUp()) {
            backup.onOpened(node(), clock);
        }
        if (pageCache != null) {
            pageCache.onOpened(node());
        }
        threads.schedule(SimThread.NODE, nowNs + random.nextLong(pollNs()));
        diskAgents.onOpened(nowNs);
        threads.onOpened();
    }

    private void failStarts() {
        for (; startsToFail > 0; startsToFail--) {
            host.failStart(context(), new Observers());
            world.log(name + ": boot " + bootNumber() + " fails");
            world.coverage.note(ClusterFault.FAILED_STARTS);
            world.coverage.note(
                    rot.isOnUndetectedImage() ? Sometimes.START_FAILED_ON_OLD_IMAGE : Sometimes.START_FAILED);
            tracked.onStarting(build());
        }
    }

    private NodeContext context() {
        return settings.tune(new NodeContext())
                .hasClusterKeys(hasClusterKeys)
                .config(world.config(this, false))
                .featureLevel(build().supportedLevel())
                .cycleQuotaNs(world.options.cycleQuotaNs(bootNumber()))
                .timelineQuery(world.testbed::query)
                .clock(world.ports.clock(clock))
                .backup(backsUp() ? backup.context() : null)
                .recovers(recovery != null)
                .keptMembers(recovery == null ? List.of() : recovery)
                .trace(world.hasOneTimeline() ? world.raft.trace(tracked) : RaftTrace.NONE)
                .watchLimits(world.options.watchLimits(number))
                .machine(limits -> world.options.machineLimits(limits, number))
                .walRetainedBytes(world.options.walRetainedBytes)
                .leaseCheckpointMs(world.options.leaseCheckpointMs)
                .seed(bootId());
    }

    /** The check of the backup follows one timeline. */
    private boolean backsUp() {
        return backup != null && world.hasOneTimeline();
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
        threads.wakeNode(timeNs);
    }

    void pause(long untilNs) {
        threads.pause(untilNs);
    }

    /** Until that time, each duty cycle that has work takes this long. */
    void slowDown(long cycleNs, long untilNs) {
        slowCycleNs = cycleNs;
        slowUntilNs = untilNs;
    }

    /** Ends a pause or a disk stall early. */
    void resume() {
        threads.resume();
        if (isUp() && pageCache != null) {
            pageCache.resume();
        }
    }

    /** Runs a step of one thread, and ends the process if the step crashes or stops it. */
    private void turn(Runnable step) {
        threads.beginTurn();
        try {
            step.run();
        } catch (SimCrash crash) {
            reportInterruptedCycle();
            world.log(name + ": " + crash.getMessage());
            crashProcess();
        } catch (StorageException e) {
            reportInterruptedCycle();
            world.onStopped(this, e);
            crashProcess();
        } catch (UnsupportedVersionException e) {
            reportInterruptedCycle();
            world.levels.onStopped(tracked, rot.isDamaged(), e);
            stopAsTooOld(e);
        }
    }

    private void stopAsTooOld(UnsupportedVersionException e) {
        world.rollout.onTooOld(this);
        end("stops: " + e.getMessage(), host::kill);
    }

    private void stepNode() {
        if (!isUp() || threads.postpones(SimThread.NODE)) {
            return;
        }
        world.onNodeTurn(this);
        boolean isSlow = beginSlowCycle();
        int work = interleaved == null ? runCycle() : interleaved.stepNode();
        if (isSlow) {
            clock.pass(0, 0);
        }
        threads.endTurn(SimThread.NODE);
        world.ports.afterTurn(node());
        long nowNs = world.time.nanoTime();
        if (work > 0 && nowNs < slowUntilNs && !world.run.isFaultPhaseOver) {
            threads.stallNode(nowNs + slowCycleNs);
        }
        reportCycle();
        if (pageCache != null) {
            pageCache.afterCycle(node());
        }
        if (diskAgents.afterCycle(nowNs)) {
            world.levels.check(tracked);
        }
        long waitNs = work > 0 ? world.options.cycleNs : node().nodeAgent().dueNs(sleepNs());
        threads.wake(SimThread.NODE, nowNs + waitNs);
        deliverReplies();
    }

    /** A pause lasts until the cycle itself begins, because a read that surrounds a slow cycle also takes time. */
    private int runCycle() {
        pauses.onCycle(clock.nextReadingNs());
        return host.step(SimThread.NODE);
    }

    /** Gives the I/O thread a turn between two duty cycles. It runs even while the node thread waits for a sync. */
    void runIoThread() {
        if (!threads.isProcessPaused() && host.runIoThread()) {
            deliverReplies();
        }
    }

    private void deliverReplies() {
        for (int i = 0; i < connectedClients.size(); i++) {
            connectedClients.get(i).receive();
        }
    }

    private long sleepNs() {
        return world.options.has(Feature.SLEEP_UNTIL_DUE) ? node().nodeAgent().sleepNs() : pollNs();
    }

    private long pollNs() {
        return world.options.heartbeatMs * MS_NS / 5;
    }

    /** Simulates a slow apply that is too short to count as a process pause. */
    private boolean beginSlowCycle() {
        int oneIn = world.options.slowCycleOneIn;
        boolean isSlow = oneIn > 0 && !world.run.isFaultPhaseOver && random.nextInt(oneIn) == 0;
        if (isSlow) {
            world.coverage.note(BackgroundFault.SLOW_CYCLE);
            long atMostNs = world.options.electionMs * MS_NS / 4;
            clock.pass(1 + random.nextLong(atMostNs / 2), atMostNs);
        }
        return isSlow;
    }

    private void reportCycle() {
        if (!world.hasOneTimeline()) {
            return;
        }
        if (tracked.hasNewState()) {
            tracked.onInstalled();
            world.onInstalled(this, applied());
        }
        long from = applied();
        tracked.onApplied(node().machine().appliedIndex());
        world.onMoved(this, from, applied());
        if (interleaved != null) {
            interleaved.checkHits();
        }
    }

    /** Clients may have replies for the entries that an interrupted duty cycle applied. */
    private void reportInterruptedCycle() {
        if (world.hasOneTimeline() && isUp() && !tracked.hasNewState()) {
            long from = applied();
            tracked.onApplied(Math.max(from, node().machine().appliedIndex()));
            if (applied() > from) {
                world.coverage.note(Sometimes.STOPPED_IN_CYCLE_THAT_APPLIED);
            }
            world.onApplied(this, from, applied());
        }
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
            tracked.log.onAllSynced();
            world.log(name + ": clean stop");
            forget();
            world.onEnded(this);
        });
    }

    private void forget() {
        isClosing = false;
        interleaved = null;
        tracked.onEnded();
        threads.onEnded();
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
            return ports.files(files, bootNumber());
        }

        @Override
        public KeyIndex index(KeyIndex index) {
            return ports.index(((HeapKeyIndex) index).hook(this::onIndexAccess));
        }

        @Override
        public ClientLink clients(ClientLink link) {
            observed = new ObservedLink(link, world.coverage, SimMember.this::onAnswerBegun);
            return ports.clients(observed);
        }

        @Override
        public PeerLink peers(PeerLink link) {
            if (!world.hasOneTimeline()) {
                return link;
            }
            DurabilityCheck durability = new DurabilityCheck(
                    tracked, world.raft, diskFaults::takeVoteSynced, () -> rot.requireDetection("votes"));
            return world.ports.peers(new ObservedPeers(link, durability, tracked, world, this::onRaftMessage));
        }

        @Override
        public void beforeAgents(Node node) {
            node.writerAgent().wakers(() -> wake(world.time.nanoTime()), diskAgents::wakeWriter);
        }

        private void onRaftMessage(DirectBuffer frame, int offset, int length) {
            if (interleaved != null) {
                interleaved.onRaftMessage(frame, offset, length);
            }
        }

        private void onIndexAccess() {
            if (interleaved != null) {
                interleaved.onIndexAccess();
            }
        }
    }
}
