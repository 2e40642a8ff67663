package io.stele.transport.client;

import java.util.concurrent.atomic.AtomicLong;

/**
 * The memory of native frames that have partly arrived. Threads share it, so that no limit depends on their number.
 *
 * <p>Beyond a quarter of the limit, connections finish their frames in turns, which take up to another quarter. The
 * other half is for the one read that each waiting connection has had.
 */
final class PartialFrames {
    private static final int PARTS = 4;

    final ConnectionTurns<ClientConnection> turns;

    private final MemoryAccount account;
    private final long bytesMax;
    private final AtomicLong unauthenticatedBytes = new AtomicLong();

    PartialFrames(MemoryAccount account, long bytesMax, int frameLengthMax) {
        this.account = account;
        this.bytesMax = bytesMax;
        turns = new ConnectionTurns<>((int) Math.max(1, bytesMax / PARTS / frameLengthMax));
    }

    /** Unauthenticated connections may take half of the budget. Counts the bytes even if it returns false. */
    boolean reserve(int length, boolean isUnauthenticated) {
        boolean fitsHalf = !isUnauthenticated || unauthenticatedBytes.addAndGet(length) <= bytesMax / 2;
        return account.add(length) <= bytesMax && fitsHalf && !account.isOverdrawn();
    }

    void release(int length, boolean isUnauthenticated) {
        unauthenticatedBytes.addAndGet(isUnauthenticated ? -length : 0);
        account.add(-length);
    }

    /** Whether a connection needs a turn to receive the rest of a long frame. */
    boolean needsTurns() {
        return account.bytes() > bytesMax / PARTS;
    }
}
