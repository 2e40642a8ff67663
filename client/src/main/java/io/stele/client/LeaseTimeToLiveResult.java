package io.stele.client;

import java.util.List;

/** A lease's remaining and granted TTL in seconds, and its keys if requested. A TTL of -1 means no such lease. */
public record LeaseTimeToLiveResult(Header header, long leaseId, long ttl, long grantedTtl, List<Bytes> keys) {}
