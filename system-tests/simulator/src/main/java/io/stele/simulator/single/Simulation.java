package io.stele.simulator.single;

import io.stele.simulator.Coverage.Total;
import io.stele.simulator.Decision;
import io.stele.simulator.Goals;
import io.stele.simulator.Ports;
import io.stele.simulator.Prng;
import io.stele.simulator.Rot;
import io.stele.simulator.Sometimes;
import io.stele.simulator.Verdict;
import io.stele.simulator.Violation;
import io.stele.simulator.workload.Workload;
import io.stele.storage.file.Ballast;
import io.stele.storage.file.StorageException;
import io.stele.storage.file.sim.DiskFault;
import io.stele.storage.file.sim.SimCrash;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * One single-node run. The node restarts several times under load and faults. Then the faults end, and it must hold
 * every acknowledged write. Finally its files are corrupted: it may refuse to serve, but not return wrong data.
 */
public final class Simulation {
    public static final Goals GOALS =
            Goals.of(Sometimes.Scope.NODE, Stream.concat(Stream.of(ProcessFault.values()), Rot.KINDS.stream()));

    private static final DiskFault[] CRASHES = {
        DiskFault.CRASH_BEFORE, DiskFault.CRASH_INSIDE, DiskFault.CRASH_INSIDE, DiskFault.CRASH_AFTER
    };
    private static final int CALLS_MAX = 400;
    private static final int ALLOCATIONS_MAX = 12;

    private final Prng prng;
    private final SimOptions options;
    private final World world;
    private final Workload workload;
    private ProcessFault fault;
    private int endStep;
    private int healStep;
    private boolean diskIsFull;
    private boolean hadBallast;

    private Simulation(long seed, Ports ports, Consumer<String> listener) {
        prng = new Prng(seed);
        options = new SimOptions(prng);
        workload = new Workload(options.workload);
        world = new World(options.settings, ports, options.workload.clientCount + 1, listener);
    }

    /** Runs a seed. */
    public static Verdict run(long seed) {
        return run(seed, Ports.NO_BUGS, null);
    }

    /** Runs a seed; {@code listener} takes a readable trace and may be null. */
    public static Verdict run(long seed, Ports ports, Consumer<String> listener) {
        Simulation simulation = new Simulation(seed, ports, listener);
        Violation violation = Violation.of(simulation::run, simulation.world.trace);
        return simulation.world.verdict("seed " + seed, violation);
    }

    private void run() {
        for (int bootNumber = 1; bootNumber <= options.bootCount; bootNumber++) {
            live();
        }
        stopCleanly();
    }

    private void live() {
        fault = options.fault(prng);
        endStep = 1 + prng.next(Decision.FAULT, options.stepsPerBoot);
        healStep = endStep + 1 + prng.next(Decision.FAULT, options.stepsPerBoot);
        diskIsFull = false;
        Injection.Target[] targets = Injection.Target.values();
        Injection.Target target = targets[prng.next(Decision.FAULT, targets.length)];
        boolean isAllocation = target == Injection.Target.ALLOCATION;
        long faultyCall = Prng.logUniform(
                prng.stream(Decision.FAULT, 1, world.bootNumber()), 1, isAllocation ? ALLOCATIONS_MAX : CALLS_MAX);
        try {
            world.boot(target, faultyCall, faultAtCall());
            world.readEverything();
            for (int step = 0; step < options.stepsPerBoot && !endsAt(step); step++) {
                step();
            }
            end();
        } catch (SimCrash crash) {
            crashProcess();
        } catch (StorageException e) {
            stopped(e);
        }
        if (world.injection.happened()) {
            world.coverage.note(fault);
        }
        world.host.freeDisk();
    }

    private DiskFault faultAtCall() {
        return switch (fault) {
            case CRASH_AT_CALL -> CRASHES[prng.next(Decision.FAULT, CRASHES.length)];
            case ERROR_AT_CALL -> DiskFault.EIO;
            case NO_SPACE_AT_CALL -> DiskFault.NO_SPACE;
            case CLEAN_STOP, POWER_CUT, KILL, FULL_DISK -> DiskFault.NONE;
        };
    }

    private boolean endsAt(int step) {
        if (step == healStep && diskIsFull) {
            heal();
        }
        if (step != endStep) {
            return false;
        }
        if (world.injection.fault() == DiskFault.NONE) {
            world.coverage.note(fault);
        }
        if (fault == ProcessFault.FULL_DISK) {
            world.host.fillDisk(prng.next(Decision.FAULT, 20_000));
            diskIsFull = true;
            hadBallast = world.host.disk().names().contains(Ballast.NAME);
            world.coverage.note(Total.FAULTS);
        }
        return fault == ProcessFault.CLEAN_STOP || fault == ProcessFault.POWER_CUT || fault == ProcessFault.KILL;
    }

    /** Frees disk space, which the node must notice on its own. */
    private void heal() {
        boolean wasOutOfSpace = world.node().isOutOfSpace();
        if (hadBallast && !world.host.disk().names().contains(Ballast.NAME)) {
            world.coverage.note(Sometimes.BALLAST_DROPPED);
        }
        world.host.freeDisk();
        diskIsFull = false;
        if (wasOutOfSpace) {
            world.runUntil("writes are accepted again", () -> !world.node().isOutOfSpace());
            world.coverage.note(Sometimes.SPACE_CAME_BACK);
        }
    }

    private void end() {
        if (world.injection.happened() && world.injection.fault() == DiskFault.NO_SPACE) {
            world.coverage.note(Sometimes.NO_SPACE_SURVIVED);
        }
        if (fault == ProcessFault.KILL) {
            world.kill();
        } else if (fault == ProcessFault.CLEAN_STOP) {
            world.close();
        } else {
            world.powerCut(prng.next(Decision.POWER));
        }
    }

    /** The node stopped, which is allowed only after a disk fault. */
    private void stopped(StorageException e) {
        boolean isFull = e.kind() == StorageException.Kind.NO_SPACE;
        boolean hasCause = (world.injection.happened() && world.injection.isError()) || (diskIsFull && isFull);
        if (!hasCause) {
            throw new Violation("no failure without a cause", e.getMessage(), e);
        }
        world.trace.log("the node stopped: " + e.getMessage());
        world.coverage.note(isFull ? Sometimes.NO_SPACE_STOPPED_NODE : Sometimes.ERROR_STOPPED_NODE);
        crashProcess();
    }

    private void crashProcess() {
        boolean powerStays = prng.next(Decision.POWER, 2) == 0;
        world.crashProcess(powerStays, prng.next(Decision.POWER));
    }

    private void step() {
        world.clock.advance(Long.remainderUnsigned(prng.next(Decision.CLOCK), options.stepNsMax));
        int[] paces = options.paces;
        int at = prng.next(Decision.SCHEDULE, paces[0] + paces[1] + paces[2] + paces[3]);
        if (at < paces[0]) {
            world.step(World.Actor.NODE);
        } else if (at < paces[0] + paces[1]) {
            world.step(World.Actor.SYNC);
        } else if (at < paces[0] + paces[1] + paces[2]) {
            world.step(World.Actor.CHECKPOINT);
        } else {
            stepClient();
        }
    }

    private void stepClient() {
        NodeClient client = world.clients.get(1 + prng.next(Decision.CLIENT, options.workload.clientCount));
        SplittableRandom random = prng.stream(Decision.CLIENT, 1 + client.number(), world.stepCount());
        client.receive(random.nextInt(8));
        int calls = random.nextInt(1 + options.workload.pipelineMax);
        while (calls-- > 0 && client.waitingCount() < options.workload.pipelineMax) {
            call(client);
        }
        if (options.workload.cutOneIn > 0 && random.nextInt(options.workload.cutOneIn) == 0) {
            world.cut(client);
        }
    }

    private void call(NodeClient client) {
        SplittableRandom random = prng.stream(Decision.WORKLOAD, client.number(), client.nextCallNumber());
        long revision = world.answers.model().revision();
        world.send(client, correlationId -> workload.next(correlationId, random, revision));
    }

    private void stopCleanly() {
        world.boot();
        world.verify();
        world.kill();
        world.boot();
        world.verify();
        world.close();
        world.boot();
        world.verify();
        if (options.rotCount > 0) {
            // Not after a power cut: the last WAL group has no header copy then, so its corruption looks like a torn
            // tail.
            if (prng.next(Decision.POWER, 2) == 0) {
                world.kill();
            } else {
                world.close();
            }
            RotTrial.run(world, prng, options.rotCount);
        }
    }
}
