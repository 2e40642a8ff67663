package io.stele.server.lifecycle.rules;

/**
 * One row of a member list.
 *
 * @param pod the pod that has the member's peer URL, or {@link #NO_POD}
 * @param isStarted whether the member has ever run
 */
public record ListedMember(long id, int pod, boolean isVoter, boolean isStarted) {
    /** For a member whose peer URL is not in the roster. */
    public static final int NO_POD = -1;
}
