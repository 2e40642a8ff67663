package io.stele.node.state;

import io.stele.node.platform.BackgroundBudget;
import io.stele.node.platform.DiskPace;
import io.stele.storage.file.DiskWrites;

/**
 * What the metrics say of a member's storage.
 *
 * @param compactedBytes of compacted versions that are still stored
 * @param awaitingBytes that a checkpoint or an open read view still refers to
 * @param freeBytes in the page file
 * @param releasedBytes that have become free for reuse since the page file was opened
 * @param cutBytes that have been returned to the file system since then
 * @param isConverting whether values of an older format may still have to be moved into extents
 * @param hasDivergedState see {@link SetAsideStates#hasDiverged}
 * @param areFilesLost see {@link StateView#areFilesLost}
 * @param areFilesUnsaved whether some of those files have not been put back
 * @param nowNs when the figures were taken
 */
public record StorageFigures(
        DiskWrites writes,
        BackgroundBudget budget,
        DiskPace checkpointPace,
        long compactedBytes,
        long awaitingBytes,
        long freeBytes,
        long releasedBytes,
        long cutBytes,
        boolean isConverting,
        boolean isPageCacheCold,
        boolean hasDivergedState,
        boolean areFilesLost,
        boolean areFilesUnsaved,
        long nowNs) {}
