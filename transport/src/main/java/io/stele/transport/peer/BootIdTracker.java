package io.stele.transport.peer;

/**
 * Which of the processes that claim to be a member is it: one member's lives, each known by its boot id.
 *
 * <p>The first life heard is believed. When another one speaks, a question goes to where the member lives, and nobody
 * but the process that listens there can answer it:
 *
 * <ul>
 *   <li>The one that is believed answers: it lives, and the other is a clone of it. It is told so.
 *   <li>The other one answers: the member has started again, and is believed from now on.
 *   <li>Nobody answers in {@value #TIMEOUT_MS} ms: the believed one is not there any more. A new life is believed. One
 *       that was believed before must say much in a row, for it may only be a late frame of a dead process. (The dead
 *       send no more: somebody who goes on is the member after all. A receiver that has only just begun can have taken
 *       a late frame of a dead life for the member.)
 * </ul>
 *
 * <p>Each question has a number of its own, so that a late answer proves nothing. Time is told by the caller.
 */
final class BootIdTracker {
    static final int EARLIER_BOOT_IDS_MAX = 64;
    static final int INSISTENT_PIECES = 32;
    static final long TIMEOUT_MS = 500;

    private static final long NS_PER_MS = 1_000_000;
    private static final long TIMEOUT_NS = TIMEOUT_MS * NS_PER_MS;
    private static final long ASK_INTERVAL_NS = 50 * NS_PER_MS;

    /** Times that the believed one must have answered since another one spoke before that one is told to go. */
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

    /** @param firstChallenge not the same in another life of the asking one */
    BootIdTracker(long firstChallenge) {
        challenge = firstChallenge;
        settledChallenge = firstChallenge;
    }

    /** The life that is believed; 0 if none has been heard yet. */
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

    /** The believed life has said something. */
    void onAcceptedFrame() {
        claimPieces = 0;
    }

    /** Another life than the believed one has said something; whether it is believed from now on. */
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

    /** Whether a question is due, after a claim. */
    boolean isChallengeDue(long nowNs) {
        return !hasAsked || challenge - claimChallenge < 0 || nowNs - askedNs >= ASK_INTERVAL_NS;
    }

    /** The number of the question that is put now. */
    long nextChallenge(long nowNs) {
        hasAsked = true;
        askedNs = nowNs;
        return ++challenge;
    }

    /** A life has answered from where the member lives; whether it is another one, which is believed from now on. */
    boolean onChallengeReply(long answering, long answered, long nowNs) {
        if (answered - settledChallenge <= 0 || answered - challenge > 0) {
            return false; // late, or never asked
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
