package io.stele.protocol;

import java.util.concurrent.TimeUnit;

/** The two timeouts for a client that does not take its response, on every protocol. */
public final class ReaderTimeouts {
    /** Applies while others need what the client holds. It is below the 5 s that etcdctl waits for a compaction. */
    public static final long BLOCKING_NS = TimeUnit.SECONDS.toNanos(4);

    /** Applies otherwise. */
    public static final long STALLED_NS = TimeUnit.MINUTES.toNanos(10);

    private ReaderTimeouts() {}
}
