package io.stele.client;

import java.util.List;

/** The IDs of all leases. */
public record LeaseListResult(Header header, List<Long> leaseIds) {}
