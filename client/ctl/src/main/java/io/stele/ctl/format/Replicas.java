package io.stele.ctl.format;

import io.stele.client.Member;
import java.util.Set;

/** Which learners of a member list are read replicas, and which of those are standbys. */
public record Replicas(Set<Long> replicaIds, Set<Long> standbyIds) {
    public static final Replicas NONE = new Replicas(Set.of(), Set.of());

    boolean contains(Member member) {
        return replicaIds.contains(member.id());
    }

    boolean isStandby(Member member) {
        return standbyIds.contains(member.id());
    }
}
