package io.stele.server.node.lineage;

import java.util.stream.Stream;

/**
 * Decides what follows from the answer to a member's own probe of an address in its own member list. No other message
 * can stop a member, so a process that merely reaches a cluster cannot.
 */
public final class LineageRule {
    private LineageRule() {}

    /**
     * The recovery that has given up this member, or null if the answer shows none. All three must hold:
     *
     * <ol>
     *   <li>The answering process has the probed URL as its own. A stale name may lead to any cluster.
     *   <li>The recovery has superseded this member's history.
     *   <li>It has taken the place of a member that this one lists, at the listed URL.
     * </ol>
     *
     * @param probedId the member of {@code own}'s list whose address was probed
     */
    public static MemberHistory lostTo(MemberHistory own, long probedId, LineageReport answer) {
        if (!own.listsAt(probedId, answer.member().peerUrls())) {
            return null;
        }
        Lineage lineage = answer.lineage();
        return Stream.concat(lineage.superseded().stream(), Stream.ofNullable(lineage.lostTo()))
                .filter(recovery -> recovery.hasPeer(own) && own.listsAt(recovery.memberId(), recovery.peerUrls()))
                .findFirst()
                .orElse(null);
    }

    /**
     * Whether a process at a listed address has another history, which calls for the alert. Members that list each
     * other compare their origins in the handshake instead, where an origin may still change.
     */
    public static boolean isForeign(MemberHistory own, MemberHistory other) {
        return other.clusterId() != own.clusterId() || (originsDiffer(own, other) && !other.lists(own.memberId()));
    }

    /** Whether the probed member itself has answered from the same history, so that its lineage is this member's. */
    public static boolean sharesHistory(MemberHistory own, long probedId, MemberHistory other) {
        return other.clusterId() == own.clusterId() && other.memberId() == probedId && !originsDiffer(own, other);
    }

    private static boolean originsDiffer(MemberHistory own, MemberHistory other) {
        return !own.origin().isProvisional()
                && !other.origin().isProvisional()
                && !own.origin().matches(other.origin());
    }
}
