package io.stele.client;

/**
 * The result of {@link MaintenanceClient#moveLeader}.
 *
 * @since 0.1.0
 */
public record MoveLeaderResult(Header header) {}
