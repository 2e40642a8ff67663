package io.stele.node.recovery.rules;

import java.util.Arrays;
import java.util.List;
import org.agrona.collections.LongHashSet;

/**
 * Checks that a state is no dead end. If the faults end, each intact majority of the current voters elects a leader by
 * itself. If the other voters are connected too, that leader repairs them, and a replica that waits for their word.
 * A sole voter on an old disk first has its data moved away, as it asks.
 *
 * <p>A change takes effect when a member learns of its commit. So the majority must also be one of the newest
 * configuration that one of its members knows.
 *
 * <p>A member that was recovered, restored or declared lost has left the cluster, although the model keeps its list.
 */
final class Progress {
    /** Enough for two rollbacks to be found, and for a repair at one entry in each round. */
    static final int ROUNDS_MAX = 16;

    private final Steps steps;
    private final Handshakes handshakes;
    private final LongHashSet passed = new LongHashSet();

    Progress(Steps steps, Handshakes handshakes) {
        this.steps = steps;
        this.handshakes = handshakes;
    }

    /** The state in which a property is broken, or null. */
    World counterExample(World world) {
        Members current = world.members();
        int remaining = 0;
        int intact = 0;
        for (Host host : world.hosts) {
            if (Steps.areServing(host, host)) {
                remaining |= current.isVoter(host) || host.awaitsProof ? host.bit() : 0;
                intact |= host.forgot == 0 && !host.isStray && !host.disk.hasFloor() ? host.bit() : 0;
            }
        }
        int majority = 0;
        for (int set = 1; set <= current.voters(); set++) {
            boolean isSmallest = Integer.bitCount(set) == current.voterCount() / 2 + 1;
            if (isSmallest && (set & ~(intact & current.voters())) == 0 && isKnownMajority(world, set)) {
                majority = set;
                World end = isRepeated(world, set) ? world : run(world, set, set);
                if (end.violated != null) {
                    return end;
                }
            }
        }
        boolean needsRepair = majority != 0 && (remaining & ~intact) != 0;
        World end = needsRepair && !isRepeated(world, remaining) ? run(world, majority, remaining) : world;
        return end.violated == null ? null : end;
    }

    /** With a replica, many states differ only in members that a run does not read. */
    private boolean isRepeated(World world, int set) {
        return world.scenario.hasReplica() && !passed.add(new Fingerprint(world, false).of(set));
    }

    private static boolean isKnownMajority(World world, int set) {
        Host newest = null;
        for (Host host : hosts(world, set)) {
            newest = newest == null || host.commit > newest.commit ? host : newest;
        }
        return newest.members().isMajority(set);
    }

    private World run(World from, int majority, int connected) {
        World world = from.copy();
        world.trace =
                new World.Trace("the faults end for the members " + Integer.toBinaryString(connected), from.trace);
        List<Host> hosts = hosts(world, connected);
        if (!world.scenario.losesDisks()) {
            hosts.forEach(host -> handshakes.start(world, host)); // the search does not tell such states apart
        }
        for (int round = 0; round < ROUNDS_MAX; round++) {
            steps.meetAll(world, hosts);
            hosts.stream().filter(Host::isForked).forEach(host -> steps.moveDataAway(world, host));
            hosts.forEach(leader -> hosts.forEach(follower -> steps.replicateIfListed(world, leader, follower)));
            // A repaired member counts as rolled back again if it meets a peer that remembers an even higher number.
            boolean isIntact = hosts(world, majority).stream().noneMatch(host -> host.disk.hasFloor());
            if (!isIntact || hosts.stream().anyMatch(leader -> serves(leader, hosts))) {
                return world;
            }
            for (Host candidate : hosts) {
                if (hosts.stream().noneMatch(host -> host.leads && !host.isStray)) {
                    steps.campaign(world, candidate, hosts);
                }
            }
        }
        world.require(false, Property.INTACT_MAJORITY_SERVES);
        return world;
    }

    private static boolean serves(Host leader, List<Host> hosts) {
        return leader.leads
                && !leader.isStray
                && leader.commitTerm() == leader.term()
                && hosts.stream()
                        .filter(leader.members()::contains)
                        .allMatch(host -> host.disk.log.equals(leader.disk.log) && !host.disk.hasFloor());
    }

    static List<Host> hosts(World world, int set) {
        return Arrays.stream(world.hosts)
                .filter(host -> (set & host.bit()) != 0)
                .toList();
    }
}
