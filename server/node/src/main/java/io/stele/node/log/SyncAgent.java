package io.stele.node.log;

import io.stele.node.platform.Durations;
import io.stele.node.platform.Wakeable;
import io.stele.storage.wal.Wal;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntSupplier;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;

/**
 * Syncs the write-ahead log. One fsync covers everything appended before it began (group commit).
 *
 * <p>The node thread publishes the appended position, and this agent the durable index. That index shares one word with
 * the log epoch at the start of the fsync, so that after a truncation it cannot be applied to an entry that was never
 * synced:
 *
 * <pre>
 *    63        48 47                              0
 *   +------------+--------------------------------+
 *   | log epoch  |  log index (2^48 is enough)     |
 *   +------------+--------------------------------+
 * </pre>
 *
 * <p>A failed fsync leaves the durable index where it was and stops the node; it is never retried.
 *
 * <p>It also saves a new term and vote, since nothing is acknowledged before those are durable, and a commit index
 * for which an apply waits.
 */
public final class SyncAgent implements Agent {

    private static final int EPOCH_SHIFT = 48;
    private static final long INDEX_MASK = (1L << EPOCH_SHIFT) - 1;

    private final Wal wal;
    private final MemberMetadata metadata;
    private final FileGuard files;
    private final NanoClock clock;
    private final IntSupplier step = this::step;
    private Wakeable node = Wakeable.NEVER_ASLEEP;
    private Wakeable self = Wakeable.NEVER_ASLEEP;
    private volatile long logEpoch;
    private volatile long requestedPosition;
    private volatile long durable;

    private volatile boolean isSaveRequested;
    private long syncedPosition;

    private final Durations durations = Durations.ofDisk();
    private final AtomicLong slowestNs = new AtomicLong();

    public SyncAgent(Wal wal, MemberMetadata metadata, FileGuard files, NanoClock clock) {
        this.files = files;
        this.metadata = metadata;
        this.wal = wal;
        this.clock = clock;
        requestedPosition = wal.appendedPosition();
        syncedPosition = requestedPosition;
        durable = wal.lastIndex();
    }

    /** Sets how the node's thread and this agent's thread are woken; call before the threads start. */
    public void wakers(Wakeable ofNode, Wakeable ofSelf) {
        node = ofNode;
        self = ofSelf;
    }

    /** Node thread: there is work for this agent. */
    public void wake() {
        self.wake();
    }

    /**
     * Node thread: the log was appended up to {@code position} in {@code epoch}; returns whether the position is new.
     */
    public boolean request(long position, long epoch) {
        if (position == requestedPosition) {
            return false;
        }
        logEpoch = epoch;
        requestedPosition = position;
        return true;
    }

    /** Node thread: saves what is staged in the superblock before the next fsync of the log. */
    public void requestSave() {
        isSaveRequested = true;
        wake();
    }

    /** Any thread: whether the next step is a save of the superblock. */
    public boolean isSavePending() {
        return isSaveRequested || metadata.isHardStatePending();
    }

    /** Any thread: the last entry known durable, to be read with {@link #index} and {@link #epoch}. */
    public long durable() {
        return durable;
    }

    public static long index(long durable) {
        return durable & INDEX_MASK;
    }

    /** The full epoch of a durable word, known to be the current one or one shortly before it. */
    public static long epoch(long durable, long currentEpoch) {
        long age = (currentEpoch - (durable >>> EPOCH_SHIFT)) & 0xFFFF;
        return currentEpoch - age;
    }

    /** The durations of the fsyncs. */
    public Durations durations() {
        return durations;
    }

    /** The longest fsync since the last call; any thread. */
    public long takeSlowestNs() {
        return slowestNs.getAndSet(0);
    }

    /** Any thread: whether it syncs nothing more; see {@link FileGuard}. */
    public boolean isHalted() {
        return files.isLost();
    }

    /** For the thread that runs this agent. */
    public boolean hasWork() {
        return (isSavePending() || requestedPosition != syncedPosition) && !isHalted();
    }

    @Override
    public int doWork() {
        return hasWork() ? files.runUnlessLost(step) : 0;
    }

    private int step() {
        if (isSavePending()) {
            isSaveRequested = false;
            metadata.saveStaged();
        } else if (requestedPosition != syncedPosition) {
            fsync();
        } else {
            return 0;
        }
        node.wake();
        return 1;
    }

    private void fsync() {
        long position = requestedPosition;
        long epochAtBegin = logEpoch;
        long beginNs = clock.nanoTime();
        long index = wal.sync();
        long takenNs = clock.nanoTime() - beginNs;
        durations.record(takenNs);
        slowestNs.accumulateAndGet(takenNs, Math::max);
        durable = epochAtBegin << EPOCH_SHIFT | index;
        syncedPosition = position;
    }

    @Override
    public String roleName() {
        return "stele-sync";
    }
}
