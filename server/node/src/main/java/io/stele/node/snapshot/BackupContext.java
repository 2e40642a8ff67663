package io.stele.node.snapshot;

import io.stele.backup.BackupStore;
import io.stele.backup.agent.AgentContext;
import io.stele.backup.agent.BackupLimits;
import io.stele.backup.agent.Bookmark;
import io.stele.node.log.NodeIdentity;
import io.stele.settings.BackupConfig;
import org.agrona.concurrent.EpochClock;

/** The environment of a member's continuous backup. The wall clock only labels what is backed up. */
public record BackupContext(
        BackupConfig config, BackupStore store, Bookmark.Storage bookmark, EpochClock wallClock, BackupLimits limits) {
    public AgentContext forAgent(NodeIdentity identity) {
        return new AgentContext(
                identity.clusterId(),
                identity.memberId(),
                store,
                bookmark,
                wallClock,
                limits,
                config.intervalMs(),
                config.snapshotIntervalMs(),
                config.retentionMs(),
                config.retentionCount());
    }
}
