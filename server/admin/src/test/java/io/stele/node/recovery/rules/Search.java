package io.stele.node.recovery.rules;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import org.agrona.collections.LongHashSet;

/** Visits every state of a scenario: first all without a fault, then all with one, and so on. */
final class Search {
    /** A broken property, with the steps that lead to it. */
    static final class Violation extends AssertionError {
        private static final long serialVersionUID = 1L;

        final Property property;

        Violation(World world) {
            super(world.violated + " is violated after:" + world.trace);
            property = world.violated;
        }
    }

    private final Steps steps;
    private final boolean checksProgress;
    private final boolean checksCommands;
    private final LongHashSet seen = new LongHashSet();
    private final Deque<World> pending = new ArrayDeque<>();
    private boolean hasServed;
    private boolean hasMadeAllChanges;
    private boolean mayFail = true;

    /** {@code flaw} is null for none. */
    Search(Scenario scenario, Flaw flaw) {
        this(scenario, flaw, flaw == null || flaw.blocksProgress());
    }

    Search(Scenario scenario, Flaw flaw, boolean checksProgress) {
        this.checksProgress = checksProgress && scenario.checksProgress();
        checksCommands = flaw == null ? scenario.checksCommands() : flaw.concernsCommands();
        steps = new Steps(scenario, flaw);
    }

    /** Returns whether some leader commits after the last fault. Rules that refuse everything would be safe too. */
    boolean exhaust(int faultCount) {
        List<World> reached = new ArrayList<>();
        pending.add(steps.start());
        drain(reached::add);
        for (int fault = 1; fault <= faultCount; fault++) {
            hasServed = false;
            mayFail = fault < faultCount;
            List<World> before = reached;
            reached = new ArrayList<>();
            for (World world : before) {
                follow(world, steps.faults);
                drain(mayFail ? reached::add : last -> {});
            }
        }
        return hasServed;
    }

    /** Whether the search has reached the scenario's last configuration. */
    boolean hasMadeAllChanges() {
        return hasMadeAllChanges;
    }

    /** A state that was searched with faults to come need not be searched without. */
    private boolean isNew(World world) {
        if (!seen.add(new Fingerprint(world, mayFail).value())) {
            return false;
        }
        if (mayFail) {
            seen.add(new Fingerprint(world, false).value());
        }
        return true;
    }

    private void drain(Consumer<World> visitor) {
        while (!pending.isEmpty()) {
            World world = pending.poll();
            visitor.accept(world);
            List<Members> all = world.scenario.configurations;
            hasMadeAllChanges |= world.members().withUpdate(false).equals(all.get(all.size() - 1));
            World deadEnd = checksProgress ? steps.progress.counterExample(world) : null;
            if (deadEnd == null && checksCommands) {
                deadEnd = steps.waits.counterExample(world);
            }
            if (deadEnd != null) {
                throw new Violation(deadEnd);
            }
            follow(world, steps.ordinary);
        }
    }

    private void follow(World world, List<Steps.Step> choices) {
        for (Steps.Step step : choices) {
            if (step.condition().holds(world, world.hosts[step.a()], world.hosts[step.b()])) {
                World next = world.copy();
                next.trace = new World.Trace(step.name(), world.trace);
                step.effect().apply(next, next.hosts[step.a()], next.hosts[step.b()]);
                if (next.violated != null) {
                    throw new Violation(next);
                }
                if (!next.breaksAssumption && isNew(next)) {
                    hasServed |= next.commits.size() > world.commits.size();
                    pending.add(next);
                }
            }
        }
    }
}
