package io.stele.node.recovery.rules;

import io.stele.admin.lifecycle.rules.ListedMember;
import io.stele.admin.lifecycle.rules.LostWrites;
import io.stele.admin.lifecycle.rules.PodStatus;
import io.stele.admin.lifecycle.rules.Survey;
import java.util.Arrays;
import java.util.List;

/** What {@code stele recover} sees from a model member's host, whose roster is that member's list. */
final class Surveys {
    private final Flaw flaw;
    private final Handshakes handshakes;

    Surveys(Flaw flaw, Handshakes handshakes) {
        this.flaw = flaw;
        this.handshakes = handshakes;
    }

    /** A member without a state has the members that it was given at its start. */
    static List<Host> roster(World world, Host host) {
        Members list = listOf(world, host);
        return Arrays.stream(world.hosts)
                .filter(each -> each.id == host.id || list.contains(each))
                .toList();
    }

    private static Members listOf(World world, Host host) {
        return host.hasState() ? host.members() : world.members();
    }

    static String name(Host host) {
        return "m" + host.id;
    }

    /** {@code isStopped}: whether the host's own member has stopped, as it has when it follows the request. */
    Survey of(World world, Host host, List<Host> running, boolean isStopped) {
        List<Host> roster = roster(world, host);
        List<Host> answering = running.stream()
                .filter(each -> !isStopped || each.id != host.id)
                .toList();
        List<PodStatus> pods = roster.stream()
                .map(pod -> {
                    PodStatus silent = PodStatus.waiting(name(pod), null);
                    if (answering.contains(pod)) {
                        return status(world, pod, roster, answering);
                    }
                    return pod.id == host.id
                            ? silent.withStored(1, pod.id + 1L, survivor(pod), abstains(pod), list(world, pod, roster))
                            : silent;
                })
                .toList();
        return new Survey(pods, pods.size());
    }

    private PodStatus status(World world, Host pod, List<Host> roster, List<Host> running) {
        List<Long> unlistedIds = linked(world, pod, running).stream()
                .filter(each -> !roster(world, pod).contains(each) && flaw != Flaw.RECOVERS_WITHOUT_UNLISTED_MEMBERS)
                .map(each -> each.id + 1L)
                .toList();
        return new PodStatus(
                name(pod),
                PodStatus.State.NO_QUORUM,
                1,
                pod.id + 1L,
                survivor(pod),
                list(world, pod, roster),
                "",
                null,
                false,
                new LostWrites(abstains(pod), unlistedIds),
                List.of());
    }

    private boolean abstains(Host host) {
        return host.disk.hasFloor() && flaw != Flaw.RECOVERY_EXPECTS_AN_ELECTION;
    }

    private static List<ListedMember> list(World world, Host pod, List<Host> roster) {
        return Arrays.stream(world.hosts)
                .filter(pod.members()::contains)
                .map(each -> new ListedMember(
                        each.id + 1L,
                        roster.indexOf(each),
                        pod.members().isVoter(each),
                        true,
                        name(each),
                        world.scenario.isReplica(each) || isDemoted(world, pod, each)))
                .toList();
    }

    private static boolean isDemoted(World world, Host list, Host member) {
        return world.scenario.start == Scenario.Start.BEFORE_TWO_DEMOTIONS
                && !list.members().isVoter(member);
    }

    private Survivor survivor(Host host) {
        boolean countsAsEmpty = host.isForked() && flaw != Flaw.FORKED_LOG_COUNTS_AS_NEWEST;
        return new Survivor(host.timelineId(), countsAsEmpty ? LogEnd.EMPTY : host.disk.end(), false);
    }

    /** The host, and those of the running ones with which its member exchanges frames. */
    List<Host> linked(World world, Host host, List<Host> running) {
        return running.stream()
                .filter(each -> each.id == host.id || handshakes.areLinked(world, host, each))
                .toList();
    }
}
