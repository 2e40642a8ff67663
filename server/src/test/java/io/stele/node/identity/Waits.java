package io.stele.node.identity;

import io.stele.node.survivor.ContinueRule;
import io.stele.node.survivor.LogEnd;
import io.stele.node.survivor.Remedy;
import io.stele.node.survivor.Survivor;
import io.stele.server.lifecycle.rules.ListedMember;
import io.stele.server.lifecycle.rules.LostWrites;
import io.stele.server.lifecycle.rules.PodStatus;
import io.stele.server.lifecycle.rules.RecoveryRequest;
import io.stele.server.lifecycle.rules.RecoveryRule;
import io.stele.server.lifecycle.rules.Survey;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.agrona.collections.LongHashSet;

/**
 * Checks that a waiting cluster has a way out. If the faults end and any of the members stay away, the others elect a
 * leader, or each of them names a command that makes them serve. The real rules choose the command and accept it.
 */
final class Waits {
    private final Flaw flaw;
    private final Steps steps;
    private final Handshakes handshakes;
    private final Recoveries recoveries;
    private final LongHashSet checked = new LongHashSet();

    Waits(Flaw flaw, Steps steps, Handshakes handshakes, Recoveries recoveries) {
        this.flaw = flaw;
        this.steps = steps;
        this.handshakes = handshakes;
        this.recoveries = recoveries;
    }

    /** The state in which a property is broken, or null. */
    World counterExample(World from) {
        int running = Steps.running(from).stream()
                .filter(host -> Steps.areServing(host, host))
                .mapToInt(Host::bit)
                .sum();
        for (int set = running; set > 0; set = (set - 1) & running) {
            World world = from.copy();
            world.trace = new World.Trace("only the members " + Integer.toBinaryString(set) + " run", from.trace);
            List<Host> hosts = Progress.hosts(world, set);
            if (stayTogether(hosts) && waits(world, set)) {
                hosts.forEach(host -> followMessage(world, host, hosts));
            }
            if (world.violated != null) {
                return world;
            }
        }
        return null;
    }

    /** Otherwise one of them stops or is refused, which leaves a smaller set. */
    private static boolean stayTogether(List<Host> hosts) {
        return hosts.stream()
                .allMatch(host -> host.origin().matches(hosts.get(0).origin())
                        && (host.lists(host) || host.lacks(host))
                        && hosts.stream().noneMatch(peer -> Removals.hasRemoved(peer, host)));
    }

    /** Lets the members do all that they can. False if they serve, or have come to a state that was checked before. */
    private boolean waits(World world, int set) {
        List<Host> hosts = Progress.hosts(world, set);
        hosts.forEach(host -> host.leads &= host.members().isMajority(set)); // a leader notices that it has no quorum
        long before = 0;
        for (long now = key(world, set); now != before; now = key(world, set)) {
            if (!checked.add(now) || elects(world, hosts) || world.breaksAssumption) {
                return false;
            }
            before = now;
        }
        return true;
    }

    private static long key(World world, int set) {
        return new Fingerprint(world, false).of(set);
    }

    private boolean elects(World world, List<Host> hosts) {
        steps.meetAll(world, hosts);
        steps.meetAll(world, hosts);
        for (Host candidate : hosts) {
            if (hosts.stream().noneMatch(host -> host.leads)) {
                steps.campaign(world, candidate, hosts);
            }
        }
        return hosts.stream().anyMatch(host -> host.leads);
    }

    private void followMessage(World world, Host reader, List<Host> hosts) {
        ContinueRule rule = survey(world, reader, hosts);
        if (reader.isForked()) { // the check of progress follows its other command
            Stream<String> printed = rule.memberIds()
                    .filter(id -> id != reader.id + 1L)
                    .mapToObj(id -> reader.members().membership().contains(id) ? name(id) : Long.toHexString(id));
            // Only the command sees the lists of the member's learners, and its refusal names their other members.
            Stream<String> askedFor = hosts.stream()
                    .filter(reader::lists)
                    .flatMap(learner -> Arrays.stream(world.hosts).filter(learner.members()::contains))
                    .filter(each -> !reader.lists(each))
                    .map(each -> name(each.id + 1L));
            List<String> others = Stream.concat(printed, askedFor).toList();
            world.require(
                    accepts(world, RecoveryRequest.Kind.RECOVER, others, reader, hosts), Property.NAMED_COMMAND_WORKS);
            checkRecoveryFrom(world, reader, hosts);
            return;
        }
        boolean lacksOnlyReplicas =
                Arrays.stream(world.hosts).allMatch(host -> hosts.contains(host) || world.scenario.isReplica(host));
        world.require(
                !(world.scenario.hasReplica() && lacksOnlyReplicas && rule.finding() == ContinueRule.Finding.SILENT),
                Property.NAMED_COMMAND_WORKS);
        Remedy remedy = rule.remedy();
        if (remedy == null) {
            boolean hasData = !reader.origin().isProvisional() && reader.lastIndex() > 0;
            world.require(!hasData, Property.NAMED_COMMAND_WORKS);
            return;
        }
        Host named = world.hosts[(int) remedy.memberId() - 1];
        List<String> lost = remedy.lostIds().stream().map(Waits::name).toList();
        world.trace = new World.Trace("m" + reader.id + " names " + remedy, world.trace);
        switch (remedy.command()) {
            case ASK -> {
                Remedy own = survey(world, named, hosts).remedy(); // which is followed in its turn
                world.require(own != null && own.command() != Remedy.Command.ASK, Property.NAMED_COMMAND_WORKS);
            }
            case CONTINUE -> world.require(continues(world, named, hosts), Property.NAMED_COMMAND_WORKS);
            case RESTORE ->
                world.require(
                        accepts(world, RecoveryRequest.Kind.RESTORE, lost, named, hosts), Property.NAMED_COMMAND_WORKS);
            case RECOVER ->
                world.require(
                        accepts(world, RecoveryRequest.Kind.RECOVER, lost, named, hosts), Property.NAMED_COMMAND_WORKS);
        }
        if (world.scenario.changesMembers()) {
            checkRecoveryFrom(world, reader, hosts);
        }
    }

    /** A recovery from a member with an old list is refused, or keeps the writes of the members that it lacks. */
    private void checkRecoveryFrom(World world, Host host, List<Host> hosts) {
        List<String> away = Arrays.stream(world.hosts)
                .filter(each -> !hosts.contains(each))
                .map(each -> name(each.id + 1L))
                .toList();
        if (host.members().contains(host) && accepts(world, RecoveryRequest.Kind.RECOVER, away, host, hosts)) {
            Recoveries.requireAllThatSurvived(world, host, linked(world, host, hosts));
        }
    }

    private boolean continues(World from, Host chosen, List<Host> running) {
        if (!survey(from, chosen, running).permits(chosen.id + 1L)) {
            return false;
        }
        World world = from.copy();
        List<Host> hosts = running.stream().map(host -> world.hosts[host.id]).toList();
        Host own = world.hosts[chosen.id];
        recoveries.continueFrom(world, own, linked(world, own, hosts));
        for (int round = 0; round < Progress.ROUNDS_MAX; round++) {
            if (elects(world, hosts) || world.breaksAssumption) {
                return true;
            }
        }
        return false;
    }

    /** The command checks while the member runs, and the member checks again when it starts. */
    private boolean accepts(World world, RecoveryRequest.Kind kind, List<String> lost, Host host, List<Host> hosts) {
        List<Host> roster =
                Arrays.stream(world.hosts).filter(listOf(world, host)::contains).toList();
        List<Host> others = hosts.stream().filter(each -> each.id != host.id).toList();
        int self = roster.indexOf(host);
        List<PodStatus> running = new ArrayList<>();
        List<PodStatus> stopped = new ArrayList<>();
        for (Host pod : roster) {
            running.add(status(world, pod, roster, hosts));
            stopped.add(status(world, pod, roster, others));
        }
        boolean hasFloor = host.disk.hasFloor() && flaw != Flaw.RECOVERY_EXPECTS_AN_ELECTION;
        stopped.set(self, stopped.get(self).withStored(1, survivor(host), hasFloor));
        RecoveryRequest request = new RecoveryRequest(kind, lost, false);
        return RecoveryRule.refusal(request, self, true, new Survey(running, roster.size())) == null
                && RecoveryRule.refusal(request, self, true, new Survey(stopped, roster.size())) == null;
    }

    private PodStatus status(World world, Host pod, List<Host> roster, List<Host> hosts) {
        if (!hosts.contains(pod)) {
            return PodStatus.waiting(name(pod.id + 1L), null);
        }
        List<ListedMember> listed = Arrays.stream(world.hosts)
                .filter(pod.members()::contains)
                .map(each -> new ListedMember(
                        each.id + 1L, roster.indexOf(each), pod.members().isVoter(each), true, name(each.id + 1L)))
                .toList();
        ContinueRule rule = survey(world, pod, hosts);
        LostWrites lostWrites = new LostWrites(
                rule.awaitsLostWrites() && flaw != Flaw.RECOVERY_EXPECTS_AN_ELECTION,
                flaw == Flaw.RECOVERS_WITHOUT_UNLISTED_MEMBERS ? List.of() : rule.unlistedIds());
        return new PodStatus(
                name(pod.id + 1L),
                PodStatus.State.NO_QUORUM,
                1,
                pod.id + 1L,
                survivor(pod),
                listed,
                "",
                null,
                false,
                lostWrites,
                List.of());
    }

    private static Survivor survivor(Host host) {
        return new Survivor(host.origin(), host.isForked() ? LogEnd.EMPTY : host.disk.end(), false);
    }

    /** A member without a state has the members that it was given at its start. */
    private static Members listOf(World world, Host host) {
        return host.hasState() ? host.members() : world.members();
    }

    /** As {@code LogSurvey}. */
    private ContinueRule survey(World world, Host host, List<Host> hosts) {
        Members asked = listOf(world, host);
        List<Host> answering = linked(world, host, hosts);
        return new ContinueRule(
                asked.membership(),
                Arrays.stream(world.hosts)
                        .filter(each -> world.scenario.isReplica(each) && flaw != Flaw.CONTINUE_AWAITS_A_REPLICA)
                        .map(each -> each.id + 1L)
                        .toList(),
                answering.stream()
                        .filter(each -> !asked.contains(each))
                        .map(each -> each.id + 1L)
                        .toList(),
                answering.stream().map(recoveries::report).toList());
    }

    private List<Host> linked(World world, Host host, List<Host> hosts) {
        return hosts.stream()
                .filter(each -> each.id == host.id || handshakes.areLinked(world, host, each))
                .toList();
    }

    private static String name(long memberId) {
        return "m" + (memberId - 1);
    }
}
