package io.stele.admin.lifecycle.rules;

/**
 * One row of a member list.
 *
 * @param pod the pod that has the member's peer URL, or {@link #NO_POD}
 * @param isStarted whether the member has ever run
 * @param name what the operator calls it: its name, or its ID in hexadecimal until it has published one
 */
public record ListedMember(long id, int pod, boolean isVoter, boolean isStarted, String name, boolean isReplica) {
    /** For a member whose peer URL is not in the roster. */
    public static final int NO_POD = -1;

    public ListedMember {
        name = name.isEmpty() ? Long.toHexString(id) : name;
    }

    public ListedMember(long id, int pod, boolean isVoter, boolean isStarted, String name) {
        this(id, pod, isVoter, isStarted, name, false);
    }

    public ListedMember(long id, int pod, boolean isVoter, boolean isStarted) {
        this(id, pod, isVoter, isStarted, "");
    }
}
