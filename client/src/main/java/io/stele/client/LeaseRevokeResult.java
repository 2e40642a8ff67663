package io.stele.client;

/**
 * The result of {@link LeaseClient#revoke}.
 *
 * @since 0.1.0
 */
public record LeaseRevokeResult(Header header) {}
