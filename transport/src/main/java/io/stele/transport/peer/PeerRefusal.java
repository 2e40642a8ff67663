package io.stele.transport.peer;

/** Why a frame is rejected. */
public enum PeerRefusal {
    /** Shorter than a header, an inconsistent length, an unknown stream kind, or longer than the frame limit. */
    MALFORMED(false, "malformed or oversized frame"),
    CHECKSUM(false, "checksum mismatch; check the network hardware"),
    VERSION(false, "unsupported peer protocol version"),
    FOREIGN_CLUSTER(false, "cluster ID mismatch"),
    WRONG_RECEIVER(false, "addressed to another member; check the peer URLs"),
    STRANGER(true, "the sender is not in the member list"),
    STALE_BOOT_ID(true, "boot ID from before the member's last restart"),
    /** While it is being checked whether the previous process has stopped. */
    UNCONFIRMED_BOOT_ID(true, "unconfirmed boot ID; check for a second process with the same member ID"),
    /** Another process has responded from the member's own address. */
    CLONE(false, "a second process uses the ID of a running member"),
    /** Rejected before it can cost memory. */
    UNKNOWN_STREAM(
            true,
            "cluster ID mismatch, or the sender is not in the member list; check its --initial-cluster,"
                    + " --initial-cluster-token and --data-dir"),
    GAP(true, "part of a large frame was lost"),
    PLAINTEXT(true, "not encrypted; check that the sender has an https:// peer URL and a peer certificate"),
    UNKNOWN_KEY(true, "unknown or expired key; check both members' logs for failed key exchanges"),
    NOT_AUTHENTIC(false, "authentication failed; the frame was altered or forged"),
    REPLAY(false, "replayed or out of order"),
    MALFORMED_DATAGRAM(false, "malformed datagram"),
    UNAUTHENTIC_DATAGRAM(
            true,
            "the datagram is not authentic, is a replay, or has an unknown key; if the sender is a member, check both"
                    + " members' logs for failed key exchanges"),
    OLD_ENCRYPTION(
            false,
            "the peer uses the encryption of a release before 0.10.0. Run 0.10.0 on all members before a rolling"
                    + " upgrade, or stop all members and upgrade them together");

    private final boolean isTransient;
    private final String text;

    PeerRefusal(boolean isTransient, String text) {
        this.isTransient = isTransient;
        this.text = text;
    }

    /** Whether it is normal for a moment when a member starts, restarts or leaves. */
    boolean isTransient() {
        return isTransient;
    }

    /** Whether no member can have sent the piece, so that its stream holds bytes from elsewhere. */
    boolean isDamage() {
        return this == MALFORMED || this == CHECKSUM || this == NOT_AUTHENTIC;
    }

    /** The reason, for a log line. */
    public String text() {
        return text;
    }
}
