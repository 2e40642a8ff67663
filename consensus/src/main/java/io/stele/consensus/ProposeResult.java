package io.stele.consensus;

/** Negative codes for a rejected proposal. An accepted one returns its log index, which is at least 1. */
public final class ProposeResult {

    /** This member does not lead. */
    public static final long NOT_LEADER = -1;

    /** No leader is known. */
    public static final long NO_LEADER = -2;

    /** A leadership transfer is in progress. */
    public static final long TRANSFERRING = -3;

    /** Too many proposals are pending; retry later. */
    public static final long OVERLOADED = -4;

    /** Longer than an entry may be. */
    public static final long TOO_LARGE = -5;

    /** Another membership change is under way, or the leader has not yet committed an entry of its own term. */
    public static final long MEMBERSHIP_PENDING = -6;

    /** The change does not fit the present membership; see {@code MembershipEdit.Refusal}. */
    public static final long MEMBERSHIP_INVALID = -7;

    private ProposeResult() {}

    /** Describes a result for logs and error messages. */
    public static String text(long result) {
        if (result > 0) {
            return "entry " + result;
        }
        return switch ((int) result) {
            case -1 -> "not leader";
            case -2 -> "no leader";
            case -3 -> "leadership is being transferred";
            case -4 -> "too many uncommitted proposals";
            case -5 -> "too large";
            case -6 -> "another membership change is in progress";
            case -7 -> "membership change does not fit";
            default -> "unknown result " + result;
        };
    }
}
