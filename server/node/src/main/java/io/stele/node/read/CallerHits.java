package io.stele.node.read;

/** The sums of the reads that one I/O thread has answered under one permit since the node last collected them. */
public final class CallerHits {
    private ReadPermit permit;
    private long count;
    private long requestBytes;
    private long replyBytes;
    private long executionNs;

    /** Null releases the permit. */
    void reset(ReadPermit value) {
        permit = value;
        count = 0;
        requestBytes = 0;
        replyBytes = 0;
        executionNs = 0;
    }

    void add(HeldRead read) {
        count++;
        requestBytes += read.length;
        replyBytes += read.replyLength;
        executionNs += read.executionNs;
    }

    public ReadPermit permit() {
        return permit;
    }

    public long count() {
        return count;
    }

    public long requestBytes() {
        return requestBytes;
    }

    public long replyBytes() {
        return replyBytes;
    }

    public long executionNs() {
        return executionNs;
    }
}
