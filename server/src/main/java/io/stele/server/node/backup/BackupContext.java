package io.stele.server.node.backup;

import io.stele.backup.BackupStore;
import io.stele.server.config.BackupConfig;
import org.agrona.concurrent.EpochClock;

/** The environment of a member's continuous backup. The wall clock only labels what is backed up. */
public record BackupContext(BackupConfig config, BackupStore store, EpochClock wallClock, BackupLimits limits) {}
