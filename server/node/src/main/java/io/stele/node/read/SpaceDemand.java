package io.stele.node.read;

import io.stele.machine.kv.SlicedRead;

/** What needs the disk space that open reads hold. */
public interface SpaceDemand {
    boolean isAnyOpen();

    /** What needs this read's space, as a cause for the client and the log; null if nothing does. */
    String on(SlicedRead read);
}
