package io.stele.transport.socket;

/**
 * Spares the node thread a poll of sockets about which its wait has just told it, or is about to. A wake-up runs two
 * duty cycles: one takes the input, and the next finds that no work is left, so that the thread waits again. Only a
 * thread that stays busy for longer has to poll.
 */
public final class LastWait {
    private static final int CYCLES_PER_WAKE_UP = 2;

    private int cyclesLeft;

    /** A wait for the sockets has ended. */
    public void onEnded() {
        cyclesLeft = CYCLES_PER_WAKE_UP;
    }

    /** Whether the caller may leave out its poll. Call it once in each duty cycle. */
    public boolean replacesPoll() {
        if (cyclesLeft == 0) {
            return false;
        }
        cyclesLeft--;
        return true;
    }
}
