package io.stele.transport.server.limit;

import java.util.EnumMap;

/**
 * Divides a member's direct memory among everything that clients can make grow. Thread-safe.
 *
 * <pre>
 *   | fixed buffers | a share for each use ...                        | reserve |
 * </pre>
 *
 * <p>A use may go beyond its share into the reserve, which all uses have in common. Once it has borrowed half of that,
 * it is {@linkplain MemoryAccount#isFull full} and makes its clients wait. Some memory cannot wait, such as the rest of
 * a request that is half read. When the whole reserve is gone, the uses beyond their shares are
 * {@linkplain MemoryAccount#isOverdrawn overdrawn}, and refuse or end requests. No size depends on the number of
 * threads.
 */
public final class MemoryBudget {
    private static final long MIB = 1024 * 1024;

    /** With this much direct memory, the shares have their full size. */
    public static final long FULL_BYTES = 1024 * MIB;

    /** Set aside for each gateway thread, for the unused part of its buffer pool. */
    public static final long THREAD_BYTES = 4 * MIB;

    /** The native link's replies to idle connections, and shared watch events. */
    private static final int LINK_SHARES = 2;

    private static final int SHARE_COUNT = Use.values().length + LINK_SHARES;
    private static final long SHARE_BYTES_MAX = 64 * MIB;
    private static final long FIXED_BYTES_MAX = 64 * MIB;
    private static final long REVISION_BYTES_MAX = 192 * MIB;

    /** Below this much direct memory, the longest revision is halved for each halving. */
    private static final long FULL_REVISION_BYTES = 448 * MIB;

    private static final long BYTES_PER_THREAD_MIN = 64 * MIB;
    private static final int CORES_PER_THREAD = 4;
    private static final int THREADS_MAX = 8;

    /** The uses that may draw on the reserve. */
    public enum Use {
        UNREAD_RESPONSES,
        PARTIAL_REQUESTS,
        WAITING_REQUESTS,
        WATCH_REVISIONS,
        SORTED_ROWS,
        UNSENT_REPLIES,
        /** Native requests that have partly arrived. */
        PARTIAL_FRAMES
    }

    private final long directBytes;
    private final long shareBytes;
    private final long reserveBytes;
    private final long revisionBytesMax;
    private final EnumMap<Use, MemoryAccount> accounts = new EnumMap<>(Use.class);

    /** {@code directBytes}: the JVM's limit. */
    public MemoryBudget(long directBytes) {
        this.directBytes = directBytes;
        long revisionBytes = REVISION_BYTES_MAX;
        for (long covered = Math.max(1, directBytes); covered < FULL_REVISION_BYTES; covered *= 2) {
            revisionBytes /= 2;
        }
        revisionBytesMax = revisionBytes;
        long dividedBytes = directBytes - fixedBytes();
        shareBytes = Math.min(SHARE_BYTES_MAX, (dividedBytes - revisionBytesMax) / SHARE_COUNT);
        reserveBytes = dividedBytes - SHARE_COUNT * shareBytes;
        for (Use use : Use.values()) {
            accounts.put(use, new MemoryAccount(shareBytes, shareBytes + reserveBytes / 2, this::isReserveUsedUp));
        }
    }

    public MemoryAccount account(Use use) {
        return accounts.get(use);
    }

    /** The size of one share. */
    public long shareBytes() {
        return shareBytes;
    }

    /** The longest revision that a gRPC or JSON watch can get. It fits the reserve. */
    public long revisionBytesMax() {
        return revisionBytesMax;
    }

    /** What is left for buffers whose size no client decides: the rings, and the threads' buffer pools. */
    public long fixedBytes() {
        return Math.min(FIXED_BYTES_MAX, directBytes / 4);
    }

    /** The most that all uses can hold together. */
    public long limitsBytes() {
        return SHARE_COUNT * shareBytes + reserveBytes;
    }

    /** The number of gateway threads: one for four cores, if there is memory for their buffer pools. */
    public int gatewayThreadCount(int coreCount) {
        long count = Math.min(coreCount / CORES_PER_THREAD, directBytes / BYTES_PER_THREAD_MIN);
        return (int) Math.max(1, Math.min(THREADS_MAX, count));
    }

    private boolean isReserveUsedUp() {
        long drawnBytes = 0;
        for (MemoryAccount account : accounts.values()) {
            drawnBytes += Math.max(0, account.bytes() - shareBytes);
        }
        return drawnBytes > reserveBytes;
    }
}
