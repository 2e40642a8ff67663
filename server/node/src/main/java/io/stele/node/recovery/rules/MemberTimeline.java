package io.stele.node.recovery.rules;

import io.stele.machine.record.MemberRecord;
import io.stele.storage.wal.TimelineId;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/**
 * A member, and the timeline to which its data belongs.
 *
 * @param clusterId 0 if it is not known
 * @param timelineId {@link TimelineId#UNDRAWN} if it is not known
 * @param peerUrls where the member runs; a copy's differ from those in its member list
 * @param members its member list, with itself; empty if it is not known
 * @param featureLevel its cluster's
 */
public record MemberTimeline(
        long clusterId,
        TimelineId timelineId,
        long memberId,
        List<String> peerUrls,
        List<MemberRecord> members,
        int featureLevel) {

    public MemberTimeline {
        peerUrls = List.copyOf(peerUrls);
        members = members.stream()
                .map(member -> new MemberRecord(member.memberId(), "", List.copyOf(member.peerUrls()), List.of()))
                .toList();
    }

    /** A member of which only the identity is known. */
    public static MemberTimeline of(long clusterId, TimelineId timelineId, long memberId) {
        return new MemberTimeline(clusterId, timelineId, memberId, List.of(), List.of(), 0);
    }

    /** The same data on a host that has these peer URLs. */
    public MemberTimeline at(List<String> urls) {
        return new MemberTimeline(clusterId, timelineId, memberId, urls, members, featureLevel);
    }

    /** The same member with another member list. */
    public MemberTimeline with(List<MemberRecord> list) {
        return new MemberTimeline(clusterId, timelineId, memberId, peerUrls, list, featureLevel);
    }

    /** Whether it runs elsewhere than its own member list says. */
    public boolean isCopy() {
        return !members.isEmpty() && !listsAt(memberId, peerUrls);
    }

    /** Its peer URL in its own member list, and of several an https one; null if that list lacks it. */
    String listedUrl() {
        return members.stream()
                .filter(member -> member.memberId() == memberId)
                .flatMap(member -> member.peerUrls().stream())
                .min(Comparator.comparing(url -> !isSecure(url)))
                .orElse(null);
    }

    static boolean isSecure(String url) {
        return url.startsWith("https:");
    }

    boolean lists(long id) {
        return members.stream().anyMatch(member -> member.memberId() == id);
    }

    /** Whether its member list has that member at one of these URLs. */
    public boolean listsAt(long id, List<String> urls) {
        return members.stream()
                .anyMatch(member -> member.memberId() == id && !Collections.disjoint(member.peerUrls(), urls));
    }

    /**
     * Whether that is another member of this timeline. A timeline ID decides. Without one the member list does, because
     * a host that joins again gets a new member ID.
     */
    boolean hasPeer(MemberTimeline other) {
        if (other.memberId == memberId || (clusterId != 0 && other.clusterId != clusterId)) {
            return false;
        }
        if (timelineId.id() != 0 && timelineId.id() == other.timelineId.id()) {
            return true;
        }
        boolean isUnknown = timelineId.equals(TimelineId.UNDRAWN) || other.timelineId.equals(TimelineId.UNDRAWN);
        return lists(other.memberId) && (isUnknown || timelineId.matches(other.timelineId));
    }
}
