package io.stele.transport.peer;

/**
 * Decides which process is a member, when frames with different boot IDs claim its member ID.
 *
 * <p>The first boot ID is accepted. When another appears, a challenge is sent to the member's address, where only the
 * process that listens there can reply:
 *
 * <ul>
 *   <li>The accepted process replies: the other is a duplicate, and is told so.
 *   <li>The other process replies: the member has restarted, and the new boot ID is accepted.
 *   <li>There is no reply in {@value #TIMEOUT_MS} ms: the accepted process is gone, and a new boot ID is accepted. A
 *       boot ID that was accepted earlier must first send many frames in a row, because a single one may be a late
 *       frame of a dead process. It must be able to return, because a receiver that has just started may have replaced
 *       it for such a late frame.
 * </ul>
 *
 * <p>Each challenge has its own number, so a late reply proves nothing. The caller supplies the time.
 */
final class BootIdTracker {
    static final int EARLIER_BOOT_IDS_MAX = 64;
    static final int INSISTENT_PIECES = 32;
    static final long TIMEOUT_MS = 500;

    private static final long NS_PER_MS = 1_000_000;
    private static final long TIMEOUT_NS = TIMEOUT_MS * NS_PER_MS;
    private static final long ASK_INTERVAL_NS = 50 * NS_PER_MS;

    /** How many replies the accepted process must send, after another has appeared, to prove the other a duplicate. */
    private static final int ANSWERS_TO_REFUTE = 2;

    private final long[] earlierBootIds = new long[EARLIER_BOOT_IDS_MAX];
    private int earlierCount;
    private long bootId;

    private long claimantBootId;
    private long claimedNs;
    private long claimChallenge;
    private int claimPieces;
    private int claimAnswers;

    private long challenge;
    private long settledChallenge;
    private long askedNs;
    private boolean hasAsked;

    /**
     * @param firstChallenge must differ between runs of this process
     */
    BootIdTracker(long firstChallenge) {
        challenge = firstChallenge;
        settledChallenge = firstChallenge;
    }

    /** The accepted boot ID; 0 before the first frame. */
    long acceptedBootId() {
        return bootId;
    }

    boolean wasAccepted(long candidate) {
        for (int i = 0; i < Math.min(earlierCount, EARLIER_BOOT_IDS_MAX); i++) {
            if (earlierBootIds[i] == candidate) {
                return true;
            }
        }
        return false;
    }

    /** A frame has arrived from the accepted process. */
    void onAcceptedFrame() {
        claimPieces = 0;
    }

    /** A frame has arrived with another boot ID. Returns whether that is accepted from now on. */
    boolean onClaim(long claimant, long nowNs) {
        if (bootId == 0) {
            begin(claimant);
            return true;
        }
        if (claimant != claimantBootId) {
            claimantBootId = claimant;
            claimedNs = nowNs;
            claimChallenge = challenge + 1;
            claimPieces = 0;
            claimAnswers = 0;
        }
        claimPieces++;
        boolean isEnough = !wasAccepted(claimant) || claimPieces >= INSISTENT_PIECES;
        if (isEnough && nowNs - claimedNs >= TIMEOUT_NS) {
            begin(claimant);
            return true;
        }
        return false;
    }

    /** Whether a challenge should be sent, after a claim. */
    boolean isChallengeDue(long nowNs) {
        return !hasAsked || challenge - claimChallenge < 0 || nowNs - askedNs >= ASK_INTERVAL_NS;
    }

    /** Returns the number for the challenge that is being sent. */
    long nextChallenge(long nowNs) {
        hasAsked = true;
        askedNs = nowNs;
        return ++challenge;
    }

    /** A process has replied from the member's address. Returns whether its boot ID replaces the accepted one. */
    boolean onChallengeReply(long answering, long answered, long nowNs) {
        if (answered - settledChallenge <= 0 || answered - challenge > 0) {
            return false; // late, or never sent
        }
        if (answering != bootId) {
            settledChallenge = challenge;
            begin(answering);
            return true;
        }
        if (answered - claimChallenge >= 0) {
            settledChallenge = answered;
            claimAnswers++;
            claimPieces = 0;
            claimedNs = nowNs;
        }
        return false;
    }

    /** Whether it is certain that the claimant is not the member. */
    boolean isRefuted(long claimant) {
        return claimant == claimantBootId && claimAnswers >= ANSWERS_TO_REFUTE;
    }

    private void begin(long newBootId) {
        if (bootId != 0) {
            earlierBootIds[earlierCount++ % EARLIER_BOOT_IDS_MAX] = bootId;
        }
        bootId = newBootId;
        claimantBootId = 0;
        claimAnswers = 0;
        claimPieces = 0;
    }
}
