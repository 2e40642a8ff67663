package io.stele.client;

/** The result of {@link MaintenanceClient#downgrade}. */
public record DowngradeResult(Header header, String clusterVersion) {}
