package io.stele.client;

/**
 * The result of {@link KvClient#compact}.
 *
 * @since 0.1.0
 */
public record CompactResult(Header header) {}
