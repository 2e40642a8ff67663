package io.stele.client;

/** The result of {@link LeaseClient#revoke}. */
public record LeaseRevokeResult(Header header) {}
