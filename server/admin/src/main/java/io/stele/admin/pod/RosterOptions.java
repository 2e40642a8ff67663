package io.stele.admin.pod;

import io.stele.admin.lifecycle.Roster;
import io.stele.admin.lifecycle.rules.ReplicaPods;
import io.stele.protocol.GoDuration;
import io.stele.settings.ConfigException;
import io.stele.settings.InitialMember;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** The flags that all {@code stele cluster} commands share. */
public final class RosterOptions {
    @Option(
            names = "--roster",
            required = true,
            paramLabel = "PODS",
            description = "All pods in which a member may run, as NAME=PEER_URL,NAME=PEER_URL, in the same order"
                    + " everywhere. Also from STELE_ROSTER.")
    private String pods;

    @Option(
            names = "--replicas",
            paramLabel = "N",
            description = "How many of them, from the first, should be members (default: all).")
    private Integer replicas;

    @Option(
            names = "--replica-roster",
            defaultValue = "",
            paramLabel = "PODS",
            description = "Further pods, in which read replicas may run, in the form of --roster.")
    private String replicaPods;

    @Option(
            names = "--read-replicas",
            paramLabel = "N",
            description = "How many of those, from the first, should be read replicas (default: all).")
    private Integer readReplicas;

    public Roster roster() {
        List<InitialMember> members = InitialMember.parseList("--roster", pods);
        List<InitialMember> further = InitialMember.parseList("--replica-roster", replicaPods);
        return new Roster(
                Stream.concat(members.stream(), further.stream()).toList(),
                replicas == null ? members.size() : replicas,
                new ReplicaPods(members.size(), readReplicas == null ? further.size() : readReplicas));
    }

    public static long timeoutNs(String text) {
        return durationNs("--timeout", text);
    }

    public static long durationNs(String flag, String text) {
        long timeoutNs = GoDuration.parseNs(text);
        if (timeoutNs < 0) {
            throw new ConfigException(flag + " must be a duration such as 30s, got '" + text + "'");
        }
        return timeoutNs;
    }
}
