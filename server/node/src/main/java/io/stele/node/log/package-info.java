/**
 * What a member makes durable for Raft. {@code ReplicatedLog} connects the Raft core to the WAL, which
 * {@code SyncAgent} syncs. {@code MemberMetadata} owns the superblock, and {@code NodeConfig} has the member's IDs,
 * timeouts and other settings.
 */
package io.stele.node.log;
