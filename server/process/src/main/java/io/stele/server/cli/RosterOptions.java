package io.stele.server.cli;

import io.stele.server.config.ConfigException;
import io.stele.server.config.InitialMember;
import io.stele.server.lifecycle.Roster;
import io.stele.transport.GoDuration;
import java.util.List;
import picocli.CommandLine.Option;

/** The flags that all {@code stele cluster} commands share. */
final class RosterOptions {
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

    Roster roster() {
        List<InitialMember> members = InitialMember.parseList("--roster", pods);
        return new Roster(members, replicas == null ? members.size() : replicas);
    }

    static long timeoutNs(String text) {
        return durationNs("--timeout", text);
    }

    static long durationNs(String flag, String text) {
        long timeoutNs = GoDuration.parseNs(text);
        if (timeoutNs < 0) {
            throw new ConfigException(flag + " must be a duration such as 30s, got '" + text + "'");
        }
        return timeoutNs;
    }
}
