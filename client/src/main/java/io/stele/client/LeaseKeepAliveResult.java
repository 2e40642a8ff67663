package io.stele.client;

/** A renewed lease. The TTL is in seconds; 0 means that the lease does not exist. */
public record LeaseKeepAliveResult(Header header, long leaseId, long ttl) {}
