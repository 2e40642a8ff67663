package io.stele.simulator.identity;

import io.stele.machine.FeatureLevel;
import io.stele.server.config.InitialMember;
import io.stele.server.config.ListenUrl;
import io.stele.simulator.NodeLogs;
import io.stele.simulator.Violation;
import io.stele.storage.file.sim.SimDisk;
import io.stele.storage.wal.ClusterOrigin;
import io.stele.transport.peer.StreamKind;
import io.stele.transport.peer.sim.SimPeerFaults;
import io.stele.transport.peer.sim.SimPeerNetwork;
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
import java.util.stream.IntStream;

/**
 * Hosts with unchanged flags lose any set of their disks, and start copies of them. The main simulation checks one
 * history; here there may be several, and the rule is that no member erases the last copy of an acknowledged write.
 *
 * <p>Mistakes happen when the members of each origin have met, and a clone is older than its original's last start.
 * Otherwise no member can know of the loss: see "What is not detected" in {@code docs/decisions/integrity.md}.
 */
final class IdentitySimulation implements SimPeerFaults {
    /** The feature levels of the release that bootstraps the cluster, and of the one that runs afterwards. */
    record Releases(int first, int later) {}

    private static final long STEP_NS = 2_000_000;
    private static final int MISTAKES = 3;
    private static final int STEPS_TO_MEET = 300;
    private static final int STEPS_TO_SERVE_MAX = 10_000;

    private final SplittableRandom random;
    private final List<Host> hosts = new ArrayList<>();

    /** The disks that will return: a clone has taken their place, or they were not mounted. */
    private final Map<Host, SimDisk> originals = new LinkedHashMap<>();

    /** Acknowledged keys of which the operator has not destroyed every copy. */
    private final Set<Long> expected = new TreeSet<>();

    private final List<String> events = new ArrayList<>();
    private int featureLevel;
    private int lossPercent;
    private long nowNs;
    private long lastKey;

    private IdentitySimulation(long seed) {
        random = new SplittableRandom(seed);
        SimPeerNetwork network = new SimPeerNetwork(() -> nowNs, this);
        List<InitialMember> roster = IntStream.rangeClosed(1, random.nextInt(3) == 0 ? 5 : 3)
                .mapToObj(i -> new InitialMember("m" + i, List.of(new ListenUrl("m" + i, 2380))))
                .toList();
        roster.forEach(member -> hosts.add(new Host(roster, member, network, () -> nowNs)));
        events.add("seed " + seed);
    }

    /** Throws a {@link Violation}, or returns whether members refuse each other at the end. */
    static boolean run(long seed, Releases releases) {
        NodeLogs.silence();
        IdentitySimulation simulation = new IdentitySimulation(seed);
        simulation.featureLevel = releases.first();
        simulation.bootstrap();
        simulation.featureLevel = releases.later();
        for (int i = 0; i < MISTAKES; i++) {
            simulation.mistake();
        }
        return simulation.hasSeveralOrigins();
    }

    /**
     * A majority of the hosts boots without its disks beside a running member, and then with them again. Nothing was
     * lost, so the cluster must serve without an operator. The mounts then fail again, which uncovers the directories
     * of the first time, while the other members lack the latest writes.
     */
    static void runUnmounted(long seed) {
        NodeLogs.silence();
        IdentitySimulation simulation = new IdentitySimulation(seed);
        simulation.featureLevel = FeatureLevel.CURRENT;
        simulation.bootstrap();
        simulation.unmountMajority();
    }

    private void unmountMajority() {
        meet();
        Collections.rotate(hosts, random.nextInt(hosts.size()));
        List<Host> changed = hosts.subList(0, random.nextInt(hosts.size() / 2 + 1, hosts.size()));
        Map<Host, SimDisk> beneathMounts = new LinkedHashMap<>();
        unmountAndMount(changed, beneathMounts);

        hosts.subList(changed.size(), hosts.size()).forEach(this::stop);
        awaitWrite("a write of the majority alone");
        events.add("the mounts fail again");
        unmountAndMount(changed, beneathMounts);
    }

    private void unmountAndMount(List<Host> changed, Map<Host, SimDisk> beneathMounts) {
        changed.forEach(this::stop);
        hosts.subList(changed.size(), hosts.size()).forEach(this::start);
        long lastKeyWithDisks = lastKey;
        for (Host host : changed) {
            originals.put(host, host.disk);
            host.disk = beneathMounts.computeIfAbsent(host, unused -> new SimDisk());
        }
        for (int restarts = random.nextInt(4); restarts >= 0; restarts--) {
            changed.forEach(this::stop);
            for (Host host : changed) {
                start(host);
                steps(random.nextInt(3) * random.nextInt(50));
            }
            meet();
        }
        if (expected.stream().anyMatch(key -> key > lastKeyWithDisks)) {
            throw new Violation("durability", "the cluster serves without a majority of its disks: " + events);
        }
        changed.forEach(this::stop);
        changed.forEach(host -> host.disk = originals.remove(host));
        meet();
        awaitWrite("a write after the disks' return");
        check();
    }

    private void awaitWrite(String what) {
        long before = lastKey;
        await(what, () -> expected.stream().anyMatch(key -> key > before));
    }

    @Override
    public long delayNs(long from, long to, StreamKind streamKind, int length) {
        return random.nextInt(100) < lossPercent ? -1 : random.nextLong(3 * STEP_NS);
    }

    /** Leaders lose their power while they spread their origins, and the members must still agree on one. */
    private void bootstrap() {
        lossPercent = random.nextInt(30);
        for (int cuts = random.nextInt(5); cuts > 0; cuts--) {
            hosts.forEach(this::start);
            await(
                    "a leader",
                    () -> hosts.stream().anyMatch(host -> host.node.raft().isLeader()));
            steps(random.nextInt(8));
            hosts.stream()
                    .filter(host -> host.node.raft().isLeader() || random.nextInt(4) == 0)
                    .forEach(this::stop);
            steps(random.nextInt(200));
        }
        meet();
        await(
                "one cluster",
                () -> hosts.stream().allMatch(host -> host.node.status().ready()) && !expected.isEmpty());
        if (hasSeveralOrigins()) {
            throw new Violation("agreement", "one bootstrap has several origins: " + events);
        }
    }

    private void mistake() {
        Map<Host, SimDisk> clones = takeClones();
        check();
        hosts.stream().filter(host -> random.nextInt(4) > 0).forEach(this::stop);
        List<Host> changed =
                hosts.stream().filter(host -> random.nextInt(5) < 3).toList();
        boolean isUnmounted = random.nextInt(3) == 0;
        for (Host host : changed) {
            stop(host);
            if (clones.containsKey(host) || isUnmounted) {
                originals.put(host, host.disk);
            }
            host.disk = clones.getOrDefault(host, new SimDisk());
            events.add(host.name + (clones.containsKey(host) ? " starts a clone" : " is emptied"));
        }
        expected.retainAll(recoverableKeys());
        lossPercent = random.nextInt(10);
        for (int restarts = random.nextInt(6); restarts >= 0; restarts--) {
            changed.forEach(this::stop);
            changed.forEach(this::start);
            steps(random.nextInt(400));
        }
        meet();
        check();
        while (!originals.isEmpty()) {
            Host host = originals.keySet().iterator().next();
            stop(host);
            host.disk = originals.remove(host);
            events.add("the original of " + host.name + " returns");
            expected.retainAll(recoverableKeys());
            meet();
            check();
        }
    }

    /** Some clones are forced into clusters of their own, as for staging. One may be started as it is. */
    private Map<Host, SimDisk> takeClones() {
        Map<Host, SimDisk> clones = new LinkedHashMap<>();
        for (Host host : hosts) {
            if (random.nextInt(5) == 0 && !host.node.isFenced()) {
                SimDisk clone = host.disk.copy();
                if (!clones.isEmpty() || random.nextBoolean()) {
                    host.force(clone, featureLevel, random.nextLong());
                    events.add("a clone of " + host.name + " is forced");
                }
                clones.put(host, clone);
                stop(host);
            }
        }
        if (!clones.isEmpty()) {
            meet();
        }
        return clones;
    }

    private void meet() {
        lossPercent = 0;
        hosts.forEach(this::start);
        steps(STEPS_TO_MEET);
    }

    private void start(Host host) {
        if (host.node == null) {
            host.start(featureLevel, random.nextLong(1, Long.MAX_VALUE));
        }
    }

    private void stop(Host host) {
        host.cutPower(random.nextLong());
    }

    private void await(String what, BooleanSupplier condition) {
        for (int i = 0; !condition.getAsBoolean(); i++) {
            if (i == STEPS_TO_SERVE_MAX) {
                throw new Violation("liveness", "waited in vain for " + what + ": " + events);
            }
            steps(1);
        }
    }

    private void steps(int count) {
        for (int i = 0; i < count; i++) {
            nowNs += STEP_NS;
            for (Host host : hosts) {
                if (host.node != null) {
                    if (random.nextInt(40) == 0) {
                        host.put(++lastKey);
                    }
                    host.step(expected::add);
                }
            }
        }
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
        hosts.forEach(host -> keys.addAll(host.recoverableKeys(host.disk)));
        originals.forEach((host, disk) -> keys.addAll(host.recoverableKeys(disk)));
        return keys;
    }

    private boolean hasSeveralOrigins() {
        List<ClusterOrigin> origins = hosts.stream()
                .map(host -> host.node.superblock().origin())
                .filter(origin -> !origin.isProvisional())
                .toList();
        return origins.stream().anyMatch(origin -> !origin.matches(origins.get(0)));
    }
}
