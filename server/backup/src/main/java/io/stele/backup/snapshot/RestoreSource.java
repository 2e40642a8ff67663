package io.stele.backup.snapshot;

import io.stele.storage.page.PageStore;

/** A backup from which {@code SnapshotRestore} can create a data directory. */
public interface RestoreSource {
    /** Identifies what was loaded. It is part of the new cluster's ID, so only members restored from it can join. */
    String fingerprint();

    /** Fills an empty store, its stamp included, and verifies the result. */
    void load(PageStore store);
}
