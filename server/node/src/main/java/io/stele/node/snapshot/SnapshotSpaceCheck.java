package io.stele.node.snapshot;

import java.util.concurrent.TimeUnit;

/**
 * Decides whether there is disk space to accept a snapshot. After one did not fit, the next is accepted as soon as
 * there is more free space. Otherwise it is retried only occasionally, in case the leader's state has shrunk, because
 * each attempt fills the disk.
 *
 * <p>An incoming snapshot needs space for a second state. If it does not fit, the member discards it, keeps its old
 * state and logs that once. The ballast is not used. The leader retries after 1, 2, 4… up to 30 s. The member accepts
 * when it has 1/16 more free space or after 5 minutes, so it does not fill the disk repeatedly.
 *
 * <p>An outgoing snapshot pins pages. It is aborted and retried with the same backoff if that frees needed space.
 * Otherwise it continues, since a new member with a larger disk may be the remedy.
 */
final class SnapshotSpaceCheck {
    private static final long RETRY_NS = TimeUnit.MINUTES.toNanos(5);

    /**
     * If this much was free at the failure, the limit was not the disk but perhaps a quota, which cannot be observed.
     */
    private static final long PLENTY_BYTES = 1L << 30;

    private static final long RETRY_UNSEEN_NS = TimeUnit.SECONDS.toNanos(30);

    /** Free space must grow by this fraction before a retry, so that a released WAL segment does not trigger one. */
    private static final int NOTICEABLE_SHARE = 16;

    private long freeAtBegin;
    private long tooLittle;
    private long retryNs;
    private boolean isShort;

    /** Whether the last snapshot did not fit, and none has since. */
    boolean isShort() {
        return isShort;
    }

    boolean mayBegin(long freeBytes, long nowNs) {
        freeAtBegin = freeBytes;
        return !isShort || freeBytes - tooLittle > tooLittle / NOTICEABLE_SHARE || nowNs - retryNs >= 0;
    }

    /**
     * Records that a snapshot did not fit. Other files may have taken space since it began; their release is then
     * enough for a retry.
     *
     * @param leftBytes free bytes at the failure
     * @param freeBytes free bytes once the snapshot is discarded
     */
    void onRefused(long leftBytes, long freeBytes, long nowNs) {
        isShort = true;
        tooLittle = Math.min(freeAtBegin, freeBytes);
        retryNs = nowNs + (leftBytes >= PLENTY_BYTES ? RETRY_UNSEEN_NS : RETRY_NS);
    }

    void onComplete() {
        isShort = false;
    }
}
