package io.stele.admin.lifecycle;

import io.stele.admin.lifecycle.rules.ListedMember;
import io.stele.admin.lifecycle.rules.ReplicaPods;
import io.stele.machine.record.MemberRecord;
import io.stele.protocol.PrintableText;
import io.stele.settings.ConfigException;
import io.stele.settings.InitialMember;
import io.stele.settings.ListenUrl;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The pods in which members can run, numbered from 0.
 *
 * @param replicas how many of them, from the first, should be voters
 */
public record Roster(List<InitialMember> pods, int replicas, ReplicaPods replicaPods) {
    public Roster {
        pods = List.copyOf(pods);
        int voterPodCount = Math.min(pods.size(), replicaPods.first());
        if (replicas < 1 || replicas > voterPodCount) {
            throw new ConfigException(
                    "--replicas must be between 1 and the " + voterPodCount + " pods of --roster, got " + replicas);
        }
        if (replicaPods.count() < 0 || replicaPods.count() > pods.size() - voterPodCount) {
            throw new ConfigException("--read-replicas must be between 0 and the " + (pods.size() - voterPodCount)
                    + " pods of --replica-roster, got " + replicaPods.count());
        }
        Set<String> addresses = new HashSet<>();
        for (InitialMember pod : pods) {
            ListenUrl url = pod.peerUrls().get(0);
            if (pod.peerUrls().size() > 1 || url.port() == 0 || !addresses.add(address(url.toString()))) {
                throw new ConfigException(
                        "--roster must give " + pod.name() + " one peer URL of its own, with a fixed port");
            }
        }
    }

    public Roster(List<InitialMember> pods, int replicas) {
        this(pods, replicas, ReplicaPods.NONE);
    }

    /** The number of the pod with this name. */
    public int numberOf(String flag, String name) {
        return IntStream.range(0, pods.size())
                .filter(pod -> name(pod).equals(name))
                .findFirst()
                .orElseThrow(() -> new ConfigException(flag + ": --roster has no pod named '" + name + "'"));
    }

    public String name(int pod) {
        return pods.get(pod).name();
    }

    public ListenUrl url(int pod) {
        return pods.get(pod).peerUrls().get(0);
    }

    /** The value of {@code --initial-cluster} for these pods. */
    public String initialCluster(IntStream numbers) {
        return numbers.mapToObj(pod -> name(pod) + "=" + url(pod)).collect(Collectors.joining(","));
    }

    /** The pod of a member with these peer URLs, or {@link ListedMember#NO_POD}. */
    public int podOf(List<String> peerUrls) {
        List<String> addresses = peerUrls.stream().map(Roster::address).toList();
        return IntStream.range(0, pods.size())
                .filter(pod -> addresses.contains(address(url(pod).toString())))
                .findFirst()
                .orElse(ListedMember.NO_POD);
    }

    /** A member's row in a list, with its place in this roster. */
    ListedMember listed(MemberRecord member, boolean isVoter) {
        return new ListedMember(
                member.memberId(),
                podOf(member.peerUrls()),
                isVoter,
                !member.name().isEmpty(),
                PrintableText.of(member.name()),
                member.isReplica());
    }

    /** Without the scheme, which changes while a cluster is converted to TLS. */
    private static String address(String url) {
        return url.replaceFirst("^[a-zA-Z]+://", "");
    }
}
