package io.stele.simulator.single;

import io.stele.index.KeyIndex;
import io.stele.node.Node;
import io.stele.node.NodeContext;
import io.stele.node.sim.SimHost;
import io.stele.node.sim.SimThread;
import io.stele.node.sim.Testbed;
import io.stele.node.sim.Wiring;
import io.stele.simulator.Coverage;
import io.stele.simulator.Coverage.Total;
import io.stele.simulator.NodeLogs;
import io.stele.simulator.NodeSettings;
import io.stele.simulator.ObservedLink;
import io.stele.simulator.Ports;
import io.stele.simulator.SimTime;
import io.stele.simulator.Sometimes;
import io.stele.simulator.Trace;
import io.stele.simulator.Verdict;
import io.stele.simulator.Violation;
import io.stele.simulator.check.CommittedPrefix;
import io.stele.simulator.check.DiskCheck;
import io.stele.simulator.check.ReplyCheck;
import io.stele.simulator.model.ReferenceModel;
import io.stele.simulator.workload.Call;
import io.stele.simulator.workload.RequestWriter;
import io.stele.storage.file.DiskWrites;
import io.stele.storage.file.FileStore;
import io.stele.storage.file.sim.DiskFault;
import io.stele.transport.server.ClientLink;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/**
 * One node with its disk, clock and clients, all run by one thread. The driver chooses which actor runs next, and this
 * class checks the results.
 *
 * <p>A {@link io.stele.storage.file.sim.SimCrash} or an exception of the node propagates from the method that ran it.
 * The driver then calls {@link #powerCut} or {@link #kill}.
 */
public final class World {
    /** The parts that the driver schedules. */
    enum Actor {
        BOOT,
        NODE,
        SYNC,
        CHECKPOINT
    }

    /** Rounds within which a node without faults must complete any request. */
    private static final int ROUNDS_MAX = 20_000;

    private static final long ROUND_NS = 1_000_000;

    public final Trace trace;
    public final Coverage coverage = new Coverage();
    final NodeSettings settings;
    final Ports ports;
    SimHost host = Testbed.singleHost("sim");
    final SimTime clock = new SimTime();
    final CommittedPrefix prefix = new CommittedPrefix();
    public final ReplyCheck answers = new ReplyCheck(new ReferenceModel(), coverage);
    /** The first client verifies data; the others generate load. */
    final List<NodeClient> clients = new ArrayList<>();

    Actor stepping = Actor.BOOT;
    Injection injection;
    private Node node;
    private int bootNumber;
    private long lastCorrelationId;
    private long applied;
    private long compactRevision = -1;
    private long appendedBeforeEnd;
    private long logLength;
    private long scheduledFaultCall;
    private DiskFault scheduledFault = DiskFault.NONE;
    private long callsBefore;
    private boolean rootPublished;
    private long stepCount;

    public World(NodeSettings settings, Ports ports, int clientCount, Consumer<String> listener) {
        NodeLogs.silence();
        this.settings = settings;
        this.ports = ports;
        trace = new Trace(clock, listener);
        for (int i = 0; i < clientCount; i++) {
            clients.add(new NodeClient(i, answers, trace));
        }
    }

    int bootNumber() {
        return bootNumber;
    }

    long stepCount() {
        return stepCount;
    }

    public Node node() {
        return node;
    }

    /** Starts the node, with no fault except one from {@link #scheduleFault}. */
    public void boot() {
        boot(Injection.Target.ANY, 0, DiskFault.NONE);
    }

    /** Starts the node, with a fault at one of its disk calls. */
    void boot(Injection.Target target, long faultyCall, DiskFault fault) {
        DiskCheck.beforeStart(host.disk());
        bootUnchecked(target, faultyCall, fault);
        DiskCheck.running(node);
    }

    /** Starts the node on a disk that may be corrupt. */
    void bootUnchecked(Injection.Target target, long faultyCall, DiskFault fault) {
        assert node == null;
        bootNumber++;
        stepping = Actor.BOOT;
        callsBefore += host.disk().callCount();
        host.disk().resetCallCount();
        injection = scheduledFaultCall > callsBefore
                ? new Injection(this, Injection.Target.ANY, scheduledFaultCall - callsBefore, scheduledFault)
                : new Injection(this, target, faultyCall, fault);
        host.disk().plan(injection);
        trace.log("boot " + bootNumber + " begins");
        host.limitClients(settings.clientInFlightMax, settings.clientQueueBytes);
        node = host.start(settings.tune(new NodeContext()).clock(clock).seed(bootNumber), wiring());
        applied = node.machine().appliedIndex();
        prefix.onRecovered(node.log(), applied);
        if (node.log().lastIndex() > applied) {
            coverage.note(Sometimes.RESTART_REPLAYED_LOG);
        }
        if (node.log().lastIndex() < appendedBeforeEnd) {
            coverage.note(Sometimes.TORN_TAIL_CUT);
        }
        appendedBeforeEnd = 0;
        logLength = node.log().lengthInBytes();
        trace.fold(node.log().lastIndex());
        trace.log("recovered: state of entry " + applied + ", log to "
                + node.log().lastIndex() + ", " + prefix.lastIndex() + " were applied before");
        for (NodeClient client : clients) {
            client.connect(host.connect());
        }
    }

    private Wiring wiring() {
        return new Wiring() {
            @Override
            public FileStore files(FileStore files) {
                return ports.files(files, bootNumber);
            }

            @Override
            public KeyIndex index(KeyIndex index) {
                return ports.index(index);
            }

            @Override
            public ClientLink clients(ClientLink link) {
                return ports.clients(new ObservedLink(link, coverage, answers::onAnswerBegun));
            }
        };
    }

    /** One duty cycle of one agent. */
    int step(Actor actor) {
        stepCount++;
        stepping = actor;
        trace.step(stepCount);
        trace.fold(actor.name());
        return switch (actor) {
            case NODE -> stepNode();
            case SYNC -> stepSync();
            case CHECKPOINT -> stepCheckpoint();
            case BOOT -> throw new IllegalArgumentException("no agent");
        };
    }

    private int stepNode() {
        if (rootPublished) {
            coverage.note(Sometimes.CHECKPOINT_COMPLETED);
        }
        answers.onCycleBegin(applied >= prefix.lastIndex());

        int work = host.step(SimThread.NODE);

        rootPublished = false;
        if (node.log().lengthInBytes() > logLength) {
            coverage.note(Sometimes.SEGMENT_ROLLED);
        }
        logLength = node.log().lengthInBytes();
        observe();
        return work;
    }

    private int stepSync() {
        long before = host.disk().syncCount();
        long entries = node.log().lastIndex() - applied;
        int work = host.step(SimThread.SYNC);
        if (host.disk().syncCount() > before && entries > 1) {
            coverage.note(Sometimes.GROUP_COMMIT);
        }
        return work;
    }

    private int stepCheckpoint() {
        injection.takeRootWrites();
        int work = host.step(SimThread.SPACE) + host.step(SimThread.WRITER) + host.step(SimThread.CHECKPOINT);
        rootPublished |= injection.takeRootWrites() >= 2;
        return work;
    }

    /** Applies the cycle's entries to the model, and records the expected replies. */
    private void observe() {
        long now = node.machine().appliedIndex();
        for (long logIndex = applied + 1; logIndex <= now; logIndex++) {
            if (prefix.onApplied(node.log(), logIndex)) {
                answers.onApplied(logIndex, prefix.entry(logIndex));
            }
        }
        if (now != applied) {
            trace.fold(now);
            trace.log("applied to " + now);
        }
        applied = now;
        noteStorage();
        boolean isCurrent = applied == prefix.lastIndex();
        answers.onCycleEnd(isCurrent);
        if (isCurrent) {
            compare("revision", node.machine().revision(), answers.model().revision());
            compare(
                    "compact revision",
                    node.machine().compactRevision(),
                    answers.model().compactRevision());
        }
        if (node.machine().compactRevision() < compactRevision && isCurrent) {
            throw new Violation(
                    "compact revision", "went back to " + node.machine().compactRevision());
        }
        compactRevision = Math.max(compactRevision, node.machine().compactRevision());
    }

    private static void compare(String what, long found, long expected) {
        if (found != expected) {
            throw new Violation(what, "is " + found + ", the model has " + expected);
        }
    }

    /** Sends a client's request and assigns its correlation ID. */
    public Call send(NodeClient client, LongFunction<Call> maker) {
        Call call = maker.apply(++lastCorrelationId);
        client.send(call, prefix.lastIndex());
        return call;
    }

    public Call send(int clientNumber, RequestWriter request, String text) {
        return send(clients.get(clientNumber), id -> request.call(id, text));
    }
    /** Sends requests that together read all of the node's data. Their replies are checked like any others. */
    void readEverything() {
        for (long revision : new long[] {0, Math.max(1, revision() - 1), Math.max(1, revision() / 2)}) {
            send(0, new RequestWriter().everything(revision), "everything at revision " + revision);
        }
        send(0, new RequestWriter().leases(), "list leases");
    }

    /** Closes a client's connection and opens another. */
    void cut(NodeClient client) {
        coverage.note(Sometimes.CLIENT_CUT);
        client.cut();
        client.connect(host.connect());
    }

    /** Runs all actors in turn until the condition holds, which it must without faults. */
    public void runUntil(String what, java.util.function.BooleanSupplier condition) {
        for (int round = 0; !condition.getAsBoolean(); round++) {
            if (round == ROUNDS_MAX) {
                throw new Violation("liveness", "not after " + ROUNDS_MAX + " rounds: " + what);
            }
            round();
        }
    }

    /** Runs each actor once. */
    void round() {
        clock.advance(ROUND_NS);
        step(Actor.NODE);
        step(Actor.SYNC);
        step(Actor.CHECKPOINT);
        for (NodeClient client : clients) {
            client.receive(Integer.MAX_VALUE);
        }
    }

    public boolean isReady() {
        return node.status().ready() && applied >= prefix.lastIndex();
    }

    public boolean isQuiet() {
        for (NodeClient client : clients) {
            if (client.waitingCount() > 0) {
                return false;
            }
        }
        return true;
    }

    /** Compares the node's current state and some history with the model, and checks its internal consistency. */
    public void verify() {
        runUntil("ready", this::isReady);
        readEverything();
        runUntil("answered", this::isQuiet);
        DiskCheck.running(node);
    }

    /** Stops the node cleanly, which may write a checkpoint. */
    public void close() {
        coverage.note(Sometimes.CLEAN_STOP);
        trace.log("clean stop");
        forget();
        host.stop();
    }

    /** The machine loses its power. */
    public void powerCut(long seed) {
        noteEnd();
        trace.log("power cut");
        forget();
        host.cutPower(seed);
        ports.afterCrash(host.disk());
    }

    /** Kills the process. The page cache survives. */
    public void kill() {
        noteEnd();
        coverage.note(Sometimes.PROCESS_KILLED);
        trace.log("killed");
        forget();
        host.kill();
    }

    /**
     * Cuts the power or kills the process. After a kill, unsynced data stays visible until a power cut.
     *
     * <p>After a failed msync it always cuts the power. A kernel marks the unwritten pages clean and dirties them again
     * at the next store, but the simulated disk cannot see a store that changes no byte.
     */
    public void crashProcess(boolean powerStays, long seed) {
        if (powerStays && !injection.pageSyncFailed()) {
            kill();
        } else {
            powerCut(seed);
        }
    }

    private void noteEnd() {
        coverage.note(Total.CRASHES);
        if (node != null) {
            appendedBeforeEnd = node.log().lastIndex();
        }
        if (rootPublished) {
            coverage.note(Sometimes.CRASH_BETWEEN_ROOT_SYNC_AND_WAL_RELEASE);
        }
        if (node == null) {
            coverage.note(prefix.lastIndex() == 0 ? Sometimes.FIRST_BOOT_CRASHED : Sometimes.RECOVERY_CRASHED);
        } else if (!isQuiet()) {
            coverage.note(Sometimes.CRASH_WITH_CALLS_IN_FLIGHT);
        }
    }

    private void forget() {
        node = null;
        rootPublished = false;
        for (NodeClient client : clients) {
            client.lose();
        }
    }

    /** Ends the run. */
    public Verdict verdict(String name, Violation violation) {
        answers.noteLost();
        coverage.run(clock.nanoTime());
        return new Verdict(name, violation, trace.hash(), coverage);
    }

    public long revision() {
        return answers.model().revision();
    }

    /** Schedules a fault at one disk call, counted across restarts. */
    public void scheduleFault(long call, DiskFault fault, long seed) {
        scheduledFaultCall = call;
        scheduledFault = fault;
        host.disk().seed(seed);
    }

    /** Whether the scheduled fault was injected. */
    public boolean wasFaultInjected() {
        return scheduledFaultCall > 0 && totalCallCount() >= scheduledFaultCall;
    }

    private long totalCallCount() {
        return callsBefore + host.disk().callCount();
    }

    /** Runs only the node agent's duty cycle. */
    public void nodeCycles(int count) {
        for (int i = 0; i < count; i++) {
            step(Actor.NODE);
        }
    }

    public void rounds(int count) {
        for (int i = 0; i < count; i++) {
            round();
        }
    }

    private void noteStorage() {
        if (node.store().writes().bytes(DiskWrites.Cause.VALUES) > 0) {
            coverage.note(Sometimes.VALUE_IN_EXTENT);
        }
        if (node.store().writes().bytes(DiskWrites.Cause.RELOCATION) > 0) {
            coverage.note(Sometimes.PAGE_OR_VALUE_RELOCATED);
        }
        if (node.machine().sweep().compactedBytes() > 0) {
            coverage.note(Sometimes.COMPACTED_VERSION_LEFT_IN_LEAF);
        }
    }
}
