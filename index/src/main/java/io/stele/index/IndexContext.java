package io.stele.index;

import java.util.function.Consumer;

/** Settings of a key index. The defaults suit a node with an unknown number of keys. */
public final class IndexContext {
    /** The smallest memory budget. */
    public static final long BYTES_MIN = 1 << 20;

    public static final long BYTES_DEFAULT = 256L << 20;

    private long bytesMax = BYTES_DEFAULT;
    private long readsBeforeBuild = 10_000;
    private boolean buildInBackground = true;
    private Consumer<String> notices = text -> {};

    /** The memory budget, at least {@link #BYTES_MIN}. */
    public IndexContext bytesMax(long bytes) {
        bytesMax = bytes;
        return this;
    }

    /** Reads after which the first map is built in the background: a node with few reads never loads Chronicle. */
    public IndexContext readsBeforeBuild(long reads) {
        readsBeforeBuild = reads;
        return this;
    }

    /** Whether maps are built and freed on a background thread. If not, the first one is built at once. */
    public IndexContext buildInBackground(boolean background) {
        buildInBackground = background;
        return this;
    }

    /** Receives one-line messages for the operator, on any thread. */
    public IndexContext notices(Consumer<String> consumer) {
        notices = consumer;
        return this;
    }

    public long bytesMax() {
        return bytesMax;
    }

    public long readsBeforeBuild() {
        return readsBeforeBuild;
    }

    public boolean buildInBackground() {
        return buildInBackground;
    }

    public Consumer<String> notices() {
        return notices;
    }

    /** Validates the settings. */
    public IndexContext conclude() {
        if (bytesMax < BYTES_MIN) {
            throw new IllegalArgumentException("the memory budget must be at least " + BYTES_MIN + " bytes");
        }
        return this;
    }
}
