package io.stele.node.peer;

/** How log lines refer to a member. */
final class MemberNames {
    private MemberNames() {}

    /** Name and ID; only the ID if the name is unknown or the member has not started. */
    static String describe(long memberId, String name) {
        return name == null || name.isEmpty()
                ? Long.toHexString(memberId)
                : nameOrId(memberId, name) + " (" + Long.toHexString(memberId) + ")";
    }

    static String nameOrId(long memberId, String name) {
        return name == null || name.isEmpty() ? Long.toHexString(memberId) : name.replaceAll("\\p{Cc}", "?");
    }
}
