package io.stele.index;

import java.util.function.Consumer;

/** Settings of a key index. The defaults suit a node with an unknown number of keys. */
public final class IndexContext {
    /** The upper bound of the key length setting. Longer keys are looked up in the page store. */
    public static final int KEY_LENGTH_MAX = 4 * 1024;

    /** The smallest memory budget. */
    public static final long BYTES_MIN = 1 << 20;

    public static final long BYTES_DEFAULT = 256L << 20;

    /** Small, to keep the entries in few cache lines and pages: a sparse map doubles the time of a lookup. */
    private long firstCapacity = 1 << 17;

    private long bytesMax = BYTES_DEFAULT;
    private long readsBeforeBuild = 10_000;
    private long keysBeforeBuild = 50_000;
    private int growthFactor = 4;
    private int keyLengthMax = 1024;
    private int averageKeyLength = 48;
    private boolean buildInBackground = true;
    private Consumer<String> notices = text -> {};

    /** The capacity of the first map. The index grows beyond it as needed. */
    public IndexContext firstCapacity(long entries) {
        firstCapacity = entries;
        return this;
    }

    /** The memory budget, at least {@link #BYTES_MIN}. */
    public IndexContext bytesMax(long bytes) {
        bytesMax = bytes;
        return this;
    }

    /** Reads after which the first map is built in the background: a node with few reads never pays for it. */
    public IndexContext readsBeforeBuild(long reads) {
        readsBeforeBuild = reads;
        return this;
    }

    /** Keys that the store must have before reads count: the map saves too little on a smaller tree. */
    public IndexContext keysBeforeBuild(long keys) {
        keysBeforeBuild = keys;
        return this;
    }

    /** The factor by which each map is larger than the previous one. */
    public IndexContext growthFactor(int factor) {
        growthFactor = factor;
        return this;
    }

    public IndexContext keyLengthMax(int length) {
        keyLengthMax = length;
        return this;
    }

    public IndexContext averageKeyLength(int length) {
        averageKeyLength = length;
        return this;
    }

    /** Whether maps are built on a background thread, while lookups miss, or on the caller's thread. */
    public IndexContext buildInBackground(boolean background) {
        buildInBackground = background;
        return this;
    }

    /** Receives one-line messages for the operator, on any thread. */
    public IndexContext notices(Consumer<String> consumer) {
        notices = consumer;
        return this;
    }

    public long firstCapacity() {
        return firstCapacity;
    }

    public long bytesMax() {
        return bytesMax;
    }

    public long readsBeforeBuild() {
        return readsBeforeBuild;
    }

    public long keysBeforeBuild() {
        return keysBeforeBuild;
    }

    public int growthFactor() {
        return growthFactor;
    }

    public int keyLengthMax() {
        return keyLengthMax;
    }

    public int averageKeyLength() {
        return averageKeyLength;
    }

    public boolean buildInBackground() {
        return buildInBackground;
    }

    public Consumer<String> notices() {
        return notices;
    }

    /** Validates the settings. */
    public IndexContext conclude() {
        if (firstCapacity < 1 || growthFactor < 2 || averageKeyLength < 1) {
            throw new IllegalArgumentException("capacity and key length must be >= 1, the growth factor >= 2");
        }
        if (keyLengthMax < 1 || keyLengthMax > KEY_LENGTH_MAX) {
            throw new IllegalArgumentException("longest indexed key must be 1.." + KEY_LENGTH_MAX + " bytes");
        }
        if (bytesMax < BYTES_MIN) {
            throw new IllegalArgumentException("the memory budget must be at least " + BYTES_MIN + " bytes");
        }
        return this;
    }
}
