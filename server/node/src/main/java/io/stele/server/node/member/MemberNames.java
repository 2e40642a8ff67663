package io.stele.server.node.member;

/** How log lines refer to a member. */
final class MemberNames {
    private MemberNames() {}

    /** Name and ID; only the ID if the name is unknown or the member has not started. */
    static String describe(long memberId, String name) {
        String id = Long.toHexString(memberId);
        return name == null || name.isEmpty() ? id : name.replaceAll("\\p{Cc}", "?") + " (" + id + ")";
    }
}
