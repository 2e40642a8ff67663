package io.stele.backup.agent;

import io.stele.backup.BackupStore;
import org.agrona.concurrent.EpochClock;

/**
 * What a {@link BackupAgent} works with.
 *
 * @param wallClock only labels what is backed up
 * @param intervalMs the time between two log segments
 * @param snapshotIntervalMs the time after which a new snapshot is taken, if anything has changed
 * @param retentionMs how far back a restore stays possible; 0 for no limit
 * @param retentionCount how many snapshots are kept; 0 for no limit
 */
public record AgentContext(
        long clusterId,
        long memberId,
        BackupStore store,
        Bookmark.Storage bookmark,
        EpochClock wallClock,
        BackupLimits limits,
        long intervalMs,
        long snapshotIntervalMs,
        long retentionMs,
        int retentionCount) {}
