package io.stele.client;

/** The result of a put. {@code previous} is null unless it was requested and the key existed. */
public record PutResult(Header header, KeyValue previous) implements OpResult {}
