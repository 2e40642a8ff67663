package io.stele.server.lifecycle.rules;

/**
 * What a pod finds on its own volume.
 *
 * @param hasData whether the data directory belongs to a member
 * @param clusterId 0 if there is no data or it cannot be read, as is the member ID
 * @param mayBootstrap whether this data directory was given the bootstrap permit
 * @param request the operator's pending request, or null
 */
public record VolumeState(
        boolean hasData, long clusterId, long memberId, boolean mayBootstrap, RecoveryRequest request) {}
