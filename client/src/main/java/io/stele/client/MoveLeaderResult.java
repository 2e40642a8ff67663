package io.stele.client;

/** The result of {@link MaintenanceClient#moveLeader}. */
public record MoveLeaderResult(Header header) {}
