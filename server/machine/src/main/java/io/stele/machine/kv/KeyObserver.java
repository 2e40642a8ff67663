package io.stele.machine.kv;

import io.stele.machine.record.RevisionView;
import io.stele.storage.page.access.DryRun;
import io.stele.storage.page.layout.Slice;
import org.agrona.DirectBuffer;

/** Keeps state that is derived from the keys. It may change the page store: no argument points into it. */
public interface KeyObserver {
    /** A key was put, or deleted: then the view is a tombstone. Called within the entry that changes it. */
    void onChange(long revision, RevisionView change);

    /** Whether {@link #onSwept} may change the page store. */
    boolean needsSweep();

    /** Compaction has reached this change of a key: no read asks for an earlier revision. May be called again. */
    void onSwept(long revision, DirectBuffer key, int offset, int length);

    /** In a dry run: what {@link #onChange} reads. {@code value} is null for a deletion. */
    void fetchChange(DryRun dryRun, DirectBuffer key, int offset, int length, Slice value);

    /** In a dry run: what {@link #onSwept} reads. */
    void fetchSwept(DirectBuffer key, int offset, int length);
}
