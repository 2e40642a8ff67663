package io.stele.client;

import java.util.List;

/**
 * The IDs of all leases.
 *
 * @since 0.1.0
 */
public record LeaseListResult(Header header, List<Long> leaseIds) {}
