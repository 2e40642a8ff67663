package io.stele.storage.page;

import io.stele.storage.page.layout.Slice;
import io.stele.storage.page.layout.SplitValue;
import org.agrona.MutableDirectBuffer;

/** Derives the few bytes that a leaf keeps beside its reference to an extent, for readers that need no more. */
@FunctionalInterface
public interface ValueSummary {
    ValueSummary NONE = (key, value, into) -> 0;

    /**
     * Writes the summary of an entry, which may be any bytes. Returns its length; 0 if the entry has none or it does
     * not fit.
     */
    int write(Slice key, SplitValue value, MutableDirectBuffer into);
}
