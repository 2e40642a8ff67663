package io.stele.machine;

import io.stele.machine.kv.Compactor;
import io.stele.machine.kv.KeySpace;
import io.stele.machine.record.MachineMetadata;
import io.stele.storage.page.io.Fetch;

/** Removes compacted versions from this member. Its progress is local and changes no reply. */
public final class Sweep {
    private final Compactor compactor;
    private final MachineMetadata metadata;
    private final KeySpace space;
    private final Reads reads;

    Sweep(StateParts state, Reads reads) {
        this.reads = reads;
        compactor = state.compactor;
        metadata = state.metadata;
        space = state.space;
    }

    /** Removes some compacted versions. Returns the work done, 0 when there is none. */
    public int doBackgroundWork(int budget) {
        return doBackgroundWork(budget, false);
    }

    /** Likewise; while space is short, no compacted version is left for later. */
    public int doBackgroundWork(int budget, boolean isSpaceShort) {
        return compactor.sweep(budget, reads.oldestScanRevision(), isSpaceShort);
    }

    /** Whether that can run without waiting for the disk. If not, ask again when {@code fetch} has ended. */
    public boolean fetch(int budget, boolean isSpaceShort, Fetch fetch) {
        return !space.prefetcher.dryRun.isCold()
                || compactor.fetch(budget, reads.oldestScanRevision(), isSpaceShort, fetch);
    }

    /** Has the background work remove all compacted versions from this member, as a physical compaction does. */
    public void purgeCompacted() {
        compactor.purge();
    }

    /** Bytes of the compacted versions that wait until their leaves are worth copying. */
    public long compactedBytes() {
        return metadata.compactedBytes();
    }

    /** Bytes of the versions that were added since this state was opened. */
    public long appendedBytes() {
        return space.appendedBytes();
    }

    /** Whether compacted versions are waiting for removal and may be removed now. */
    public boolean isCompacting() {
        return compactor.hasWork(Long.MAX_VALUE) && compactor.hasWork(reads.oldestScanRevision());
    }
}
