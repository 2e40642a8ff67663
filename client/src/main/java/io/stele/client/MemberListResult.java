package io.stele.client;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The members of the cluster.
 *
 * @param changedId the ID of the member that the request changed, or 0
 */
public record MemberListResult(Header header, List<Member> members, long changedId) {
    /** Keeps an unmodifiable copy of the list. */
    public MemberListResult {
        members = List.copyOf(members);
    }

    /** Returns the changed member, unless it was removed or nothing changed. */
    public Optional<Member> findChanged() {
        return Optional.ofNullable(changed());
    }

    /** Like {@link #findChanged}, with null for no member. */
    public @Nullable Member changed() {
        for (Member member : members) {
            if (member.id() == changedId) {
                return member;
            }
        }
        return null;
    }
}
