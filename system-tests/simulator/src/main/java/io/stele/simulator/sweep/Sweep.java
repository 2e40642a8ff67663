package io.stele.simulator.sweep;

import io.stele.simulator.Coverage.Total;
import io.stele.simulator.Decision;
import io.stele.simulator.Ports;
import io.stele.simulator.Prng;
import io.stele.simulator.Sometimes;
import io.stele.simulator.Verdict;
import io.stele.simulator.Violation;
import io.stele.simulator.single.World;
import io.stele.storage.file.StorageException;
import io.stele.storage.file.sim.DiskFault;
import io.stele.storage.file.sim.SimCrash;
import java.util.function.Consumer;

/**
 * Runs a script repeatedly, with one fault at one disk call each time, until every call has had every fault: a crash
 * before, during (with several ways of tearing) and after it, an I/O error, and a full disk.
 */
public final class Sweep {
    /** One run: the call, the fault, and the seed of its random decisions. */
    public record Point(long call, DiskFault fault, int tearSeed) {
        @Override
        public String toString() {
            return fault + "@" + call + "/" + tearSeed;
        }

        /** The inverse of {@link #toString}. */
        public static Point parse(String text) {
            String[] parts = text.split("[@/]", -1);
            return new Point(Long.parseLong(parts[1]), DiskFault.valueOf(parts[0]), Integer.parseInt(parts[2]));
        }
    }

    private static final int CLIENTS = 4;
    private static final DiskFault[] FAULTS = {
        DiskFault.CRASH_BEFORE, DiskFault.CRASH_INSIDE, DiskFault.CRASH_AFTER, DiskFault.EIO, DiskFault.NO_SPACE
    };

    private final Script script;
    private final Ports ports;
    private final Consumer<String> listener;

    public Sweep(Script script, Ports ports, Consumer<String> listener) {
        this.script = script;
        this.ports = ports;
        this.listener = listener;
    }

    /** The number of disk calls in a run without faults. */
    public long countCalls() {
        Verdict undisturbed = run(new Point(Long.MAX_VALUE, DiskFault.NONE, 0));
        if (!undisturbed.passed()) {
            throw undisturbed.violation();
        }
        return undisturbed.coverage().count(Total.PORT_CALLS);
    }

    /** The number of runs per call, with {@code tearSeeds} runs for each fault that has a random outcome. */
    public static int variants(int tearSeeds) {
        return 4 * tearSeeds + 1;
    }

    /** The run for one call and one variant below {@link #variants}. */
    public static Point point(long call, int variant, int tearSeeds) {
        int fault = variant == 4 * tearSeeds ? 4 : variant / tearSeeds;
        return new Point(call, FAULTS[fault], fault == 4 ? 0 : variant % tearSeeds);
    }

    /** Runs the script once. */
    public Verdict run(Point point) {
        World world = new World(script.settings(), ports, CLIENTS, listener);
        Violation violation = Violation.of(() -> logPoint(world, point), world.trace);
        return world.verdict(script.name() + " " + point, violation);
    }

    private void logPoint(World world, Point point) {
        world.scheduleFault(point.call(), point.fault(), point.tearSeed());
        Actor actor = new Actor(world);
        attempt(world, point, -1, () -> world.boot());
        int done = 0;
        for (Consumer<Actor> command : script.commands()) {
            attempt(world, point, done++, () -> command.accept(actor));
        }
        attempt(world, point, done++, () -> world.verify());
        attempt(world, point, done, () -> {
            world.kill();
            world.boot();
            world.verify();
        });
    }

    /** Runs a command. If the fault occurs in it, the node restarts and must hold every acknowledged write. */
    private void attempt(World world, Point point, int command, Runnable action) {
        long seed = Prng.hash(point.tearSeed(), Decision.POWER, point.call(), command);
        try {
            action.run();
            return;
        } catch (SimCrash crash) {
            world.crashProcess(point.tearSeed() % 2 == 1, seed);
        } catch (StorageException e) {
            if (!world.wasFaultInjected()) {
                throw e;
            }
            world.trace.log("the node stopped: " + e.getMessage());
            world.coverage.note(
                    point.fault() == DiskFault.EIO ? Sometimes.ERROR_STOPPED_NODE : Sometimes.NO_SPACE_STOPPED_NODE);
            world.crashProcess(point.tearSeed() % 2 == 1, seed);
        }
        world.boot();
        world.verify();
        if (point.tearSeed() % 2 == 1) {
            // A second power cut checks that recovery synced its own writes.
            world.powerCut(seed + 1);
            world.boot();
            world.verify();
        }
    }
}
