package io.stele.storage.page;

/** The disk reads that one operation waits for; see {@link CacheProbe}. It can be reused once they have ended. */
public final class Fetch {
    /** The blocks of one round. An operation that needs more takes several. */
    static final int BLOCKS_MAX = 2048;

    private final Runnable onDone;

    int readCount;
    int blockCount;
    /** Probes in a row that have missed. */
    int roundCount;
    /** Whether the last probe saw all that the operation needs, so that none has to follow its reads. */
    boolean isComplete;

    /** For an owner that polls {@link #isWaiting}. */
    public Fetch() {
        this(() -> {});
    }

    /** {@code onDone} runs on the node thread when a round's last read has ended. It must not use the store. */
    public Fetch(Runnable onDone) {
        this.onDone = onDone;
    }

    public boolean isWaiting() {
        return readCount > 0;
    }

    void onReadEnded() {
        if (--readCount == 0) {
            blockCount = 0;
            onDone.run();
        }
    }
}
