package io.stele.server.node.lineage;

import java.util.List;
import java.util.stream.Stream;

/**
 * The recoveries and restores that a member knows of. Each is recorded as what its host was just before, and gives up
 * all other members of that history.
 *
 * @param superseded those that led to this member's history, oldest first
 * @param lostTo the one that has given up this member; null if there is none
 */
public record Lineage(List<MemberHistory> superseded, MemberHistory lostTo) {
    public static final Lineage NONE = new Lineage(List.of(), null);

    static final int SUPERSEDED_MAX = 32;

    public Lineage {
        List<MemberHistory> distinct = superseded.stream().distinct().toList();
        superseded = List.copyOf(distinct.subList(Math.max(0, distinct.size() - SUPERSEDED_MAX), distinct.size()));
    }

    /** The lineage of a cluster that begins on this member's host. A copy and a sole member give up no member. */
    public Lineage after(MemberHistory former) {
        boolean supersedes = !former.isCopy() && former.members().size() != 1;
        return new Lineage(supersedes ? concat(superseded, List.of(former)) : superseded, null);
    }

    /** With the records of another member of the same history. */
    public Lineage with(Lineage other) {
        List<MemberHistory> news = other.superseded.stream()
                .filter(history -> !superseded.contains(history))
                .toList();
        return new Lineage(concat(news, superseded), lostTo);
    }

    public Lineage withLostTo(MemberHistory recovery) {
        return new Lineage(superseded, recovery);
    }

    /**
     * What a starting member takes from its file. A recovery that crashed before it changed the origin has superseded
     * nothing, and a file that has outlived its member's data does not stop the next member.
     */
    public Lineage validFor(MemberHistory own) {
        return new Lineage(
                superseded.stream()
                        .filter(history -> history.clusterId() != own.clusterId()
                                || history.origin().id() != own.origin().id())
                        .toList(),
                lostTo != null && lostTo.hasPeer(own) ? lostTo : null);
    }

    /** Whether one of the recoveries that led to this history has given up that member. */
    public boolean hasGivenUp(MemberHistory member) {
        return superseded.stream().anyMatch(history -> history.hasPeer(member));
    }

    private static List<MemberHistory> concat(List<MemberHistory> first, List<MemberHistory> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }
}
