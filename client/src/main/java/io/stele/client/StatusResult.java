package io.stele.client;

import java.util.List;

/**
 * The status of one member. Lengths and the quota are in bytes.
 *
 * @param version the member's Stele release
 * @param leaderId 0 if the member knows of no leader
 * @param errors active alarms and other problems
 */
public record StatusResult(
        Header header,
        String version,
        String storageVersion,
        long dbLength,
        long dbLengthInUse,
        long dbQuota,
        long leaderId,
        long raftIndex,
        long raftAppliedIndex,
        long compactRevision,
        long keyCount,
        boolean isLearner,
        List<String> errors) {}
