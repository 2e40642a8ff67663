package io.stele.client;

/**
 * The release of a member and the feature levels it reports.
 *
 * @param release the Stele release that the member runs
 * @param memberFeatureLevel the highest feature level that the member offers
 * @param clusterFeatureLevel the level in use, which never exceeds that of the oldest member
 */
public record VersionResult(Header header, String release, int memberFeatureLevel, int clusterFeatureLevel) {}
