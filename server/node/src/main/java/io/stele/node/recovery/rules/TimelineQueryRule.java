package io.stele.node.recovery.rules;

import java.util.stream.Stream;

/**
 * Decides what follows from a timeline query, and from its answer. Only the answer to a member's own query of an
 * address in its own member list can declare it lost or removed, so a process that merely reaches a cluster cannot.
 */
public final class TimelineQueryRule {
    private TimelineQueryRule() {}

    /**
     * The recovery that has given up this member, or null if the answer shows none. All three must hold:
     *
     * <ol>
     *   <li>The answering process has the queried URL as its own. A stale name may lead to any cluster.
     *   <li>The recovery has superseded this member's timeline.
     *   <li>It has taken the place of a member that this one lists, at the listed URL.
     * </ol>
     *
     * @param queriedId the member of {@code own}'s list whose address was queried
     */
    public static MemberTimeline lostTo(MemberTimeline own, long queriedId, TimelineReport answer) {
        if (!own.listsAt(queriedId, answer.member().peerUrls())) {
            return null;
        }
        SupersededTimelines timelines = answer.timelines();
        return Stream.concat(timelines.superseded().stream(), Stream.ofNullable(timelines.lostTo()))
                .filter(recovery -> recovery.hasPeer(own) && own.listsAt(recovery.memberId(), recovery.peerUrls()))
                .findFirst()
                .orElse(null);
    }

    /**
     * Whether this member gives up its data, and follows a recovery into the answering member's timeline. All three
     * must hold:
     *
     * <ol>
     *   <li>The recovery has superseded this member's timeline, and has not been superseded itself.
     *   <li>It has compared the very log that this member has now. A log that has moved since may have writes that the
     *       recovery lacks, because the old voters can have found a quorum again.
     *   <li>The new cluster lists this member at the URL where it runs, so that no copy follows.
     * </ol>
     *
     * @param log the last entry of this member, durable or not
     */
    public static boolean isKept(MemberTimeline own, LogEnd log, long queriedId, TimelineReport answer) {
        MemberTimeline other = answer.member();
        return lostTo(own, queriedId, answer) != null
                && answer.timelines().lostTo() == null
                && other.clusterId() == own.clusterId()
                && !other.timelineId().isProvisional()
                && !own.timelineId().matches(other.timelineId())
                && answer.timelines().kept().stream().anyMatch(member -> member.is(own, log))
                && other.listsAt(own.memberId(), own.peerUrls());
    }

    /**
     * Whether the answer proves that this member was removed. A list that lacks the member proves nothing, because it
     * may be from before the addition. All three must hold:
     *
     * <ol>
     *   <li>The answering process has the queried URL as its own, so it is no copy.
     *   <li>It has {@linkplain #hasRemoved applied the removal} in this member's timeline.
     *   <li>Its disk is not older than this member has seen it. A sole voter on an old disk commits by itself.
     * </ol>
     *
     * @param remembered the highest incarnation number that this member has seen of the answering one
     */
    public static boolean provesRemoval(MemberTimeline own, long queriedId, TimelineReport answer, long remembered) {
        return own.listsAt(queriedId, answer.member().peerUrls()) && hasRemoved(own, answer, remembered);
    }

    /** The last two conditions of {@link #provesRemoval}. A provisional member has no timeline and no write yet. */
    public static boolean hasRemoved(MemberTimeline own, TimelineReport answer, long remembered) {
        MemberFacts facts = answer.facts();
        return facts != null
                && facts.hasRemovedSender()
                && facts.incarnation() >= remembered
                && mayShareTimeline(own, answer.member());
    }

    /** Whether a member of this timeline has answered with a list that lacks this member. */
    public static boolean lacks(MemberTimeline own, MemberTimeline other) {
        return mayShareTimeline(own, other) && !other.members().isEmpty() && !other.lists(own.memberId());
    }

    /** Whether the cluster that has declared this member lost has added another member at its address. */
    public static boolean isReplaced(MemberTimeline own, TimelineReport answer) {
        MemberTimeline other = answer.member();
        return answer.timelines().hasGivenUp(own)
                && !other.lists(own.memberId())
                && other.members().stream().anyMatch(member -> other.listsAt(member.memberId(), own.peerUrls()));
    }

    /**
     * Whether a process at a listed address has another timeline, which calls for the alert. Members that list each
     * other compare their timeline IDs in the handshake instead, where a timeline ID may still change.
     */
    public static boolean isForeign(MemberTimeline own, MemberTimeline other) {
        return other.clusterId() != own.clusterId() || (timelineIdsDiffer(own, other) && !other.lists(own.memberId()));
    }

    /**
     * Whether the queried member itself has answered from the same timeline, so that its records are this member's too.
     */
    public static boolean sharesTimeline(MemberTimeline own, long queriedId, MemberTimeline other) {
        return other.memberId() == queriedId && mayShareTimeline(own, other);
    }

    /** Whether both have one cluster ID, and have not settled on different timeline IDs. */
    public static boolean mayShareTimeline(MemberTimeline own, MemberTimeline other) {
        return other.clusterId() == own.clusterId() && !timelineIdsDiffer(own, other);
    }

    /** Whether the sender of a query belongs to this member's timeline, listed or not. */
    public static boolean isSameTimeline(MemberTimeline own, MemberTimeline sender) {
        return sender.clusterId() == own.clusterId() && sender.timelineId().matches(own.timelineId());
    }

    /**
     * The URL at which to connect to the unlisted sender of a query; null if there is none. It is the listed one, so a
     * copy can only introduce its original. A member with an https URL takes no other, which would need no certificate.
     */
    public static String linkUrl(MemberTimeline own, MemberTimeline sender) {
        String url = sender.listedUrl();
        boolean needsTls = own.peerUrls().stream().anyMatch(MemberTimeline::isSecure);
        return url == null || (needsTls && !MemberTimeline.isSecure(url)) ? null : url;
    }

    private static boolean timelineIdsDiffer(MemberTimeline own, MemberTimeline other) {
        return !own.timelineId().isProvisional()
                && !other.timelineId().isProvisional()
                && !own.timelineId().matches(other.timelineId());
    }
}
