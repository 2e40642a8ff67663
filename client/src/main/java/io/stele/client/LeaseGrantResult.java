package io.stele.client;

/** A granted lease. The TTL is in seconds, and may have been raised to the server's minimum. */
public record LeaseGrantResult(Header header, long leaseId, long ttl) {}
