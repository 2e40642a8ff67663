package io.stele.node.recovery.rules;

import io.stele.admin.lifecycle.rules.RecoveryAdvice;
import io.stele.admin.lifecycle.rules.RecoveryRequest;
import io.stele.admin.lifecycle.rules.RecoveryRule;
import io.stele.admin.lifecycle.rules.Survey;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.agrona.collections.LongHashSet;

/**
 * Checks that a waiting cluster has a way out. If the faults end and any of the members stay away, the others elect a
 * leader, or {@code stele recover --dry-run} on any of their hosts leads to a command that makes them serve. The real
 * rules choose the command and accept it.
 */
final class Waits {
    /** The operator may go to each host once for its newer list, and once more for its newer log. */
    private static final int HOPS_MAX = 2 * World.SIZE_MAX;

    private final Steps steps;
    private final Surveys surveys;
    private final Recoveries recoveries;
    private final LongHashSet checked = new LongHashSet();

    Waits(Steps steps, Surveys surveys, Recoveries recoveries) {
        this.steps = steps;
        this.surveys = surveys;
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
                hosts.forEach(host -> checkCommands(world, host, hosts));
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
                .allMatch(host -> host.timelineId().matches(hosts.get(0).timelineId())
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

    private void checkCommands(World world, Host reader, List<Host> hosts) {
        followDryRun(world, reader, hosts);
        if (reader.isForked()) { // the check of progress follows the other remedy in its message
            List<String> others = Arrays.stream(world.hosts)
                    .filter(each -> each.id != reader.id)
                    .flatMap(each -> Stream.of(Surveys.name(each), Long.toHexString(each.id + 1L)))
                    .toList();
            world.require(accepts(world, others, reader, hosts), Property.NAMED_COMMAND_WORKS);
        }
        if (world.scenario.changesMembers()) {
            checkRecoveryFrom(world, reader, hosts);
        }
    }

    /** The operator goes to the hosts that it names, until one prints a command for itself. */
    private void followDryRun(World world, Host reader, List<Host> hosts) {
        Set<Host> visited = new HashSet<>();
        Host host = reader;
        for (int hop = 0; hop < HOPS_MAX; hop++) {
            visited.add(host);
            List<Host> roster = Surveys.roster(world, host);
            Survey survey = surveys.of(world, host, hosts, false);
            RecoveryAdvice advice = RecoveryAdvice.of(survey, roster.indexOf(host), true, List.of());
            Host next = hosts.stream()
                    .filter(each ->
                            !visited.contains(each) && survey.unlistedNames().contains(Long.toHexString(each.id + 1L)))
                    .findFirst()
                    .orElse(advice == null ? null : roster.get(advice.pod()));
            if (next == null) { // it names the restore
                world.require(host.timelineId().isProvisional() || host.lastIndex() == 0, Property.NAMED_COMMAND_WORKS);
                return;
            }
            if (next.id == host.id) {
                run(world, advice.lost(), host, surveys.linked(world, reader, hosts), hosts);
                return;
            }
            host = next;
        }
        world.require(false, Property.NAMED_COMMAND_WORKS);
    }

    /** The command gives up no member that answers it, and no write that the reader or a member that it hears has. */
    private void run(World world, List<String> lost, Host host, List<Host> heard, List<Host> hosts) {
        world.trace = new World.Trace(Surveys.name(host) + " is to recover without " + lost, world.trace);
        List<Host> answering =
                Surveys.roster(world, host).stream().filter(hosts::contains).toList();
        world.require(
                accepts(world, lost, host, hosts)
                        && answering.stream().map(Surveys::name).noneMatch(lost::contains),
                Property.NAMED_COMMAND_WORKS);
        Recoveries.requireAllThatSurvived(world, host, heard);
        World after = world.copy();
        recoveries.recover(
                after,
                after.hosts[host.id],
                answering.stream().map(each -> after.hosts[each.id]).toList());
        world.require(after.violated == null, after.violated);
    }

    /** A recovery from a member with an old list is refused, or keeps the writes of the members that it lacks. */
    private void checkRecoveryFrom(World world, Host host, List<Host> hosts) {
        List<String> away = Arrays.stream(world.hosts)
                .filter(each -> !hosts.contains(each))
                .map(Surveys::name)
                .toList();
        if (host.members().contains(host) && accepts(world, away, host, hosts)) {
            Recoveries.requireAllThatSurvived(world, host, surveys.linked(world, host, hosts));
        }
    }

    /** The command checks while the member runs, and the member checks again when it starts. */
    private boolean accepts(World world, List<String> lost, Host host, List<Host> hosts) {
        int self = Surveys.roster(world, host).indexOf(host);
        RecoveryRequest request = new RecoveryRequest(RecoveryRequest.Kind.RECOVER, lost, false);
        for (boolean isStopped : List.of(false, true)) {
            String refusal = RecoveryRule.refusal(request, self, true, surveys.of(world, host, hosts, isStopped));
            if (refusal != null) {
                world.trace = new World.Trace(
                        Surveys.name(host) + " refuses: " + refusal + surveys.of(world, host, hosts, isStopped),
                        world.trace);
                return false;
            }
        }
        return true;
    }
}
