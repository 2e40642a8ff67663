package io.stele.server.node.lineage;

import java.util.stream.Stream;

/**
 * Decides what follows from a lineage query, and from its answer. Only the answer to a member's own query of an address
 * in its own member list can declare it lost, so a process that merely reaches a cluster cannot.
 */
public final class LineageRule {
    private LineageRule() {}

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
    public static MemberTimeline lostTo(MemberTimeline own, long queriedId, LineageReport answer) {
        if (!own.listsAt(queriedId, answer.member().peerUrls())) {
            return null;
        }
        Lineage lineage = answer.lineage();
        return Stream.concat(lineage.superseded().stream(), Stream.ofNullable(lineage.lostTo()))
                .filter(recovery -> recovery.hasPeer(own) && own.listsAt(recovery.memberId(), recovery.peerUrls()))
                .findFirst()
                .orElse(null);
    }

    /**
     * Whether a process at a listed address has another timeline, which calls for the alert. Members that list each
     * other compare their origins in the handshake instead, where an origin may still change.
     */
    public static boolean isForeign(MemberTimeline own, MemberTimeline other) {
        return other.clusterId() != own.clusterId() || (originsDiffer(own, other) && !other.lists(own.memberId()));
    }

    /** Whether the queried member itself has answered from the same timeline, so that its lineage is this member's. */
    public static boolean sharesTimeline(MemberTimeline own, long queriedId, MemberTimeline other) {
        return other.clusterId() == own.clusterId() && other.memberId() == queriedId && !originsDiffer(own, other);
    }

    /** Whether the sender of a query belongs to this member's timeline, listed or not. */
    public static boolean isSameTimeline(MemberTimeline own, MemberTimeline sender) {
        return sender.clusterId() == own.clusterId() && sender.origin().matches(own.origin());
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

    private static boolean originsDiffer(MemberTimeline own, MemberTimeline other) {
        return !own.origin().isProvisional()
                && !other.origin().isProvisional()
                && !own.origin().matches(other.origin());
    }
}
