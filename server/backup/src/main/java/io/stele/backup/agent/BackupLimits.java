package io.stele.backup.agent;

/**
 * The sizes that continuous backup works with; the simulator makes them tiny.
 *
 * @param logChunkBytes what the node's thread copies from the WAL in one duty cycle
 * @param snapshotChunkBytes what it copies from the pinned state in one step
 * @param segmentBytes a longer segment ends as soon as it can, so that a slow destination makes progress
 * @param groupFiles segments in one directory
 * @param recentStates entries whose revision and digest are remembered; a power of two
 * @param timeMarks wall-clock times that are remembered
 * @param replayBytes log after which a snapshot is taken, unless the last snapshot is longer still
 */
public record BackupLimits(
        int logChunkBytes,
        int snapshotChunkBytes,
        long segmentBytes,
        int groupFiles,
        int recentStates,
        int timeMarks,
        long replayBytes) {
    public static final BackupLimits DEFAULT =
            new BackupLimits(2 << 20, 256 << 10, 32L << 20, 512, 1 << 18, 1 << 14, 1L << 30);
}
