package io.stele.node.snapshot;

/** The revision and the digest after each of the most recently applied entries. */
public final class RecentStates {
    private final long[] revisions;
    private final long[] digests;
    private long firstIndex;
    private long lastIndex = -1;

    /** {@code count}: a power of two. */
    public RecentStates(int count) {
        revisions = new long[count];
        digests = new long[count];
    }

    /** Forgets all states, because the next one does not follow from them. */
    public void clear() {
        firstIndex = 0;
        lastIndex = -1;
    }

    public void add(long index, long revision, long digest) {
        boolean follows = lastIndex >= firstIndex && index == lastIndex + 1;
        firstIndex = follows ? Math.max(firstIndex, index - revisions.length + 1) : index;
        lastIndex = index;
        revisions[slot(index)] = revision;
        digests[slot(index)] = digest;
    }

    public boolean contains(long index) {
        return index >= firstIndex && index <= lastIndex;
    }

    /** 0 if it is not remembered. */
    public long revision(long index) {
        return contains(index) ? revisions[slot(index)] : 0;
    }

    /** 0 if it is not remembered. */
    public long digest(long index) {
        return contains(index) ? digests[slot(index)] : 0;
    }

    private int slot(long index) {
        return (int) index & (revisions.length - 1);
    }
}
