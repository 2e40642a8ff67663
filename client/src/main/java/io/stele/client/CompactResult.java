package io.stele.client;

/** The result of {@link KvClient#compact}. */
public record CompactResult(Header header) {}
