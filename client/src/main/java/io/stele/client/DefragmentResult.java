package io.stele.client;

/** The result of {@link MaintenanceClient#defragment}. */
public record DefragmentResult(Header header) {}
