package io.stele.node.recovery.rules;

import java.util.List;
import java.util.stream.Stream;

/**
 * The recoveries and restores that a member knows of. Each is recorded as what its host was just before, and gives up
 * all other members of that timeline, except those that it has kept.
 *
 * @param superseded those that led to this member's timeline, oldest first
 * @param lostTo the one that has given up this member; null if there is none
 * @param kept by the recovery that began this member's timeline
 */
public record SupersededTimelines(List<MemberTimeline> superseded, MemberTimeline lostTo, List<KeptMember> kept) {
    public static final SupersededTimelines NONE = new SupersededTimelines(List.of(), null, List.of());

    static final int SUPERSEDED_MAX = 32;

    public SupersededTimelines {
        List<MemberTimeline> distinct = superseded.stream().distinct().toList();
        superseded = List.copyOf(distinct.subList(Math.max(0, distinct.size() - SUPERSEDED_MAX), distinct.size()));
        kept = List.copyOf(kept);
    }

    /** Those of a cluster that begins on this member's host. A copy and a sole member give up no member. */
    public SupersededTimelines after(MemberTimeline former) {
        return after(former, false, List.of());
    }

    /** {@code isRolledBack}: whether the member knows its disk to be old, so that its list may lack members. */
    public SupersededTimelines after(MemberTimeline former, boolean isRolledBack, List<KeptMember> keeps) {
        boolean supersedes = !former.isCopy() && (former.members().size() != 1 || isRolledBack);
        return supersedes
                ? new SupersededTimelines(concat(superseded, List.of(former)), null, keeps)
                : new SupersededTimelines(superseded, null, List.of());
    }

    /** With the records of another member of the same timeline. */
    public SupersededTimelines with(SupersededTimelines other) {
        List<MemberTimeline> news = other.superseded.stream()
                .filter(timeline -> !superseded.contains(timeline))
                .toList();
        return new SupersededTimelines(concat(news, superseded), lostTo, kept.isEmpty() ? other.kept : kept);
    }

    public SupersededTimelines withLostTo(MemberTimeline recovery) {
        return new SupersededTimelines(superseded, recovery, kept);
    }

    /**
     * What a starting member takes from its file. A recovery that crashed before it changed the timeline ID has
     * superseded nothing, and a file that has outlived its member's data does not stop the next member.
     */
    public SupersededTimelines validFor(MemberTimeline own) {
        return new SupersededTimelines(
                superseded.stream()
                        .filter(timeline -> timeline.clusterId() != own.clusterId()
                                || timeline.timelineId().id()
                                        != own.timelineId().id())
                        .toList(),
                lostTo != null && lostTo.hasPeer(own) ? lostTo : null,
                kept.stream()
                        .filter(member -> !member.timeline().matches(own.timelineId()))
                        .toList());
    }

    /** Whether the recovery that began this timeline has kept the member. */
    public boolean hasKept(long memberId) {
        return kept.stream().anyMatch(member -> member.memberId() == memberId);
    }

    /** Whether one of the recoveries that led to this timeline has given up that member. */
    public boolean hasGivenUp(MemberTimeline member) {
        return superseded.stream().anyMatch(timeline -> timeline.hasPeer(member));
    }

    private static List<MemberTimeline> concat(List<MemberTimeline> first, List<MemberTimeline> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }
}
