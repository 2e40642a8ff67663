package io.stele.client;

/**
 * The result of {@link MaintenanceClient#defragment}.
 *
 * @since 0.1.0
 */
public record DefragmentResult(Header header) {}
