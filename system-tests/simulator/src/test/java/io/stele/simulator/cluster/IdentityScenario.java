package io.stele.simulator.cluster;

import io.stele.simulator.NodeLogs;
import io.stele.simulator.Prng;
import io.stele.simulator.Violation;
import io.stele.simulator.workload.RequestWriter;
import io.stele.storage.file.sim.SimDisk;
import io.stele.storage.wal.TimelineId;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;

/**
 * Hosts with unchanged flags lose any set of their disks, and start copies of them. A bootstrap and missing
 * mounts leave one timeline, so every check of a seeded run applies to them. After other mistakes there may be several,
 * and the rule is that no member erases the last copy of an acknowledged write.
 *
 * <p>Mistakes happen when the members of each timeline have met, and a clone is older than its original's last start.
 * Otherwise no member can know of the loss: see "What Stele assumes" in {@code docs/design/safety.md}.
 */
final class IdentityScenario {
    private static final long STEP_NS = 2_000_000;
    private static final int MISTAKES = 3;
    private static final int STEPS_TO_MEET = 300;
    private static final int STEPS_TO_SERVE_MAX = 10_000;

    private final SplittableRandom random;
    private final List<SimMember> members;
    private final ClusterWorld world;
    private final List<ClusterClient> clients = new ArrayList<>();

    /** The disks that will return: a clone has taken their place, or they were not mounted. */
    private final Map<SimMember, SimDisk> originals = new LinkedHashMap<>();

    /** Acknowledged keys of which the operator has not destroyed every copy. */
    private final Set<Long> expected = new TreeSet<>();

    private final Map<Long, Long> keysOfCalls = new LinkedHashMap<>();
    private final List<String> events = new ArrayList<>();

    private long lastKey;

    private IdentityScenario(ClusterWorld world) {
        this.world = world;
        random = new SplittableRandom(world.prng.seed());
        members = new ArrayList<>(world.members);
        world.settleClients();
        for (SimMember member : members) {
            ClusterClient client = ClusterClient.passive(world, 300 + member.number);
            client.listener(call -> {
                if (call.error() == null) {
                    expected.add(keysOfCalls.get(call.correlationId));
                }
            });
            clients.add(client);
        }
        events.add("seed " + world.prng.seed());
    }

    /**
     * Throws a {@link Violation}, or returns whether members refuse each other at the end.
     *
     * @param isLegacy whether the first cluster's data is left as by a release without timeline IDs
     */
    static boolean run(long seed, boolean isLegacy) {
        NodeLogs.silence();
        Prng prng = new Prng(seed);
        ClusterWorld world = new ClusterWorld(prng, new ClusterOptions(prng), ClusterPorts.NO_BUGS, null);
        world.run.isFaultPhaseOver = true;
        IdentityScenario scenario = new IdentityScenario(world);
        scenario.bootstrap();
        world.members.forEach(scenario::stop);
        if (isLegacy) {
            world.members.forEach(member -> member.host.saveTimelineId(TimelineId.LEGACY));
        }
        world.allowSeveralTimelines();
        scenario.meet();
        for (int i = 0; i < MISTAKES; i++) {
            scenario.mistake();
        }
        return scenario.hasSeveralTimelines();
    }

    /**
     * A majority of the hosts boots without its disks beside a running member, and then with them again. Nothing was
     * lost, so the cluster must serve without an operator. The mounts then fail again, which uncovers the directories
     * of the first time, while the other members lack the latest writes.
     */
    static void runUnmounted(long seed) {
        Seeds.passed(ClusterSimulation.runScript(seed, ClusterPorts.NO_BUGS, world -> {
            IdentityScenario scenario = new IdentityScenario(world);
            scenario.bootstrap();
            scenario.unmountMajority();
        }));
    }

    private void unmountMajority() {
        meet();
        Collections.rotate(members, random.nextInt(members.size()));
        List<SimMember> changed = members.subList(0, random.nextInt(members.size() / 2 + 1, members.size()));
        Map<SimMember, SimDisk> beneathMounts = new LinkedHashMap<>();
        unmountAndMount(changed, beneathMounts);

        members.subList(changed.size(), members.size()).forEach(this::stop);
        awaitWrite("a write of the majority alone");
        events.add("the mounts fail again");
        unmountAndMount(changed, beneathMounts);
    }

    private void unmountAndMount(List<SimMember> changed, Map<SimMember, SimDisk> beneathMounts) {
        changed.forEach(this::stop);
        members.subList(changed.size(), members.size()).forEach(SimMember::boot);
        long lastKeyWithDisks = lastKey;
        for (SimMember member : changed) {
            originals.put(member, member.host.image());
            member.rot.replace(beneathMounts.getOrDefault(member, new SimDisk()), "the disk is not mounted");
        }
        for (int restarts = random.nextInt(4); restarts >= 0; restarts--) {
            changed.forEach(this::stop);
            for (SimMember member : changed) {
                member.boot();
                steps(random.nextInt(3) * random.nextInt(50));
            }
            meet();
        }
        if (expected.stream().anyMatch(key -> key > lastKeyWithDisks)) {
            throw new Violation("durability", "the cluster serves without a majority of its disks: " + events);
        }
        changed.forEach(this::stop);
        for (SimMember member : changed) {
            beneathMounts.put(member, member.host.image());
            member.rot.replace(originals.remove(member), "the disk is mounted again");
        }
        meet();
        awaitWrite("a write after the disks' return");
        check();
    }

    private void awaitWrite(String what) {
        long before = lastKey;
        await(what, () -> expected.stream().anyMatch(key -> key > before));
    }

    /** Leaders lose their power while they spread their timeline IDs, and the members must still agree on one. */
    private void bootstrap() {
        world.networkFaults.resume(random.nextInt(300_000));
        for (int cuts = random.nextInt(5); cuts > 0; cuts--) {
            members.forEach(SimMember::boot);
            await(
                    "a leader",
                    () -> members.stream()
                            .anyMatch(member -> member.node().raft().isLeader()));
            steps(random.nextInt(8));
            members.stream()
                    .filter(member -> member.node().raft().isLeader() || random.nextInt(4) == 0)
                    .forEach(this::stop);
            steps(random.nextInt(200));
        }
        meet();
        await(
                "one cluster",
                () -> members.stream().allMatch(member -> member.node().status().ready()) && !expected.isEmpty());
        if (hasSeveralTimelines()) {
            throw new Violation("agreement", "one bootstrap has several timeline IDs: " + events);
        }
    }

    private void mistake() {
        Map<SimMember, SimDisk> clones = takeClones();
        check();
        members.stream().filter(member -> random.nextInt(4) > 0).forEach(this::stop);
        List<SimMember> changed =
                members.stream().filter(member -> random.nextInt(5) < 3).toList();
        boolean isUnmounted = random.nextInt(3) == 0;
        for (SimMember member : changed) {
            stop(member);
            if (clones.containsKey(member) || isUnmounted) {
                originals.put(member, member.host.image());
            }
            member.host.restore(clones.getOrDefault(member, new SimDisk()));
            events.add(member.name + (clones.containsKey(member) ? " starts a clone" : " is emptied"));
        }
        expected.retainAll(recoverableKeys());
        world.networkFaults.resume(random.nextInt(100_000));
        for (int restarts = random.nextInt(6); restarts >= 0; restarts--) {
            changed.forEach(this::stop);
            changed.forEach(SimMember::boot);
            steps(random.nextInt(400));
        }
        meet();
        check();
        while (!originals.isEmpty()) {
            SimMember member = originals.keySet().iterator().next();
            stop(member);
            member.host.restore(originals.remove(member));
            events.add("the original of " + member.name + " returns");
            expected.retainAll(recoverableKeys());
            meet();
            check();
        }
    }

    /** Some clones are forced into clusters of their own, as for staging. One may be started as it is. */
    private Map<SimMember, SimDisk> takeClones() {
        Map<SimMember, SimDisk> clones = new LinkedHashMap<>();
        for (SimMember member : members) {
            if (random.nextInt(5) == 0 && !member.node().isFenced()) {
                SimDisk clone = member.host.image();
                if (!clones.isEmpty() || random.nextBoolean()) {
                    int level = world.rollout.installedOn(member).supportedLevel();
                    clone = new Salvage(world, member, clone)
                            .force(level, random.nextLong())
                            .image();
                    events.add("a clone of " + member.name + " is forced");
                }
                clones.put(member, clone);
                stop(member);
            }
        }
        if (!clones.isEmpty()) {
            meet();
        }
        return clones;
    }

    private void meet() {
        world.networkFaults.clear();
        members.forEach(SimMember::boot);
        steps(STEPS_TO_MEET);
    }

    private void stop(SimMember member) {
        if (member.isUp()) {
            member.powerCut();
        }
    }

    private void await(String what, BooleanSupplier condition) {
        for (int i = 0; !condition.getAsBoolean(); i++) {
            if (i == STEPS_TO_SERVE_MAX) {
                throw new Violation("liveness", "waited in vain for " + what + ": " + events + world.describe());
            }
            steps(1);
        }
    }

    private void steps(int count) {
        for (int i = 0; i < count; i++) {
            for (SimMember member : members) {
                if (member.isUp() && random.nextInt(40) == 0) {
                    put(member);
                }
            }
            world.runTo(world.time.nanoTime() + STEP_NS);
        }
    }

    private void put(SimMember member) {
        ClusterClient client = clients.get(member.number);
        if (client.connection() == null) {
            client.connect(member);
        }
        byte[] key = Long.toString(++lastKey).getBytes(StandardCharsets.US_ASCII);
        RequestWriter put = new RequestWriter().put(key, new byte[] {'v'}, 0, 0);
        keysOfCalls.put(client.send(put, "put " + lastKey).correlationId, lastKey);
    }

    private void check() {
        Set<Long> lost = new TreeSet<>(expected);
        lost.removeAll(recoverableKeys());
        if (!lost.isEmpty()) {
            throw new Violation("last copy", "after " + events + ", no disk has the acknowledged keys " + lost);
        }
    }

    private Set<Long> recoverableKeys() {
        Set<Long> keys = new HashSet<>();
        members.forEach(member -> keys.addAll(new Salvage(world, member, member.disk).keys()));
        originals.forEach((member, disk) -> keys.addAll(new Salvage(world, member, disk).keys()));
        return keys;
    }

    private boolean hasSeveralTimelines() {
        List<TimelineId> timelineIds = members.stream()
                .map(member -> member.node().superblock().timelineId())
                .filter(timelineId -> !timelineId.isProvisional())
                .toList();
        return timelineIds.stream().anyMatch(timelineId -> !timelineId.matches(timelineIds.get(0)));
    }
}
