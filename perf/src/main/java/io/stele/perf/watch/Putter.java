package io.stele.perf.watch;

import io.stele.perf.load.Completion;

/** Sends a put and reports its outcome to the completion. */
@FunctionalInterface
public interface Putter {
    void put(byte[] key, byte[] value, Completion completion);
}
