package io.stele.storage.page.io;

import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Predicate;

/** One call to the disk in a {@link DiskReadQueue}, and the fetches that wait for it. */
final class BlockRead {
    final int block;
    final Set<Fetch> waiters = new LinkedHashSet<>(2);
    int count;
    boolean isStarted;
    boolean runsForLog;

    /** Set by the reader thread, before it hands the read back. */
    boolean hasSucceeded;

    /** Null for a read of blocks into the page cache. */
    Predicate<PageFile> task;

    BlockRead(int block) {
        this.block = block;
    }
}
