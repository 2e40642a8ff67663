package io.stele.protocol.snapshot;

/**
 * The metadata at the start of a snapshot.
 *
 * @param clusterId the cluster that it was taken from
 * @param memberId the member that wrote it
 * @param appliedIndex the log index of the last entry in it
 * @param appliedTerm the term of that entry
 * @param revision the newest revision
 * @param compactRevision the oldest readable revision, or -1 if nothing was compacted
 * @param keyCount the number of live keys
 * @param entryCount the number of entries in all trees
 * @param featureLevel the feature level of the state
 */
public record SnapshotHeader(
        long clusterId,
        long memberId,
        long appliedIndex,
        long appliedTerm,
        long revision,
        long compactRevision,
        long keyCount,
        long entryCount,
        int featureLevel) {}
