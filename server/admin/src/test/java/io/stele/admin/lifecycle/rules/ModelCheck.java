package io.stele.admin.lifecycle.rules;

import io.stele.admin.lifecycle.rules.Event.Violation;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;

/** Searches the orders of events that follow an installation. Throws a {@link Violation} with the events behind it. */
final class ModelCheck {
    private static final String LIVELOCK = "the pods repeat the same steps for ever";
    private static final int SETTLING_STEPS_MAX = 200;

    /** From when on disturbances may happen. */
    enum Start {
        INSTALLING,
        SERVING
    }

    private final int podCount;
    private final List<Event> steps;
    private final List<Event> disturbances;
    private final List<String> trace = new ArrayList<>();

    /** For each state that was searched, how many more disturbances were allowed. */
    private final Map<String, Integer> searched = new HashMap<>();

    ModelCheck(int podCount, OldFault fault) {
        this.podCount = podCount;
        steps = new Steps(fault).all(podCount);
        disturbances = Disturbances.all(podCount, fault);
    }

    /** Every order of steps, with up to so many disturbances at any points. Returns the number of states. */
    int exhaust(Start start, int disturbanceCount) {
        World world = start == Start.INSTALLING ? installed() : settle(installed(), new Random(0));
        try {
            search(world, world.key(), disturbanceCount, new HashSet<>());
        } catch (Violation e) {
            throw new Violation(e.getMessage() + ", after " + trace);
        }
        return searched.size();
    }

    /** One random order. The pods settle after some of the disturbances, and after the last. */
    void walk(long seed, int disturbanceCount) {
        Random random = new Random(seed);
        trace.clear();
        World world = installed();
        try {
            for (int i = 0; i < disturbanceCount; i++) {
                world = random.nextInt(3) == 0
                        ? settle(world, random)
                        : run(world, steps, random.nextInt(3 * podCount), random);
                world = run(world, disturbances, 1, random);
            }
            settle(world, random);
        } catch (Violation e) {
            throw new Violation(e.getMessage() + ", with seed " + seed + ", after " + trace);
        }
    }

    private World installed() {
        World world = new World(podCount);
        Disturbances.install(world, podCount);
        world.owesCluster = true;
        return world;
    }

    /** {@code sinceDisturbance} holds the states on the path since the last disturbance. */
    private void search(World world, String key, int disturbanceCount, Set<String> sinceDisturbance) {
        Event.require(!sinceDisturbance.contains(key) && sinceDisturbance.size() < SETTLING_STEPS_MAX, LIVELOCK);
        if (searched.getOrDefault(key, -1) >= disturbanceCount) {
            return;
        }
        searched.put(key, disturbanceCount);
        sinceDisturbance.add(key);
        boolean isSettled = !follow(world, key, steps, disturbanceCount, sinceDisturbance);
        sinceDisturbance.remove(key);
        if (isSettled) {
            Steps.checkEnd(world);
        }
        if (disturbanceCount > 0) {
            follow(world, key, disturbances, disturbanceCount - 1, new HashSet<>());
        }
    }

    /** Searches on from each of the events that changes the state; false if none does. */
    private boolean follow(World world, String key, List<Event> events, int disturbanceCount, Set<String> path) {
        boolean hasChanged = false;
        World next = world.copy();
        for (Event event : events) {
            trace.add(event.name());
            if (event.effect().test(next)) {
                String nextKey = next.key();
                if (!nextKey.equals(key)) {
                    hasChanged = true;
                    search(next, nextKey, disturbanceCount, path);
                }
                next = world.copy();
            }
            trace.remove(trace.size() - 1);
        }
        return hasChanged;
    }

    private World settle(World start, Random random) {
        World world = run(start, steps, SETTLING_STEPS_MAX, random);
        Event.require(next(world, steps, random) == null, LIVELOCK);
        Steps.checkEnd(world);
        return world;
    }

    private World run(World start, List<Event> events, int count, Random random) {
        World world = start;
        for (int i = 0; i < count; i++) {
            World next = next(world, events, random);
            if (next == null) {
                break;
            }
            world = next;
        }
        return world;
    }

    /** The state after a random one of the events that change it; null if none does. */
    private World next(World world, List<Event> events, Random random) {
        List<Event> shuffled = new ArrayList<>(events);
        Collections.shuffle(shuffled, random);
        String key = world.key();
        World next = world.copy();
        for (Event event : shuffled) {
            trace.add(event.name());
            if (event.effect().test(next)) {
                if (!next.key().equals(key)) {
                    return next;
                }
                next = world.copy();
            }
            trace.remove(trace.size() - 1);
        }
        return null;
    }
}
