package io.stele.node.sim;

import io.stele.node.peer.Joining;
import io.stele.node.recovery.rules.MemberTimeline;
import io.stele.node.recovery.rules.TimelineReport;
import io.stele.settings.InitialMember;
import io.stele.settings.ListenUrl;
import io.stele.transport.peer.sim.SimPeerFaults;
import io.stele.transport.peer.sim.SimPeerNetwork;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.agrona.concurrent.NanoClock;

/**
 * The simulated cluster: hosts and the network between them, in one thread. It decides nothing by itself. A driver
 * advances the clock and chooses the steps and faults of each {@link SimHost}, from a script or from a seed.
 */
public final class Testbed {
    private static final int PEER_PORT = 2380;

    private final SimPeerNetwork network;
    private final List<InitialMember> initial;
    private final List<SimHost> initialHosts;
    private final List<SimHost> hosts = new ArrayList<>();
    private final SimPeerFaults faults;

    /** Stopped hosts with empty disks, named m1, m2 and so on, whose flags bootstrap one cluster. */
    public Testbed(int count, NanoClock clock, SimPeerFaults faults) {
        this.faults = faults;
        network = new SimPeerNetwork(clock, faults);
        initial = IntStream.rangeClosed(1, count).mapToObj(i -> member("m" + i)).toList();
        initialHosts = initial.stream()
                .map(self -> new SimHost(self, initial, null, network))
                .toList();
        hosts.addAll(initialHosts);
    }

    public SimPeerNetwork network() {
        return network;
    }

    public List<SimHost> initialHosts() {
        return initialHosts;
    }

    /** A stopped host for a member that was added. {@code joining} is what the cluster tells it. */
    public SimHost addHost(String name, Joining joining) {
        List<InitialMember> known = new ArrayList<>(initial);
        known.remove(member(name)); // it may take a former member's name and address
        known.add(member(name));
        SimHost host = new SimHost(member(name), known, joining, network);
        hosts.add(host);
        return host;
    }

    /** The peer TCP ports, for {@code NodeContext.timelineQuery}. The process that advertises a URL answers at once. */
    public CompletableFuture<TimelineReport> query(List<String> peerUrls, MemberTimeline sender) {
        return CompletableFuture.completedFuture(hosts.stream()
                .filter(host -> host.node() != null
                        && !Collections.disjoint(
                                host.node().timelineReport().member().peerUrls(), peerUrls)
                        && faults.isConnected(sender.memberId(), host.memberId())
                        && faults.isConnected(host.memberId(), sender.memberId()))
                .findFirst()
                .map(host -> host.answerQuery(sender))
                .orElse(null));
    }

    /** A stopped host without a peer port. */
    public static SimHost singleHost(String name) {
        return new SimHost(member(name), List.of(member(name)), null, null);
    }

    private static InitialMember member(String name) {
        return new InitialMember(name, List.of(new ListenUrl(name, PEER_PORT)));
    }
}
