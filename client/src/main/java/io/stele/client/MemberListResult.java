package io.stele.client;

import java.util.List;

/**
 * The members of the cluster.
 *
 * @param changedId the ID of the member that the request changed, or 0
 */
public record MemberListResult(Header header, List<Member> members, long changedId) {
    public MemberListResult {
        members = List.copyOf(members);
    }

    /** Returns the changed member, or null if it was removed or nothing changed. */
    public Member changed() {
        for (Member member : members) {
            if (member.id() == changedId) {
                return member;
            }
        }
        return null;
    }
}
