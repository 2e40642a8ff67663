package io.stele.client;

/**
 * The result of {@link MaintenanceClient#downgrade}.
 *
 * @since 0.1.0
 */
public record DowngradeResult(Header header, String clusterVersion) {}
