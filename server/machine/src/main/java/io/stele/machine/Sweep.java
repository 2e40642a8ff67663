package io.stele.machine;

import io.stele.machine.history.Compactor;
import io.stele.machine.history.Compactor.Urgency;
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

    /** Takes a step of about {@code budget} versions. Returns how many it dealt with, which is 0 only without work. */
    public int doBackgroundWork(int budget, Urgency urgency) {
        return compactor.sweep(budget, reads.oldestScanRevision(), urgency);
    }

    /** Likewise, without waiting for further compactions. */
    public int doBackgroundWork(int budget) {
        return doBackgroundWork(budget, Urgency.PROMPT);
    }

    /** Whether that can run without waiting for the disk. If not, ask again when {@code fetch} has ended. */
    public boolean fetch(int budget, Urgency urgency, Fetch fetch) {
        return !space.prefetcher.dryRun.isCold() || compactor.fetch(budget, reads.oldestScanRevision(), urgency, fetch);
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

    /** The versions that were added since this state was opened. */
    public long appendedCount() {
        return space.appendedCount();
    }

    /** The stretches that the sweep has finished since this state was opened. */
    public long stretchCount() {
        return compactor.stretchCount();
    }

    /** Whether {@link #doBackgroundWork(int, Urgency)} has work. */
    public boolean hasWork(Urgency urgency) {
        return compactor.hasWork(Long.MAX_VALUE, urgency) && compactor.hasWork(reads.oldestScanRevision(), urgency);
    }

    /** Whether compacted versions are waiting for removal and may be removed now. */
    public boolean isCompacting() {
        return hasWork(Urgency.PROMPT);
    }
}
