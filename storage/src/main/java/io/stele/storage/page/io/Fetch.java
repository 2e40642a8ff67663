package io.stele.storage.page.io;

import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.Set;

/** The disk reads that one operation waits for; see {@code DryRun}. It can be reused once they have ended. */
public final class Fetch {
    /** The blocks of one round. An operation that needs more takes several. */
    static final int BLOCKS_MAX = 2048;

    private static final Object LOG = new Object();
    private static final Object MEMBER = new Object();

    /** Fetches with equal owners share one turn at the disk: see {@link ReadOrder}. */
    final Object owner;

    /** The reads that it waits for. */
    final Set<BlockRead> reads = new LinkedHashSet<>(2);

    /** Those of them that had not started when it joined them, in order. */
    final ArrayDeque<BlockRead> queued = new ArrayDeque<>(2);

    private final Runnable onDone;

    int blockCount;

    /** Dry runs in a row that have missed. */
    public int roundCount;

    /**
     * Whether the last dry run saw all that the operation needs, so that no further dry run is needed after its reads.
     */
    public boolean isComplete;

    /** The queue that it has last waited in; null if none. */
    DiskReadQueue queue;

    /** For the member's own work, such as a snapshot or a sweep. The caller polls {@link #isWaiting}. */
    public Fetch() {
        this(() -> {});
    }

    /** {@code onDone} runs on the node thread when a round's last read has ended. It must not use the store. */
    public Fetch(Runnable onDone) {
        this(MEMBER, onDone);
    }

    private Fetch(Object owner, Runnable onDone) {
        this.owner = owner;
        this.onDone = onDone;
    }

    /** For a log entry. Every later write waits for it, so its reads go before all others. */
    public static Fetch ofLogEntry() {
        return new Fetch(LOG, () -> {});
    }

    /** For a request of the client with this name. Clients take turns, however many reads each has queued. */
    public static Fetch ofClient(String client, Runnable onDone) {
        return new Fetch(client, onDone);
    }

    public boolean isWaiting() {
        return !reads.isEmpty();
    }

    /** Ends the wait without a callback. Its queued reads are dropped, unless another fetch waits for them too. */
    public void cancel() {
        if (isWaiting()) {
            queue.cancel(this);
        }
    }

    @SuppressWarnings("ReferenceEquality")
    boolean isOfLog() {
        return owner == LOG;
    }

    void onReadEnded(BlockRead read) {
        reads.remove(read);
        if (reads.isEmpty()) {
            endRound();
            onDone.run();
        }
    }

    void endRound() {
        blockCount = 0;
        reads.clear();
        queued.clear();
    }
}
